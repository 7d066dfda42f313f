package example;

import static org.assertj.core.api.Assertions.assertThat;

import example.Registry.Accept;
import example.Registry.Certificate;
import example.Registry.Certificates;
import example.Registry.Declined;
import example.Registry.Done;
import example.Registry.Issue;
import example.Registry.Notice;
import example.Registry.Offer;
import example.Registry.Request;
import example.Registry.Retire;
import example.Registry.Withdraw;
import io.concordat.Concordat;
import io.concordat.node.TestCluster;
import io.concordat.pbft.PbftFactory;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class RegistryTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Map<String, String> COMPANIES = Map.of("member-a", "a", "member-b", "b", "b.shop", "b");

    private final Set<Class<?>> succeeded = ConcurrentHashMap.newKeySet();

    @Test
    @Tag("slow")
    @Timeout(300)
    void aCompanyLearnsOfEachOfferAndItsEndInBothVersions() throws Exception {
        try (TestCluster cluster = TestCluster.pbft(4)
                .host(Registry.GROUP, Concordat.onDisk(Registry::new))
                .start()) {
            var a = cluster.group(Registry.GROUP, Registry.CODEC, "member-a").within(PATIENCE);
            var b = cluster.group(Registry.GROUP, Registry.CODEC, "b.shop").within(PATIENCE);
            BlockingQueue<String> notices = new LinkedBlockingQueue<>();
            BackOffice.RELAY.startForParty(
                    b,
                    "b",
                    (origin, batch) -> batch.forEach((number, notice) -> notices.add(number + " " + notice.what())));
            a.call(new Issue("1", "dam", 5)).get();
            b.call(new Issue("1", "dam", 5)).get();
            assertThat(b.call(new Certificates(0)).get())
                    .map(Certificate::owner)
                    .containsExactly("a", "b");
            assertThat(b.call(new Retire("2", 1)).get()).isEqualTo(new Declined("not yours to retire"));
            assertThat(a.call(new Offer("2", 1, "nobody", 600)).get()).isInstanceOf(Declined.class);

            a.call(new Offer("3", 1, "b", 600)).get();
            assertThat(notices.take()).isEqualTo("1 offered");
            cluster.advanceTime(Duration.ofSeconds(601));
            assertThat(notices.take()).isEqualTo("2 expired");

            cluster.deploy(Registry.GROUP, List.of(Concordat.onDisk(Registry::new), Concordat.onDisk(RegistryV2::new)));
            cluster.upgrade();
            a.call(new Offer("4", 1, "b", 600)).get();
            assertThat(b.call(new Withdraw("5", 1)).get()).isEqualTo(new Declined("not your offer"));
            a.call(new Withdraw("5", 1)).get();
            assertThat(List.of(notices.take(), notices.take())).containsExactly("3 offered", "4 withdrawn");
            cluster.assertCompatibleRecords(Registry.GROUP, Path.of("src/test/resources/registry-formats.txt"));
        }
    }

    /** Gets each command once, in the order of the log. */
    private final class Rules implements Workload.Check<Request, Object> {
        private final Map<List<Object>, Object> firstReplies = new HashMap<>();
        private final Map<Long, Certificate> certificates = new HashMap<>();

        @Override
        public void reply(Request command, Object reply) {}

        @Override
        public void replyToCaller(String caller, Request command, Object reply, long clusterNanos) {
            String company = COMPANIES.getOrDefault(caller, "none");
            Object first = firstReplies.putIfAbsent(List.of(company, command), reply);
            if (first != null) {
                assertThat(reply).as("the reply to a repeat").isEqualTo(first);

            } else if (reply instanceof Done done) {
                assertThat(done.certificate().owner())
                        .as("the owner in the reply to %s", caller)
                        .isEqualTo(company);
                Certificate before = certificates.put(done.certificate().number(), done.certificate());
                if (command instanceof Issue) {
                    assertThat(before).isNull();
                } else {
                    assertThat(before.retired()).isFalse();
                    assertThat(command instanceof Accept ? before.offeredTo().orElse("") : before.owner())
                            .isEqualTo(company);
                }
                succeeded.add(command.getClass());
            }
        }
    }

    @Test
    @Tag("seeds")
    void eachCompanyGetsItsOwnRepliesAndMovesOnlyItsOwnCertificates() {
        Workload workload = Workload.typed(
                Concordat.onDisk(Registry::new),
                Registry.CODEC,
                random -> {
                    String id = "id" + random.below(1_000_000);
                    long number = 1L + random.below(8);
                    String company = random.chance(0.5) ? "a" : "b";
                    return switch (random.below(7)) {
                        // With so few ids, companies send equal commands, and repeat their own.
                        case 0, 1 -> new Issue("issue" + random.below(10), "dam", 5);
                        case 2, 3 -> new Offer(id, number, company, 1);
                        case 4, 5 -> new Accept(id, number);
                        default -> new Retire(id, number + 6);
                    };
                },
                random -> new Certificates(0),
                Rules::new);
        Simulation simulation = Simulation.of(new PbftFactory())
                .nodes(4)
                .byzantine(1, "all")
                .callers("member-a", "member-b", "b.shop")
                .workload(workload)
                .failIfQueryThrows(true)
                .time(Duration.ofSeconds(4));
        int seeds = Integer.getInteger("examples.seeds", 2);
        simulation.seeds(1, seeds).run().orThrow();
        // An acceptance needs an issue and an offer before it, which a short seed may lack.
        for (int seed = seeds + 1; seed <= seeds + 20 && !succeeded.contains(Accept.class); seed++) {
            simulation.seeds(seed, seed).run().orThrow();
        }
        // A machine that declined everything would pass the rules too.
        assertThat(succeeded).contains(Issue.class, Offer.class, Accept.class);
    }

    @Test
    void theBackOfficeDropsRepeatsAndALineThatACrashHasCut(@TempDir Path home) throws Exception {
        Notice notice = new Notice("offered", 7, "a", "b");
        String whole = "1 " + notice + " x\n2 " + notice + " x\n";
        for (int kept : List.of(0, 1, whole.length() / 2, whole.length() - 1, whole.length())) {
            Path file = Files.writeString(home.resolve("notices.txt"), whole.substring(0, kept));
            BackOffice.append("x", new TreeMap<>(Map.of(1L, notice, 2L, notice)), file);
            BackOffice.append("y", new TreeMap<>(Map.of(1L, notice)), file);
            BackOffice.append("x", new TreeMap<>(Map.of(2L, notice)), file);
            assertThat(Files.readString(file)).isEqualTo(whole + "1 " + notice + " y\n");
        }
    }
}
