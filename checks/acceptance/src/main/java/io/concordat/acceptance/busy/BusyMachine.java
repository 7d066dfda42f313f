package io.concordat.acceptance.busy;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** For busy.sh: one fault under load, on members that share a core. Prints the figures for the script to judge. */
@NullMarked
public final class BusyMachine {
    private static final int LARGE_BYTES = 200_000;
    /** Reports are up to 200 ms old, so a member that follows the group seems to lack a few batches. */
    private static final int FEW_BATCHES = 16;

    /** A member without spare CPU stays behind under the load. It must be ready so long after the load has ended. */
    private static final int SETTLE_SECONDS = 90;

    /** Longer than a leader waits with a move by default, even after a move that has failed. */
    private static final int MOVES_SECONDS = 25;

    private final Path cluster;
    private final int groups;
    private final double scale;
    private final Members members;
    private final List<Answers> loads = new CopyOnWriteArrayList<>();
    /** The additions to the counter "n" that were answered. */
    private final AtomicLong added = new AtomicLong();

    private volatile boolean loaded = true;

    private BusyMachine(String[] args) {
        this.cluster = Path.of(args[1]);
        this.groups = Integer.parseInt(args[2]);
        this.scale = Double.parseDouble(args[3]);
        this.members = new Members(cluster, groups, Path.of(args[4]), args[5]);
    }

    /** Takes the case, the cluster, its groups other than main, the scale, a directory for logs, and the cores. */
    public static void main(String[] args) {
        BusyMachine machine = new BusyMachine(args);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> machine.members.kill(machine.members.nodes())));
        try {
            System.out.println(machine.run(args[0]));
            System.exit(0);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private String run(String name) throws Exception {
        for (int node : members.nodes()) {
            members.start(node, false);
        }
        if (!Timeline.await(120, () -> members.all(Report::ready))) {
            throw new IllegalStateException("the cluster did not start: " + members.brief());
        }
        Timeline.inBackground(this::logEachSecond);
        return switch (name) {
            case "restart-all" -> restartAll();
            case "large-writes" -> largeWrites();
            case "primary-returns" -> primaryReturns();
            case "paused-backup" -> pausedBackup();
            case "cold-groups" -> coldGroups();
            default -> throw new IllegalArgumentException("there is no case " + name);
        };
    }

    private String restartAll() throws Exception {
        Answers small = steady(400, 8);
        shareCores(8);
        long before = members.views();
        members.kill(members.nodes());
        double killed = Timeline.now();
        for (int node : members.nodes()) {
            members.start(node, true);
        }
        Timeline.await(90, () -> members.all(report -> true));
        double up = Timeline.now();
        Timeline.say("all processes are up");
        boolean ready = Timeline.await(60, () -> members.all(Report::ready) && small.anySince(up));
        Timeline.sleep(10 * scale);
        return figures(before, small.longestGap(up), "\"readyUnderLoad\":%b,\"upSeconds\":%.1f", ready, up - killed);
    }

    private String largeWrites() throws Exception {
        Answers small = steady(20, 1);
        Answers large = largeWriters(4);
        shareCores(8);
        int victim = backups(List.of(members.leader(0), members.leader(1))).get(0);
        long before = members.views();
        members.kill(List.of(victim));
        double killed = Timeline.now();
        Timeline.sleep(20 * scale);
        double rate = large.perSecond(killed, Timeline.now());
        members.restart(victim);
        double up = Timeline.now();
        boolean ready = Timeline.await(40, () -> members.all(Report::ready) && members.lag(1) <= FEW_BATCHES);
        double caughtUp = Timeline.now();
        Timeline.sleep(3);
        return figures(
                before,
                Math.max(small.longestGap(killed), large.longestGap(killed)),
                "\"readyUnderLoad\":%b,\"readySeconds\":%.1f,\"largePerSecond\":{\"away\":%.1f,\"catchingUp\":%.1f}",
                ready,
                caughtUp - up,
                rate,
                large.perSecond(up, caughtUp));
    }

    private String primaryReturns() throws Exception {
        Answers small = steady(400, 8);
        shareCores(8);
        int victim = members.leader(0);
        long before = members.views();
        double killed = Timeline.now();
        members.kill(List.of(victim));
        Timeline.sleep(4);
        members.restart(victim);
        double up = Timeline.now();
        boolean ready = Timeline.await(30, () -> members.all(Report::ready));
        double took = Timeline.now() - up;
        Timeline.sleep(2);
        return figures(before, small.longestGap(killed), "\"readyUnderLoad\":%b,\"readySeconds\":%.1f", ready, took);
    }

    /** The counter expires during the pause, so the paused member wakes up with a timer that is overdue. */
    private String pausedBackup() throws Exception {
        Answers small = steady(20, 1);
        CounterClient counters = connect().counters();
        add(counters).join().orThrow();
        shareCores(6);
        counters.addAndExpire("lease", 1, Duration.ofMillis(1500)).join().orThrow();
        Timeline.sleep(0.5);
        List<Integer> backups = backups(List.of(members.leader(0)));
        long before = members.views();
        members.signal(backups.get(0), "STOP");
        Timeline.sleep(4);
        members.signal(backups.get(0), "CONT");
        Timeline.sleep(5);
        long alone = members.alone();
        boolean ready = members.all(Report::ready);
        double killed = Timeline.now();
        members.kill(List.of(backups.get(1)));
        Timeline.sleep(3);
        boolean answered = Timeline.await(60, () -> small.anySince(killed + 1));
        double gap = small.longestGap(killed);
        members.restart(backups.get(1));
        return figures(
                before,
                gap,
                "\"readyUnderLoad\":%b,\"aloneAfterPause\":%d,\"answeredAfterKill\":%b",
                ready,
                alone,
                answered);
    }

    private String coldGroups() throws Exception {
        awaitPlacedLeaders();
        ConcordatClient client = connectPatiently();
        Answers first = newLoad();
        shareCores(0);
        long before = members.views();
        double began = Timeline.now();
        CompletableFuture.allOf(IntStream.rangeClosed(1, groups)
                        .mapToObj(group -> client.group("g" + group)
                                .submit(Bytes.utf8("x"))
                                .thenAccept(outcome -> first.ended(began, outcome instanceof Outcome.Reply)))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        double took = Timeline.now() - began;
        double gap = first.longestGap(began);
        Timeline.sleep(2);
        return figures(before, gap, "\"answerSeconds\":%.1f", took);
    }

    /** Raft spreads the leaders of many groups soon after the start, and each such move begins a term. */
    private void awaitPlacedLeaders() {
        for (int round = 0; round < 4; round++) {
            long views = members.views();
            Timeline.sleep(MOVES_SECONDS);
            if (members.views() == views) {
                return;
            }
        }
        throw new IllegalStateException("the leaders of idle groups keep changing");
    }

    /** Ends the load, and waits until the cluster has settled. */
    private String figures(long viewsBefore, double gap, String format, Object... values) {
        loaded = false;
        boolean ready = Timeline.await(SETTLE_SECONDS, () -> members.all(Report::ready));
        long acknowledged = added.get();
        long stored = acknowledged == 0
                ? 0
                : connectPatiently().counters().get("n").join().orThrow();
        return String.format(
                Locale.ROOT,
                "{\"ready\":%b,\"lost\":%d,\"newViews\":%d,\"alone\":%d,\"failed\":%d,\"gapSeconds\":%.1f,%s}",
                ready,
                Math.max(0, acknowledged - stored),
                members.views() - viewsBefore,
                members.alone(),
                loads.stream().mapToInt(Answers::failed).sum(),
                gap,
                String.format(Locale.ROOT, format, values));
    }

    /** From the highest number down, so that the first one is not PBFT's next primary. */
    private List<Integer> backups(List<Integer> leaders) {
        return members.nodes().stream()
                .filter(node -> !leaders.contains(node))
                .sorted((a, b) -> b - a)
                .toList();
    }

    /** The load keeps all cores, so that the clients are never what is slow. */
    private void shareCores(int warmUpSeconds) throws Exception {
        Timeline.sleep(warmUpSeconds * scale);
        for (int node : members.nodes()) {
            members.confine(node);
        }
        Timeline.say("the members share their cores");
    }

    /** Small commands to main at a fixed rate, however many are unanswered. */
    private Answers steady(int rate, int clients) {
        Answers answers = newLoad();
        List<CounterClient> counters =
                Stream.generate(() -> connect().counters()).limit(clients).toList();
        counters.stream().map(this::add).toList().forEach(CompletableFuture::join);
        Timeline.inBackground(() -> {
            double from = Timeline.now();
            for (int sent = 0; loaded; sent++) {
                Timeline.sleep(from + (double) sent / rate - Timeline.now());
                double began = Timeline.now();
                CompletableFuture<Void> unused = add(counters.get(sent % clients))
                        .thenAccept(result -> answers.ended(began, result instanceof CounterResult.Value));
            }
        });
        return answers;
    }

    private CompletableFuture<CounterResult> add(CounterClient counters) {
        return counters.add("n", 1).whenComplete((result, failure) -> {
            if (result instanceof CounterResult.Value) {
                added.incrementAndGet();
            }
        });
    }

    /** Each writer sends its next command to g1 when the last one is answered. */
    private Answers largeWriters(int writers) {
        Answers answers = newLoad();
        for (int writer = 0; writer < writers; writer++) {
            Group group = connect().group("g1");
            byte[] bytes = new byte[LARGE_BYTES];
            new Random(writer).nextBytes(bytes);
            Timeline.inBackground(() -> {
                while (loaded) {
                    double began = Timeline.now();
                    answers.ended(began, group.submit(Bytes.wrap(bytes)).join() instanceof Outcome.Reply);
                }
            });
        }
        return answers;
    }

    private Answers newLoad() {
        Answers answers = new Answers();
        loads.add(answers);
        return answers;
    }

    private ConcordatClient connect() {
        return ConcordatClient.connect(cluster.resolve("client.toml"));
    }

    private ConcordatClient connectPatiently() {
        return ConcordatClient.connect(
                cluster.resolve("client.toml"), cluster.resolve("cluster.toml"), Duration.ofSeconds(60));
    }

    private void logEachSecond() {
        while (true) {
            Timeline.sleep(1);
            String answers = loads.stream().map(load -> load.news() + " | ").collect(Collectors.joining());
            Timeline.say(answers + members.brief());
        }
    }
}
