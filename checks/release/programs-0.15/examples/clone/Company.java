package example;

import io.concordat.Concordat;
import io.concordat.api.GroupStatus;
import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The program of one company: a member of the {@link Registry}, or a client. See docs/operate/founding.md. */
public final class Company {
    private static final String USAGE =
            """
            usage: Company member DIR [--office COMPANY] [--version-2]
                   Company client DIR --office COMPANY
              --office     writes the company's notices to notices.txt, next to DIR
              --version-2  stands for the second release of this program""";

    private Company() {}

    public static void main(String[] args) throws Exception {
        if (!String.join("\n", args)
                .matches("member\n.+(\n--office\n\\w+|\n--version-2)*|client\n.+\n--office\n\\w+")) {
            System.err.println(USAGE);
            System.exit(2);
        }
        CompletableFuture<Object> failure = new CompletableFuture<>();
        Runnable stop = start(List.of(args), () -> System.out.println("ready to serve"), failure::complete);
        Runtime.getRuntime().addShutdownHook(new Thread(stop));
        System.err.println("the program ends: " + failure.get());
        System.exit(1);
    }

    /** Returns what stops the program. {@code ready} runs when its member first serves the group. */
    public static Runnable start(List<String> args, Runnable ready, Consumer<Object> failed) throws Exception {
        Path directory = Path.of(args.get(1));
        String company = args.contains("--office") ? args.get(args.indexOf("--office") + 1) : null;
        if (args.get(0).equals("client")) {
            ConcordatClient client = ConcordatClient.connect(directory.resolve("client.toml"));
            startOffice(client.group(Registry.GROUP, Registry.CODEC), company, directory, failed);
            return client::close;
        }
        var member = Concordat.node(directory).host(Registry.GROUP, Concordat.onDisk(Registry::new));
        if (args.contains("--version-2")) {
            member = member.host(Registry.GROUP, Concordat.onDisk(RegistryV2::new));
        }
        Node node = member.onFailure(failed::accept).start();
        whenReady(node, ready);
        // The other companies need this member's vote, so it outlives its relay, whose end is logged.
        startOffice(node.group(Registry.GROUP, Registry.CODEC), company, directory, reason -> {});
        return node::close;
    }

    private static void whenReady(Node node, Runnable ready) {
        AtomicBoolean reported = new AtomicBoolean();
        Consumer<GroupStatus> check = status -> {
            if (status.ready() && !reported.getAndSet(true)) {
                ready.run();
            }
        };
        node.onStatusChange(Registry.GROUP, check);
        check.accept(node.status(Registry.GROUP));
    }

    private static void startOffice(
            TypedGroup<Registry.Request, Object> registry,
            @Nullable String company,
            Path directory,
            Consumer<Object> failed) {
        if (company != null) {
            var unused = BackOffice.start(registry, company, directory.resolveSibling("notices.txt"))
                    .ended()
                    .whenComplete((none, reason) -> {
                        if (reason != null) {
                            failed.accept(reason.getMessage());
                        }
                    });
        }
    }
}
