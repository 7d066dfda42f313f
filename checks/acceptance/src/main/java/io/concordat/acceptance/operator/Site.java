package io.concordat.acceptance.operator;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.change.Configuration;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster's hosts, and the nodes that run on them. Between two steps, at most one member is stopped. */
final class Site {
    private static final int PORTS_PER_MEMBER = 10;
    private static final int PORT_RANGES = 10;

    final Findings findings;
    final Transfers transfers;
    final Shell shell;
    final Branches branches;
    final Versions versions;
    final Path work;
    final int firstPort;

    /** Options for each command that writes a {@code node.toml}. */
    final String localSettings;

    private final Map<Integer, Member> members = new ConcurrentSkipListMap<>();
    private final Set<Member> claimed = new HashSet<>();
    private final AtomicInteger names = new AtomicInteger();
    private final AtomicInteger blinkMillis = new AtomicInteger();
    private volatile Path directory;
    private volatile @Nullable Member away;
    private volatile boolean serving;
    private @Nullable Configuration newest;
    private int lastRange;

    Site(Path work, int firstPort, Set<Plan.Option> setUp, Findings findings) throws ReflectiveOperationException {
        this.work = work;
        this.firstPort = firstPort;
        this.findings = findings;
        transfers = new Transfers(findings);
        shell = new Shell(findings);
        branches = new Branches(findings);
        versions = new Versions(setUp.contains(Plan.Option.DISK));
        directory = work.resolve("cluster");
        localSettings = " --set jvm.heap=768MiB"
                + (setUp.contains(Plan.Option.SEGMENTS) ? " --set log.store=segments" : "")
                + (setUp.contains(Plan.Option.HISTORY) ? " --set log.history=64MiB" : "");
    }

    Path directory() {
        return directory;
    }

    void useNewDirectory() {
        directory = work.resolve(newName("cluster"));
    }

    String newName(String prefix) {
        return prefix + "-" + names.incrementAndGet();
    }

    /** Runs a command of the program against this cluster, and returns its output. */
    String command(String line) throws Exception {
        return shell.on(directory, line);
    }

    /** Runs a command that executes a log or decodes a state, and returns its output. */
    String withMachines(String line) throws ReflectiveOperationException {
        String withBank = line + versions.each("--machine " + Branches.BANK);
        Shell.Result result = shell.attempt(withBank + versions.each("--type " + Branches.TYPE));
        // Files from before the first tenant lack its type, and the refusal advises leaving the option out.
        return result.text().contains("there is no group or registered type")
                ? shell.offline(withBank)
                : result.output();
    }

    Member register(int id, int port) {
        BookingListener listener = new BookingListener("the listener of node " + id, branches.bank.journal(), findings);
        Member member = new Member(id, directory.resolve("node-" + id), port, listener);
        members.put(id, member);
        transfers.expect(id);
        return member;
    }

    /** For the members that {@code init} or {@code restore} has written. */
    void registerFirst(int count) {
        for (int id = 1; id <= count; id++) {
            register(id, firstPort + PORTS_PER_MEMBER * (id - 1));
        }
    }

    List<Member> members() {
        return List.copyOf(members.values());
    }

    List<Member> running() {
        return members().stream().filter(member -> member.node != null).toList();
    }

    /** A running member on which no other procedure of this step works. */
    synchronized Member claim(int choice) {
        List<Member> free = members().stream()
                .filter(member -> !member.equals(away) && !claimed.contains(member))
                .toList();
        Member chosen = free.get(choice % free.size());
        claimed.add(chosen);
        return chosen;
    }

    synchronized void releaseClaims() {
        claimed.clear();
    }

    @Nullable
    Member away() {
        return away;
    }

    Member sendAway(int choice) throws Exception {
        Member member = claim(choice);
        away = member;
        stop(member);
        return member;
    }

    void bringBack() throws Exception {
        Member member = away;
        if (member != null) {
            start(member);
            away = null;
            awaitReady();
        }
    }

    /** The next member that starts is stopped again after this time, checked, and started once more. */
    void blinkAfter(int millis) {
        blinkMillis.set(millis);
    }

    void start(Member member) throws Exception {
        var builder = Concordat.node(member.home)
                .onFailure(reason -> findings.fault("node", member + " has stopped: " + reason));
        for (Versions.Version version : versions.all()) {
            builder.host(Branches.BANK, version.machine())
                    .hostType(Branches.TYPE, name -> version.machine().get());
        }
        findings.log("-- start " + member);
        member.node = builder.start();
        if (serving) {
            attach(member);
        }
        int blink = blinkMillis.getAndSet(0);
        if (blink > 0) {
            Thread.sleep(blink);
            stop(member);
            verifyBeforeStart(member);
            withMachines("inspect state " + member.home + " --map accounts");
            start(member);
        }
    }

    /** A member with a new disk may be stopped before it has recovered. Then the advice is to start it as it is. */
    private void verifyBeforeStart(Member member) throws ReflectiveOperationException {
        Shell.Result result = shell.attempt("verify " + member.home);
        if (result.exit() != 0 && !result.text().contains("Start the member as it is")) {
            findings.fault("verify", result.toString());
        }
    }

    /** Starts the relays and listeners of a new cluster's members, and from now on those of each that starts. */
    void serve() {
        serving = true;
        running().forEach(this::attach);
    }

    private void attach(Member member) {
        Node node = Objects.requireNonNull(member.node);
        branches.startRelays(node);
        node.listen(Branches.BANK, member.listener.index(), member.listener);
    }

    void stop(Member member) throws Exception {
        Node node = member.node;
        if (node == null) {
            return;
        }
        if (!votes(member)) {
            transfers.expect(member.id);
        }
        transfers.stopped(member.id);
        member.epochAtStop = node.configuration().epoch();
        member.node = null;
        findings.log("-- stop " + member);
        node.close();
        List<String> open = Leaks.openBelow(member.data());
        if (!open.isEmpty()) {
            findings.fault("leak", "open after a stop: " + open);
        }
    }

    void destroy(Member member) throws Exception {
        synchronized (this) {
            members.remove(member.id);
        }
        stop(member);
        Folders.delete(member.home);
        if (member.equals(away)) {
            away = null;
        }
    }

    /** Whatever starts next may be another cluster. */
    void stopAll() throws Exception {
        serving = false;
        branches.disconnect();
        for (Member member : running()) {
            stop(member);
        }
        synchronized (this) {
            newest = null;
        }
    }

    void awaitReady() throws Exception {
        Patience.await("the readiness of all members", () -> nodes().allMatch(node ->
                node.ready() && node.configuration().epoch() == configuration().epoch()));
    }

    /** The newest that any member has had, even if all are stopped now. */
    synchronized Configuration configuration() {
        for (Configuration each : nodes().map(Node::configuration).toList()) {
            if (newest == null || each.epoch() > newest.epoch()) {
                newest = each;
            }
        }
        return Objects.requireNonNull(newest);
    }

    boolean votes(Member member) {
        return configuration().roster().voter(member.id).isPresent();
    }

    /** The ranges are used in turn, so that old addresses come back for other members. */
    synchronized int freePort() {
        while (true) {
            lastRange = (lastRange + 1) % PORT_RANGES;
            int port = firstPort + PORTS_PER_MEMBER * lastRange;
            if (members().stream().noneMatch(member -> member.port == port)
                    && configuration().roster().members().stream().noneMatch(member -> member.peerPort() == port)) {
                return port;
            }
        }
    }

    private Stream<Node> nodes() {
        return members().stream().flatMap(member -> Stream.ofNullable(member.node));
    }
}
