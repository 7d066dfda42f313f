package io.concordat.acceptance.faults;

import example.Tender;
import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Node;
import io.concordat.api.OutboxRelay;
import io.concordat.api.TypedGroup;
import io.concordat.node.Founding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One company's member of the {@link Tender}. It prints its notices, and sends what a script asks for. */
public final class TenderMember {
    private TenderMember() {}

    /** Takes {@code found DIR PORT PROTOCOL}, or {@code run DIR COMPANY}, which runs until it is killed. */
    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[1]);
        if (args[0].equals("found")) {
            found(directory, Integer.parseInt(args[2]), args[3]);
            return;
        }
        String company = args[2];
        Node node = Concordat.node(directory.resolve(company))
                .set("http.enabled", "true")
                .host("tender", Tender::new)
                .start();
        TypedGroup<Tender.Request, Object> tender = node.group("tender", Tender.CODEC);
        var unused = OutboxRelay.of("notices", Codec.UTF8)
                .startForParty(tender, company, (origin, notices) -> notices.values()
                        .forEach(notice -> System.out.println("notice " + notice)));
        Path request = directory.resolve(company + ".request");
        while (true) {
            if (Files.exists(request)) {
                String line = Files.readString(request).strip();
                Files.delete(request);
                Tender.Reply reply =
                        tender.within(Duration.ofMinutes(2)).call(parse(line)).get();
                Object shown = reply instanceof Tender.Accepted accepted
                        ? accepted.at().toEpochMilli()
                        : reply;
                System.out.println(line + " -> " + shown);
            }
            Thread.sleep(50);
        }
    }

    /** {@code open LOT EPOCH-SECONDS}, or {@code bid LOT PRICE}. */
    private static Command.Returning<Tender.Reply> parse(String line) {
        String[] words = line.split(" ", -1);
        long number = Long.parseLong(words[2]);
        return words[0].equals("open")
                ? new Tender.Open(words[1], Instant.ofEpochSecond(number))
                : new Tender.Bid(words[1], number);
    }

    private static void found(Path directory, int port, String protocol) throws IOException {
        List<String> companies = Tender.COMPANIES.subList(0, protocol.equals("pbft") ? 4 : 3);
        List<String> founders = new ArrayList<>();
        for (String company : companies) {
            String member = company + "=127.0.0.1:" + (port + 10 * founders.size());
            founders.add(Founding.prepare(directory.resolve(company), member));
        }
        Founding founding = new Founding(
                protocol,
                founders,
                Founding.prepareAdministrator(directory.resolve("admin")),
                Map.of("groups", "tender"));
        founding.found(directory.resolve("admin"));
        for (String company : companies) {
            founding.found(directory.resolve(company));
        }
    }
}
