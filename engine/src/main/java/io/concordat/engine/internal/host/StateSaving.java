package io.concordat.engine.internal.host;

import io.concordat.change.internal.ReplaySettings;
import io.concordat.engine.internal.context.NodeParts;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.Logs;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The step of an orderly stop that saves the states, so that the next start can continue from them. It waits for no
 * other member, and all groups share one deadline. Thread-safe.
 */
public final class StateSaving {
    private static final Logger LOG = Logs.of(StateSaving.class);
    /** If many groups began together, none might finish in time. */
    private static final int AT_A_TIME = 4;
    /** A stop that saves no state still writes the confirmed fingerprints, unless the disk hangs. */
    private static final long FINGERPRINTS_NANOS = 5_000_000_000L;

    private final Queue<Replica> waiting;
    private final AtomicInteger unfinished;
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    private StateSaving(List<Replica> replicas) {
        this.waiting = new ConcurrentLinkedQueue<>(replicas);
        this.unfinished = new AtomicInteger(replicas.size() + 1);
    }

    /** How long the step may take if it begins now. Saving reads a whole state, however little of it has changed. */
    public static long allowedNanos(HostedGroups groups) {
        return ReplaySettings.saveNanos(
                groups.node().setup().settings(),
                byUrgency(replicas(groups)).stream()
                        .mapToLong(each -> each.applier.debt.largeBytes())
                        .sum());
    }

    private static List<Replica> replicas(HostedGroups groups) {
        return groups.all().stream()
                .flatMap(group -> Stream.ofNullable(group.current.get()))
                .toList();
    }

    /** Never blocks. {@code then} runs once, on any thread. */
    public static void run(HostedGroups groups, Runnable then) {
        NodeParts node = groups.node();
        long nanos = allowedNanos(groups);
        List<Replica> replicas = replicas(groups);
        replicas.forEach(each -> each.applier.replay.recordConfirmed());
        StateSaving saving = new StateSaving(nanos == 0 ? List.of() : byUrgency(replicas));
        Loop.Timer deadline = node.readLoop().schedule(nanos == 0 ? FINGERPRINTS_NANOS : nanos, saving::giveUp);
        CompletableFuture<Void> unused = saving.over.thenRun(() -> {
            deadline.cancel();
            then.run();
        });
        node.confirmed().flush(saving::finished);
        for (int i = 0; i < AT_A_TIME; i++) {
            saving.next();
        }
    }

    /**
     * First the machines that have thrown, because their code is about to change; then the program's other groups,
     * which are those with a feed. Built-in services change only with a new version, so they are saved only to
     * avoid a long replay.
     */
    private static List<Replica> byUrgency(List<Replica> replicas) {
        return Stream.of(
                        replicas.stream().filter(each -> each.applier.machineHasFailed()),
                        replicas.stream().filter(each -> each.context.group().changes() != null),
                        replicas.stream().filter(Replica::owesLongReplay))
                .flatMap(some -> some)
                .distinct()
                .filter(each -> each.applier.replay.trustsState() && !each.applier.blocking.executionBlocked())
                .toList();
    }

    private void next() {
        Replica replica = waiting.poll();
        if (replica != null) {
            replica.saveState(() -> {
                finished();
                next();
            });
        }
    }

    private void finished() {
        if (unfinished.decrementAndGet() == 0) {
            over.complete(null);
        }
    }

    private void giveUp() {
        waiting.clear();
        if (over.complete(null)) {
            LOG.info(
                    "Not all states were saved within {}. No data is lost, but the next start executes more of the log,"
                            + " and with changed code it may need the help of other members.",
                    ReplaySettings.SAVE_TIMEOUT);
        }
    }
}
