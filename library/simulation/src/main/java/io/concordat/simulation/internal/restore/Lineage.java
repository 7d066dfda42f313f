package io.concordat.simulation.internal.restore;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.config.Settings;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.engine.internal.host.restore.ReplayedNode;
import io.concordat.engine.internal.host.restore.SavedStates;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import io.concordat.services.counter.CounterMessages;
import io.concordat.services.lock.LockMessages;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A cluster that is lost and continued several times, from a backup or from one member. In between it counts, lends
 * locks, gets further services and groups, and has another session life. Its successors must have what was
 * acknowledged, no fence may repeat, and a listener must get a gap.
 */
public final class Lineage {
    private static final int SUCCESSORS = 2;
    private static final List<String> COUNTERS = List.of(CounterMessages.SERVICE);
    private static final List<String> BOTH = List.of(CounterMessages.SERVICE, LockMessages.SERVICE);
    private static final long START_MICROS = 1_800_000_000_000_000L;
    private static final long YEAR_MICROS = Duration.ofDays(365).toNanos() / 1_000;

    private final Surroundings world;
    private final RandomSource random;
    private final String protocol;
    private final LockUsers locks;
    private final LastingListener listener;
    private final List<Saved> backups = new ArrayList<>();
    private final SortedMap<String, Long> tally = new TreeMap<>();
    private Generation cluster;
    /** By group. */
    private SortedMap<Integer, Count> counts = new TreeMap<>();

    /** The value of a counter is between what was acknowledged and what was sent. */
    private record Count(long least, long most) {
        static final Count ZERO = new Count(0, 0);
    }

    private record Saved(SimulatedBackup backup, SortedMap<Integer, Count> counts) {}

    /** {@code protocol}: raft or pbft. */
    public Lineage(Surroundings world, String protocol) {
        this.world = world;
        this.random = world.random;
        this.protocol = protocol;
        this.locks = new LockUsers(world);
        this.listener = new LastingListener(world);
        Configuration first = Configuration.first(
                fullRoster(),
                List.of(new EnrolledClient(
                        "", world.keys.apply(Generation.CLIENT_KEY).publicKey(), true)),
                List.of(ServiceCode.group(0, random.chance(0.7) ? COUNTERS : BOTH, 0)),
                Settings.of(Map.of(
                        "snapshot.every-commands", random.chance(0.5) ? "3" : "1000", "pbft.checkpoint-interval", "8")),
                Revisions.OLDEST + random.below(Revisions.NEWEST - Revisions.OLDEST + 1));
        this.cluster = new Generation(world, 0, first);
    }

    private Roster fullRoster() {
        return new Roster(
                protocol,
                IntStream.rangeClosed(1, ProtocolTraits.of(protocol).isByzantine() ? Generation.MOST_NODES : 3)
                        .mapToObj(this::voter)
                        .toList());
    }

    private ClusterMember voter(int node) {
        Bytes key = world.keys.apply(node).publicKey();
        return new ClusterMember(node, key, true, "", 0, 0, "");
    }

    /** Returns how often each kind of step has happened. Violations go to the checks of the surroundings. */
    public SortedMap<String, Long> run() {
        try {
            cluster.format();
            live();
            for (int number = 1; number <= SUCCESSORS; number++) {
                if (backups.isEmpty() || random.chance(0.35)) {
                    recover(number);
                } else {
                    restore(number);
                }
                live();
            }
            change(next -> withGroup(withLocks(next)));
            use();
        } catch (IOException | MalformedException e) {
            world.checks.violated("restore-succeeds", e.toString());
        } catch (Surroundings.Violated e) {
            note("failed-restores");
        }
        return tally;
    }

    /** A hash of all that has happened. */
    public long traceHash() {
        return world.time.traceHash();
    }

    private void note(String step) {
        tally.merge(step, 1L, Long::sum);
    }

    private void live() throws IOException, MalformedException {
        cluster.members.forEach(Member::start);
        use();
        for (int steps = (int) random.between(2, 5); steps > 0; steps--) {
            switch (random.below(7)) {
                case 0, 1 -> backUp();
                case 2, 3 -> change(random.chance(0.5) ? Lineage::withLocks : Lineage::withGroup);
                case 4 -> shortenSessions();
                default -> cutPowerOfOne();
            }
            use();
        }
    }

    /** Counts and takes a lock in each group. */
    private void use() {
        for (GroupDefinition group : cluster.configuration().groups()) {
            CounterClient counters = counters(group.id());
            long value = world.served("an addition", () -> add(counters, group.id()));
            Count count = counts.getOrDefault(group.id(), Count.ZERO);
            world.require(
                    value > count.least && value <= count.most,
                    "restored-data-is-whole",
                    () -> group.name() + " counts " + value + ", and not " + (count.least + 1) + " to " + count.most);
            counts.put(group.id(), new Count(value, value + (count.most - count.least - 1)));
            if (group.services().contains(LockMessages.SERVICE)) {
                locks.take(cluster, group.id());
            }
        }
        listener.resume(cluster);
        cluster.killPrograms();
    }

    private CounterClient counters(int group) {
        return CounterClient.of(
                new ClientGroup("", cluster.program(group).client(), Surroundings.TIMEOUT, Surroundings.TIMEOUT));
    }

    private CompletableFuture<Long> add(CounterClient counters, int group) {
        Count count = counts.getOrDefault(group, Count.ZERO);
        counts.put(group, new Count(count.least, count.most + 1));
        return counters.add("n", 1).thenApply(result -> {
            if (result instanceof CounterResult.Value added) {
                return added.value();
            }
            throw new IllegalStateException(result.toString());
        });
    }

    private void backUp() throws IOException, MalformedException {
        backups.add(new Saved(new SimulatedBackup(world, cluster), new TreeMap<>(counts)));
        note("backups");
    }

    private static Configuration withLocks(Configuration next) {
        return next.withGroup(ServiceCode.group(0, BOTH, 0));
    }

    private static Configuration withGroup(Configuration next) {
        return next.group(1).isPresent() ? next : next.withGroup(ServiceCode.group(1, BOTH, next.epoch()));
    }

    private CompletableFuture<Configuration> propose(UnaryOperator<Configuration> edit) {
        return ChangeRequests.through(cluster.program(0).client()).change(edit, Surroundings.TIMEOUT);
    }

    /** New code needs all voters. */
    private void change(UnaryOperator<Configuration> edit) {
        cluster.members.forEach(Member::start);
        Configuration before = cluster.configuration();
        Configuration after = world.served("a change", () -> propose(edit));
        if (RestoreFloor.of(before.settings()) > 0 && !after.groups().equals(before.groups())) {
            note("locks-added-after-restore");
        }
    }

    private void shortenSessions() {
        String seconds = Long.toString(random.between(3, 5));
        change(next -> withLocks(next).withSetting(ServiceCode.SESSION_LIFE, seconds));
        locks.outlastAHolder(cluster, 0);
        note("shortened-sessions");
    }

    /** A member that the quorum does not need may stay down. */
    private void cutPowerOfOne() {
        cluster.members.forEach(Member::start);
        Member member = any(cluster.members);
        world.pass(random.below(20));
        member.cutPower();
        if (cluster.members.size() == 1 || random.chance(0.5)) {
            member.start();
        }
    }

    /** All machines fail at once, in the middle of a command and perhaps of a change. */
    private void lose() {
        CompletableFuture<?> unused = random.chance(0.5)
                ? add(counters(0), 0)
                : propose(random.chance(0.5) ? Lineage::withLocks : Lineage::withGroup);
        world.pass(random.below(random.chance(0.5) ? 15 : 60));
        cluster.lose();
    }

    private void restore(int number) throws IOException {
        lose();
        Saved saved = any(backups);
        counts = new TreeMap<>(saved.counts);
        succeed(number, saved.backup.configuration.withRoster(fullRoster()), saved.backup);
        note("restores");
    }

    private void recover(int number) throws IOException {
        Member survivor = any(cluster.running());
        awaitAllCommands(survivor);
        int group = any(cluster.configuration().groups()).id();
        long index = applied(cluster.program(group).client(), survivor);
        Count before = counts.getOrDefault(group, Count.ZERO);
        boolean regrets = random.chance(0.6);
        if (regrets) {
            use();
            awaitAllCommands(survivor);
        }
        lose();
        ReplayedNode replayed = survivor.stopped(disk -> {
            Configuration known = survivor.known.configuration();
            if (regrets) {
                try {
                    ReplayedNode earlier =
                            new ReplayedNode(disk, cluster.origin(), known, survivor.code, Map.of(group, index));
                    counts.put(group, before);
                    note("recoveries-until");
                    return earlier;
                } catch (StorageException e) {
                    // Snapshots may have put the index out of reach.
                    world.require(e.code() == ErrorCode.USAGE, "restore-succeeds", e::toString);
                }
            }
            return new ReplayedNode(disk, cluster.origin(), known, survivor.code, Map.of());
        });
        Roster alone = new Roster("raft", List.of(voter(survivor.number)));
        succeed(number, replayed.configuration().withRoster(alone), replayed);
        note("recoveries");
    }

    /** Recovery promises only what the survivor's log holds. */
    private void awaitAllCommands(Member survivor) {
        for (GroupDefinition group : cluster.configuration().groups()) {
            ClientCore client = cluster.program(group.id()).client();
            long newest = 0;
            for (Member member : cluster.running()) {
                newest = Math.max(newest, applied(client, member));
            }
            for (int waited = 0; applied(client, survivor) < newest; waited++) {
                world.require(waited < 400, "restored-cluster-serves", () -> "a member does not catch up");
                world.pass(50);
            }
        }
        // A member may execute a committed entry before its own disk has it.
        world.pass(100);
    }

    private long applied(ClientCore client, Member member) {
        return world.served(
                        "a status",
                        () -> client.status(member.number, Long.MAX_VALUE, Duration.ZERO, Surroundings.TIMEOUT))
                .getAppliedIndex();
    }

    private void succeed(int number, Configuration wanted, SavedStates states) throws IOException {
        long now = START_MICROS + world.time.now() / 1_000;
        long floor =
                RestoreFloor.after(RestoreFloor.of(wanted.settings()), random.chance(0.25) ? now + YEAR_MICROS : now);
        if (floor > now) {
            // An older backup knows nothing of this floor, so the manual asks for --floor with it.
            backups.clear();
        }
        cluster = new Generation(world, number, wanted);
        // In a cluster that release 0.4 has restored, the log of a later group begins at 0, and not above a floor.
        boolean byOldRelease = wanted.revision() < Revisions.GROUP_TYPES && random.chance(0.5);
        cluster.continueFrom(states, floor, byOldRelease ? Revisions.GROUP_TYPES - 1 : Revisions.NEWEST);
        locks.newCluster(floor);
        listener.newCluster();
    }

    private <T> T any(List<T> list) {
        return list.get(random.below(list.size()));
    }
}
