package tenants.churn;

import io.concordat.api.TypedGroup;
import io.concordat.client.ClientException;
import io.concordat.client.MemberAddress;
import io.concordat.node.Invitations;
import io.concordat.node.JoinTerms;
import io.concordat.node.JoinToken;
import io.concordat.remote.ClientBuilder;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tenants.Metadata;
import tenants.UsageReport;

/**
 * Creates and drops tenants under load while it kills members, and prints one line of JSON for each result.
 * Arguments: the cluster's directory, a directory for logs, the replica's port, and the number of tenants.
 */
public final class Churn {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String VALUE = "x".repeat(128 << 10);

    private final Members members;
    private final ConcordatAdmin admin;
    private final ConcordatClient client;
    private final int replica;
    private final List<SteadyTenant> steady = new ArrayList<>();

    /** What each steady tenant had acknowledged when a member was killed. */
    private final TreeMap<Instant, Map<String, Long>> kills = new TreeMap<>();

    private Churn(Members members, ConcordatAdmin admin, ConcordatClient client, int replica) {
        this.members = members;
        this.admin = admin;
        this.client = client;
        this.replica = replica;
    }

    public static void main(String[] args) throws Exception {
        Path cluster = Path.of(args[0]);
        int voters = cluster.toFile().list((in, name) -> name.startsWith("node-")).length;
        try (Members members = new Members(cluster, Path.of(args[1]));
                ConcordatAdmin admin = connect(cluster.resolve("admin.toml")).connectAsAdmin();
                ConcordatClient client = connect(cluster.resolve("client.toml")).connect()) {
            Runtime.getRuntime().addShutdownHook(new Thread(members::close));
            for (int node = 1; node <= voters; node++) {
                members.start(node);
            }
            await("the voters run", () -> client.status().join().available());
            int replica = enrolReplica(admin, cluster, Integer.parseInt(args[2]), voters + 1);
            members.start(replica);
            client.setSessionTimeToLive(Duration.ofMinutes(10));
            new Churn(members, admin, client, replica).run(Integer.parseInt(args[3]));
        }
    }

    private static ClientBuilder connect(Path file) {
        return ClientBuilder.files(file).timeout(TIMEOUT);
    }

    private static int enrolReplica(ConcordatAdmin admin, Path cluster, int port, int node) throws IOException {
        MemberAddress at = new MemberAddress("127.0.0.1", port, port + 1);
        JoinToken token = Invitations.invite(admin, at, "", TIMEOUT, JoinTerms.learner().unrestricted());
        Map<String, String> settings = Map.of(
                "jvm.heap", "1GiB",
                "tls.require", "all",
                "tls.ca", cluster + "/tls/ca.crt",
                "tls.certificate", cluster + "/tls/replica.crt",
                "tls.key", cluster + "/tls/replica.key");
        return Invitations.join(token, cluster.resolve("node-" + node), settings, TIMEOUT).node();
    }

    private void run(int count) throws Exception {
        startLoad();
        measurePause();
        footprints("before");

        List<String> tenants = IntStream.range(0, count).mapToObj(i -> "tenant-" + i).toList();
        int few = Math.min(count / 2, 20 - admin.configuration().groups().size());
        create(tenants.subList(0, few));
        measurePause();
        for (List<String> some : parts(tenants.subList(few, count), 3)) {
            withoutALeader(() -> create(some));
        }
        measurePause();
        footprints("full");
        print("replica", "\"tenants\":%d,\"served\":%d", count, tenants.stream().filter(this::replicaServes).count());

        for (List<String> some : parts(tenants, 2)) {
            withoutALeader(() -> repeated(() -> admin.removeGroups(some)));
        }
        // A removal leaves the logs of the other tenants alone. Two snapshots drop them, so that they do not count.
        admin.saveSnapshots();
        endLoad();
        admin.saveSnapshots();
        checkJobs();
        footprints("after");
        readWithoutVoters();
    }

    private void startLoad() throws Exception {
        awaitAllMembers();
        List<String> names = List.of("steady-a", "steady-b", "steady-c");
        repeated(() -> admin.createGroups(Metadata.TYPE, names));
        names.forEach(name -> steady.add(new SteadyTenant(name, tenant(name), replica)));
        steady.forEach(Thread::start);
        await("the load runs", () -> steady.stream().allMatch(each -> each.acknowledged >= 100));
    }

    private void endLoad() throws InterruptedException {
        for (SteadyTenant each : steady) {
            each.ends = true;
            each.join();
            print("load", "\"commands\":%d,\"failed\":%s,\"wrong\":%s", each.acknowledged, each.failed, each.wrong);
        }
    }

    private TypedGroup<Metadata.Request, Object> tenant(String name) {
        return client.group(name, Metadata.CODEC);
    }

    private static List<List<String>> parts(List<String> all, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> all.subList(i * all.size() / count, (i + 1) * all.size() / count))
                .toList();
    }

    private void create(List<String> names) {
        repeated(() -> admin.createGroups(Metadata.TYPE, names));
        names.stream()
                .map(name -> tenant(name).call(new Metadata.Put("/data", VALUE)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** A change whose answer is lost may be repeated. */
    private static void repeated(Runnable change) {
        try {
            change.run();
        } catch (ClientException e) {
            System.err.println(Instant.now() + " a change is repeated: " + e.getMessage());
            change.run();
        }
    }

    /** Kills the leader of a steady tenant just as {@code work} begins, and starts it again afterwards. */
    private void withoutALeader(Runnable work) throws Exception {
        String name = steady.get(kills.size() % steady.size()).getName();
        int leader = Math.max(1, client.status().join().leader(name));
        CompletableFuture<Void> working = CompletableFuture.runAsync(work);
        LockSupport.parkNanos(kills.size() * 100_000_000L);
        Map<String, Long> written = steady.stream().collect(Collectors.toMap(Thread::getName, it -> it.acknowledged));
        members.kill(leader);
        kills.put(Instant.now(), written);
        System.err.println(Instant.now() + " killed node " + leader);
        working.join();
        members.start(leader);
        awaitAllMembers();
    }

    private void awaitAllMembers() throws Exception {
        await("all members have caught up", () -> {
            long epoch = admin.configuration().epoch();
            return admin.members().stream().allMatch(each -> each.epoch() == epoch && each.problem().isEmpty())
                    && client.status().join().members().stream().allMatch(each -> each.ready());
        });
    }

    /** The longest wait of a steady tenant while one more tenant is created, and while it is dropped again. */
    private void measurePause() throws Exception {
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            awaitAllMembers();
            steady.forEach(each -> each.longestMillis.set(0));
            if (i % 2 == 0) {
                admin.createGroups(Metadata.TYPE, List.of("probe"));
            } else {
                admin.removeGroups(List.of("probe"));
            }
            for (SteadyTenant each : steady) {
                long before = each.acknowledged;
                await("the load goes on", () -> each.acknowledged > before);
            }
            millis.add(steady.stream().mapToLong(each -> each.longestMillis.get()).max().orElseThrow());
        }
        print("pause", "\"groups\":%d,\"millis\":%s", admin.configuration().groups().size(), millis);
    }

    private boolean replicaServes(String name) {
        Metadata.Entry read = tenant(name).readingAt(replica).call(new Metadata.Get("/data")).join();
        return read.equals(new Metadata.Entry(VALUE, 1));
    }

    /** A reader cannot tell who has answered. Without voters it can only be the replica. */
    private void readWithoutVoters() {
        boolean alive = members.allAlive();
        steady.forEach(each -> tenant(each.getName()).readingAt(replica).call(new Metadata.Get("")).join());
        IntStream.range(1, replica).forEach(members::kill);
        long current = steady.stream()
                .filter(each -> {
                    TypedGroup<Metadata.Request, Object> group = tenant(each.getName());
                    return group.readingAt(replica).callStale(new Metadata.Get(""), 0).join().revision()
                            == each.acknowledged;
                })
                .count();
        print("alone", "\"tenants\":%d,\"served\":%d,\"noneStoppedItself\":%b", steady.size(), current, alive);
    }

    /** The first report of a job must include what was acknowledged before the last kill. */
    private void checkJobs() throws IOException {
        Set<String> jobs = new HashSet<>();
        Set<String> tenants = new HashSet<>();
        int checked = 0;
        int old = 0;
        for (int node = 1; node < replica; node++) {
            for (UsageReport.Line line : members.reports(node)) {
                Map.Entry<Instant, Map<String, Long>> kill = kills.floorEntry(line.at());
                tenants.add(line.tenant());
                if (jobs.add(line.tenant() + " " + line.fence()) && kill != null) {
                    Long least = kill.getValue().get(line.tenant());
                    checked += least == null ? 0 : 1;
                    old += least != null && line.writes() < least ? 1 : 0;
                }
            }
        }
        print("jobs", "\"tenants\":%d,\"starts\":%d,\"kills\":%d,\"checked\":%d,\"onOldState\":%d,\"atReplica\":%d",
                tenants.size(), jobs.size(), kills.size(), checked, old, members.reports(replica).size());
    }

    private void footprints(String when) throws IOException {
        for (int node = 1; node <= replica; node++) {
            Members.Footprint used = members.footprint(node);
            print(when, "\"node\":%d,\"heap\":%d,\"disk\":%d,\"threads\":%d",
                    node, used.heap(), used.disk(), used.threads());
        }
    }

    private static void print(String result, String fields, Object... values) {
        String line = "{\"result\":\"" + result + "\"," + fields.formatted(values) + "}";
        System.out.println(line);
        System.err.println(Instant.now() + " " + line);
    }

    private static void await(String what, Callable<Boolean> done) throws Exception {
        Instant deadline = Instant.now().plus(TIMEOUT.multipliedBy(2));
        String obstacle = "";
        while (Instant.now().isBefore(deadline)) {
            try {
                if (done.call()) {
                    return;
                }
            } catch (ClientException e) {
                obstacle = ": " + e.getMessage();
            }
            LockSupport.parkNanos(300_000_000);
        }
        throw new IllegalStateException("not in time: " + what + obstacle);
    }
}
