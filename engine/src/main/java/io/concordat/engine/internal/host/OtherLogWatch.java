package io.concordat.engine.internal.host;

import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.snapshot.StoreTraces;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Turns newly found {@linkplain StoreTraces traces of another log} into a state loss. All groups share the data
 * directory, so all of them lose their state, even those without a store. Thread-safe.
 */
final class OtherLogWatch {
    private static final String REASON = "another data directory has used a durable store of this member, so this one"
            + " may be an older copy. See docs/use/durable-state.md#a-missing-or-older-log";

    private final Collection<GroupHost> groups;
    private final LogWriter writer;
    private final Executor blocking;

    /** {@code groups} is a live view. */
    OtherLogWatch(Collection<GroupHost> groups, LogWriter writer, Executor blocking) {
        this.groups = groups;
        this.writer = writer;
        this.blocking = blocking;
    }

    /** Call it when the groups have opened their stores, and before they start. */
    void start() {
        if (groups.stream().anyMatch(group -> traces(group).found())) {
            groups.forEach(group -> group.health.unconfirmed = group.storage.log.hasLostState());
        }
        groups.forEach(this::watch);
        check();
    }

    /** A group may open its store at any time, as when it is created or moves to the disk. */
    void watch(GroupHost group) {
        traces(group).onNewFinding(this::check);
    }

    private void check() {
        List<GroupHost> all = List.copyOf(groups);
        List<StoreTraces> findings = all.stream()
                .map(OtherLogWatch::traces)
                .filter(StoreTraces::takeNewFinding)
                .toList();
        if (findings.isEmpty()) {
            return;
        }
        CompletableFuture<?> unused = CompletableFuture.allOf(
                        all.stream().map(group -> group.distrustLog(REASON)).toArray(CompletableFuture[]::new))
                .thenRun(() -> writer.afterWatermarks(
                        all.stream().map(group -> group.storage.log).toList(),
                        () -> blocking.execute(() -> findings.forEach(StoreTraces::lossStored))));
    }

    private static StoreTraces traces(GroupHost group) {
        return group.storage.store.checkpoints().traces();
    }
}
