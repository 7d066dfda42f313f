package io.concordat.cli.cluster;

import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.PurgeReport;
import io.concordat.change.internal.PurgeState;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.PlainText;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.error.ErrorCode;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets every member of a group rewrite its store without the deleted values, and drop the entries that hold them.
 *
 * <p>A start returns a store to a checkpoint, so a purge is durable only when all older checkpoints are gone. A member
 * forgets its purge whenever it opens the store. So the last step is to ask again: a member that has nothing to do has
 * written its snapshots from the purged store, whatever has happened before.
 */
final class GroupPurge {
    /** A member may restart for ever. */
    private static final int MOST_ROUNDS = 3;

    /** How long a busy member, or one that has just served a backup, keeps a replaced snapshot. */
    private static final Duration REMOVAL = Duration.ofMinutes(1);

    /** Members tell each other once a second how far they are, and keep their logs until they have heard it. */
    private static final Duration REPORTS = Duration.ofSeconds(2);

    private static final String PAGE = "docs/operate/disks.md#erase-a-deleted-value";

    private final ClientCore client;
    private final long index;
    private final PurgeWait wait;
    private final Consumer<String> warnings;
    private final Set<Integer> failed = new TreeSet<>();

    /** The members that have rewritten their stores since the last snapshots. */
    private final Set<Integer> rewritten = new TreeSet<>();

    /** The warnings that further snapshots may make needless, by member. */
    private final Map<Integer, String> unfinished = new TreeMap<>();

    /** Purges what was deleted up to {@code index}. */
    GroupPurge(ClientCore client, long index, PurgeWait wait, Consumer<String> warnings) {
        this.client = client;
        this.index = index;
        this.wait = wait;
        this.warnings = warnings;
    }

    /** Every voter must purge; read replicas may fail. Returns the last result of {@code replaceSnapshots}. */
    <T> T run(Supplier<T> replaceSnapshots) {
        purge();
        for (int round = 1; ; round++) {
            T saved = replaceSnapshots.get();
            rewritten.clear();
            unfinished.clear();
            long removalBy = wait.clock.getAsLong() + REMOVAL.plus(wait.timeout).toNanos();
            forEachMember(member -> check(member, removalBy), this::warn);
            if (unfinished.isEmpty() || round == MOST_ROUNDS) {
                unfinished.values().forEach(warnings);
                return saved;
            }
            if (rewritten.isEmpty()) {
                wait.pause(REPORTS);
            }
        }
    }

    /** Erases the entries that were dropped. All groups share the files of the log, so call it once, after them all. */
    static void purgeLogs(ClientCore client, PurgeWait wait, Consumer<String> warnings) {
        long id = new SecureRandom().nextLong();
        GroupPurge purge = new GroupPurge(client, 0, wait, warnings);
        purge.forEachMember(
                member -> wait.await(
                        member.node, "the log", member.of(NodeOperations.PURGE_LOG, id), wait.clock.getAsLong()),
                (node, e) -> warnings.accept(correctAndRepeat(notPurged("the log of node " + node, e.getMessage()))));
    }

    private void purge() {
        synchronized (wait) {
            forEachMember(
                    member -> {
                        if (await(member, NodeOperations.PURGE, wait.clock.getAsLong()) == PurgeState.UNSUPPORTED) {
                            warnings.accept("the store of " + member.group()
                                    + " is not a RocksDbStore, so your program must purge it.");
                        }
                    },
                    (node, e) -> {
                        if (client.nodes().contains(node)) {
                            throw CommandFailed.of(e.code(), notPurged("node " + node, e.getMessage()));
                        }
                        warn(node, e);
                    });
        }
    }

    private void check(PurgeSteps member, long removalBy) {
        int node = member.node;
        PurgeState state = await(member, NodeOperations.PURGE_CHECK, removalBy);
        String keeps = "node " + node + " keeps an older checkpoint or snapshot of " + member.group()
                + ", which may hold deleted values. ";
        if (rewritten.contains(node)) {
            unfinished.put(
                    node,
                    correctAndRepeat(
                            notPurged("node " + node, "it has restarted or fetched the state again during the purge")));
            return;
        }
        if (state == PurgeState.OLD_SNAPSHOT) {
            warnings.accept(keeps + "Repeat the command when no backup runs and all members are ready.");
        } else if (state == PurgeState.KEPT_CHECKPOINT) {
            warnings.accept(keeps + "It belongs to another log, or a repair has set it aside: see " + PAGE);
        }
        if (member.status.getFirstIndex() <= index) {
            unfinished.put(
                    node,
                    "node " + node + " keeps older entries of " + member.group() + ", from index "
                            + member.status.getFirstIndex() + " on, for a member that is away or behind. They may hold"
                            + " deleted values. Repeat the command when all members are ready.");
        }
    }

    /** After a rewrite, older snapshots go only with further ones, so it does not wait for that. */
    private PurgeState await(PurgeSteps member, int operation, long removalBy) {
        Supplier<PurgeReport> step = member.of(operation, index);
        return wait.await(
                member.node,
                member.group(),
                () -> {
                    PurgeReport report = step.get();
                    if (report.state() == PurgeState.RUNNING) {
                        rewritten.add(member.node);
                    }
                    boolean inVain = report.state() == PurgeState.OLD_SNAPSHOT && rewritten.contains(member.node);
                    return inVain ? PurgeReport.of(PurgeState.DONE) : report;
                },
                removalBy);
    }

    /** Leaves out the members that were already reported. */
    private void forEachMember(Consumer<PurgeSteps> task, BiConsumer<Integer, CommandFailed> onFailure) {
        ClusterStatus.withoutHashes(client, client.allMembers(), wait.timeout)
                .answers()
                .forEach((node, answer) -> {
                    try {
                        if (failed.contains(node)) {
                            return;
                        }
                        if (answer.status() == null) {
                            throw CommandFailed.of(ErrorCode.NO_QUORUM.name(), answer.error());
                        }
                        task.accept(new PurgeSteps(client, node, answer.status(), wait.timeout));
                    } catch (CommandFailed e) {
                        onFailure.accept(node, e);
                    }
                });
    }

    private void warn(int node, CommandFailed why) {
        failed.add(node);
        warnings.accept(correctAndRepeat(notPurged("node " + node, why.getMessage())));
    }

    private static String correctAndRepeat(String failure) {
        return PlainText.line(failure) + ". Correct that, and repeat the command.";
    }

    private static String notPurged(String what, @Nullable String why) {
        return what + " was not purged, so it may keep deleted values: " + why;
    }
}
