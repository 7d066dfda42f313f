package io.concordat.acceptance.faults;

import example.Registry;
import io.concordat.api.Command;
import io.concordat.api.TypedGroup;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Trades among the companies in the working directory until the file {@code over} exists, and prints the notices that
 * are due, in order. Company d only gets offers, because its key is replaced meanwhile.
 */
public final class RegistryTrade {
    private static final List<String> COMPANIES = List.of("a", "b", "c", "d");

    private final Map<String, TypedGroup<Registry.Request, Object>> shops = new TreeMap<>();

    private RegistryTrade() {}

    public static void main(String[] args) throws Exception {
        RegistryTrade trade = new RegistryTrade();
        for (String company : COMPANIES.subList(0, 3)) {
            ConcordatClient client = ConcordatClient.connect(Path.of(company, "shop/client.toml"));
            trade.shops.put(
                    company, client.group(Registry.GROUP, Registry.CODEC).within(Duration.ofMinutes(2)));
            trade.call(company, new Registry.Issue("first", "dam", 1));
        }
        for (int round = 0; !Files.exists(Path.of("over")); round++) {
            trade.sell(round, COMPANIES.get(round % 3), COMPANIES.get(round % 3 + 1));
            Thread.sleep(500);
        }
        System.exit(0);
    }

    private void sell(int round, String from, String to) {
        long number = call(from, new Registry.Issue("issue" + round, "dam", 1));
        call(from, new Registry.Offer("offer" + round, number, to, 3_600));
        System.out.println(new Registry.Notice("offered", number, from, to));
        if (shops.containsKey(to)) {
            call(to, new Registry.Accept("accept" + round, number));
            System.out.println(new Registry.Notice("accepted", number, from, to));
        }
    }

    private long call(String company, Command.Returning<Registry.Reply> command) {
        Registry.Reply reply =
                Objects.requireNonNull(shops.get(company)).call(command).join();
        if (reply instanceof Registry.Done done) {
            return done.certificate().number();
        }
        throw new IllegalStateException(command + " got " + reply);
    }
}
