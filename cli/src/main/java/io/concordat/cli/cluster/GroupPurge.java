package io.concordat.cli.cluster;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.PurgeState;
import io.concordat.change.internal.Release;
import io.concordat.cli.ClientOptions;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.internal.PlainText;
import io.concordat.cli.internal.ProgressLine;
import io.concordat.client.Administration;
import io.concordat.client.ClusterClient;
import io.concordat.error.ErrorCode;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets every member of a group rewrite its store without the deleted values.
 *
 * <p>A start returns a store to a checkpoint, so a purge is durable only when all older checkpoints are gone. A member
 * forgets its purge whenever it opens the store. So the last step is to ask again: a member that has nothing to do has
 * written its snapshots from the purged store, whatever has happened before.
 */
final class GroupPurge {
    private static final long POLL_NANOS = 100_000_000;

    /** A member may restart for ever. */
    private static final int MOST_ROUNDS = 3;

    /** How long a busy member, or one that has just served a backup, keeps a replaced snapshot. */
    private static final Duration REMOVAL = Duration.ofMinutes(1);

    /** A member closes the connection on a request that its release lacks. */
    private static final Pattern WITHOUT_PURGE = Pattern.compile("0\\.(\\d|10|11)(\\..*)?");

    private static final Pattern WITHOUT_CHECK = Pattern.compile("0\\.12(\\..*)?");

    private final ClusterClient client;
    private final long index;
    private final Duration timeout;
    private final Object rewriting;
    private final Consumer<String> warnings;
    private final Set<Integer> failed = new TreeSet<>();

    /** The members that have rewritten their stores since the last snapshots. */
    private final Set<Integer> rewritten = new TreeSet<>();

    /**
     * Purges what was deleted up to {@code index}. All groups share the lock {@code rewriting}: only one store is
     * rewritten at a time, so that a quorum keeps its speed and a volume needs room for one copy.
     */
    GroupPurge(ClusterClient client, long index, Duration timeout, Object rewriting, Consumer<String> warnings) {
        this.client = client;
        this.index = index;
        this.timeout = timeout;
        this.rewriting = rewriting;
        this.warnings = warnings;
    }

    /** Every voter must purge; read replicas may fail. Returns the last result of {@code replaceSnapshots}. */
    <T> T run(Supplier<T> replaceSnapshots) {
        purge();
        T saved;
        int rounds = 0;
        do {
            saved = replaceSnapshots.get();
            rewritten.clear();
            check();
        } while (!rewritten.isEmpty() && ++rounds < MOST_ROUNDS);
        rewritten.forEach(node -> warn(node, "it has restarted or fetched the state again during the purge"));
        return saved;
    }

    private void purge() {
        synchronized (rewriting) {
            var answers = ClusterStatus.withoutHashes(client, client.allMembers(), timeout)
                    .answers();
            answers.forEach((node, answer) -> requireRelease(node, answer.status()));
            answers.forEach((node, answer) -> {
                try {
                    StatusReply status = require(answer.status(), answer.error());
                    if (await(node, status, NodeOperations.PURGE) == PurgeState.UNSUPPORTED) {
                        warnings.accept(store(status) + " is not a RocksDbStore, so your program must purge it.");
                    }
                } catch (CommandFailed e) {
                    if (client.nodes().contains(node)) {
                        throw CommandFailed.of(e.code(), notPurged(node, e.getMessage()));
                    }
                    warn(node, e.getMessage());
                }
            });
        }
    }

    private void check() {
        long deadline = System.nanoTime() + REMOVAL.plus(timeout).toNanos();
        ClusterStatus.withoutHashes(client, client.allMembers(), timeout)
                .answers()
                .forEach((node, answer) -> {
                    try {
                        if (!failed.contains(node)) {
                            check(node, require(answer.status(), answer.error()), deadline);
                        }
                    } catch (CommandFailed e) {
                        warn(node, e.getMessage());
                    }
                });
    }

    private void check(int node, StatusReply status, long deadline) {
        int operation = runs(WITHOUT_CHECK, status) ? NodeOperations.PURGE : NodeOperations.PURGE_CHECK;
        PurgeState state = await(node, status, operation);
        while (state == PurgeState.OLD_SNAPSHOT && !rewritten.contains(node) && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_NANOS);
            state = await(node, status, operation);
        }
        if (rewritten.contains(node)) {
            return;
        }
        String keeps =
                "node " + node + " keeps an older checkpoint of " + store(status) + ", which may hold deleted values. ";
        if (state == PurgeState.OLD_SNAPSHOT) {
            warnings.accept(keeps + "Repeat the command when no backup runs and all members are ready.");
        } else if (state == PurgeState.KEPT_CHECKPOINT) {
            warnings.accept(keeps + "It lies beyond the member's log, or a repair has set it aside:"
                    + " see docs/operate/disks.md#erase-a-deleted-value");
        }
    }

    private void warn(int node, @Nullable String why) {
        failed.add(node);
        warnings.accept(PlainText.line(notPurged(node, why)) + ". Correct that, and repeat the command.");
    }

    private static String notPurged(int node, @Nullable String why) {
        return "node " + node + " was not purged, so it may keep deleted values: " + why;
    }

    private static String store(StatusReply status) {
        return "the store of group " + PlainText.line(status.getGroup());
    }

    private static StatusReply require(@Nullable StatusReply status, String error) {
        if (status == null) {
            throw CommandFailed.of(ErrorCode.NO_QUORUM.name(), error);
        }
        return status;
    }

    private static boolean runs(Pattern release, StatusReply status) {
        return release.matcher(Release.of(status.getRelease(), status.getChanges()))
                .matches();
    }

    private static void requireRelease(int node, @Nullable StatusReply status) {
        if (status != null && runs(WITHOUT_PURGE, status)) {
            throw CommandFailed.usage(
                    "node " + node + " runs a release that has no --purge; nothing was purged",
                    "release 0.12 or later on all members");
        }
    }

    /** The timeout limits each answer and the wait for a member that is behind, but not the purge. */
    private PurgeState await(int node, StatusReply status, int operation) {
        Bytes question = new ByteWriter(12).u32(client.group()).u64(index).toBytes();
        Administration nodes = Administration.through(client);
        synchronized (rewriting) {
            try (ProgressLine progress = new ProgressLine()) {
                long lastWork = System.nanoTime();
                while (true) {
                    PurgeState state = PurgeState.decode(
                                    ClientOptions.await(nodes.operation(node, operation, question, timeout), timeout))
                            .orElseThrow(() -> CommandFailed.of(ErrorCode.MALFORMED.name(), "its answer is unknown"));
                    if (state == PurgeState.RUNNING) {
                        progress.show("node " + node + " purges " + store(status));
                        rewritten.add(node);
                        lastWork = System.nanoTime();
                    } else if (state != PurgeState.BEHIND) {
                        return state;
                    } else if (System.nanoTime() - lastWork >= timeout.toNanos()) {
                        throw CommandFailed.of(ErrorCode.NOT_READY.name(), "it has not caught up with the others");
                    }
                    LockSupport.parkNanos(POLL_NANOS);
                }
            }
        }
    }
}
