package io.concordat.engine.internal.group;

import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.handover.EntryChain;
import io.concordat.engine.internal.handover.EpochFetch;
import io.concordat.engine.internal.handover.EpochLinks;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotFetch;
import io.concordat.engine.internal.snapshot.SnapshotServer;
import io.concordat.engine.internal.state.store.StoreSpace;
import io.concordat.error.StartRefused;
import io.concordat.pacing.internal.LargeStates;
import io.concordat.protocol.Message;
import io.concordat.text.internal.Logs;
import io.concordat.text.internal.Thrown;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Builds the base of the newest epoch by executing the epochs that a member with a large store has missed. No protocol
 * runs in them and the log is not written, so the member promises nothing, and a crash or a failure only loses work.
 * The old replica runs on until the first entries are proved. Confined to the group's loop.
 */
final class RollForward {
    private static final Logger LOG = Logs.of(RollForward.class);
    private static final long REMIND_NANOS = SnapshotServer.PINNED_NANOS / 3;

    /** After a start, the members that have the entries or confirm the rules of epoch 0 may be the last to connect. */
    static final long CONNECTING_NANOS = 3_000_000_000L;

    private final RollForwardRules rules;
    private final GroupLoops loops;
    private final HostSetup local;
    private final GroupStorage storage;
    private final EpochEntry entry;
    private final EpochLinks links;
    private final Owner owner;
    private final EpochFetch fetch;
    private final RollForwardState state;

    /** Where the present epoch begins. */
    private RollForwardStart from;

    /** Null while the entries of the present epoch are being fetched. */
    private @Nullable EntryChain proved;

    private final long begunAt;
    private long remindedAt;

    /** Another loop has the next step. Nothing else may use the store meanwhile, so the roll-forward must not end. */
    private boolean working;

    private volatile boolean over;

    interface Owner {
        /** Runs {@code task} on the loop, unless the group has stopped. Any thread. */
        void post(Runnable task);

        /** Asks for an early {@link #tick}, because changes may follow each other faster than ticks. */
        void wake();

        /** {@code base} is durable, and belongs to the last epoch of {@code history}. */
        void built(EpochHistory history, Manifest base);

        /** No machine runs for the roll-forward any more. */
        void failed(String reason);
    }

    record Parts(
            RollForwardRules rules,
            GroupLoops loops,
            RollForwardState state,
            HostSetup local,
            EpochEntry entry,
            EpochLinks links) {}

    RollForward(RollForwardStart from, Owner owner, Parts parts) {
        this.rules = parts.rules();
        this.loops = parts.loops();
        this.local = parts.local();
        this.storage = parts.rules().storage();
        this.entry = parts.entry();
        this.links = parts.links();
        this.from = from;
        this.owner = owner;
        this.fetch = new EpochFetch(parts.links(), storage.store, storage.log, owner::wake);
        this.state = parts.state();
        this.begunAt = parts.loops().now();
        this.remindedAt = begunAt - REMIND_NANOS;
    }

    /** Takes the next step towards {@code known}, which has its configuration. */
    void tick(EpochHistory known, SnapshotFetch.Context context) {
        remindSources();
        if (working) {
            return;
        }
        String obstacle = rules.obstacle(from, known);
        if (obstacle != null) {
            fail(obstacle);
        } else if (from.epoch() == known.epoch()) {
            finish(known);
        } else if (proved == null) {
            poll(known, context);
        } else {
            execute(known, proved);
        }
    }

    /** A request keeps the entries at its receiver for a while, and any member may become the source. */
    private void remindSources() {
        if (loops.now() - remindedAt >= REMIND_NANOS) {
            remindedAt = loops.now();
            links.connected()
                    .forEach(node -> links.send(
                            node, new EpochMessage.FetchEntries(from.position().index())));
        }
    }

    /** Whether it only waits for entries, and so does not use the store. */
    boolean isFetching() {
        return !working && proved == null;
    }

    void received(int sender, Message message) {
        fetch.received(sender, message);
    }

    private void poll(EpochHistory known, SnapshotFetch.Context context) {
        try {
            proved = fetch.poll(new EpochFetch.Wanted(
                    from.position(),
                    known.into(known.following(from.epoch())).handover(),
                    LargeStates.logDuringATransfer(from.storeBytes()),
                    local.limits().batchBytes(),
                    context));
        } catch (IOException e) {
            if (loops.now() - begunAt > CONNECTING_NANOS) {
                fail(String.valueOf(e.getMessage()));
            }
        }
        if (proved != null) {
            open(known, proved);
        }
    }

    private void open(EpochHistory known, EntryChain entries) {
        LOG.info(
                "group {}: executes the missed entries of epoch {}, after index {}",
                storage.name,
                from.epoch(),
                from.position().index());
        working = true;
        entry.retire(
                known.epoch(),
                last -> work(() -> {
                    state.open(from, last, known);
                    return () -> execute(known, entries);
                }));
    }

    /** A failed write would stop the node, so the execution waits while the store's volume is low. */
    private void execute(EpochHistory known, EntryChain entries) {
        if (!storage.storeSpace.isLow()) {
            work(() -> {
                Manifest base = state.step(entries);
                return base == null ? () -> execute(known, entries) : () -> reached(known, base);
            });
        }
    }

    private void reached(EpochHistory known, Manifest base) {
        from = new RollForwardStart(known.following(from.epoch()), base.id().position(), base.storeBytes(), base, null);
        proved = null;
        fetch.reset();
        owner.wake();
    }

    /** The base may be from before a restart, and the log is about to depend on it. */
    private void finish(EpochHistory known) {
        Manifest base = Objects.requireNonNull(from.snapshot());
        work(() -> base.id().position().equals(known.boundary(known.epoch()))
                        && LoadedSnapshot.keepOrCondemn(storage.store, base)
                ? () -> owner.built(known, base)
                : () -> fail("its base is damaged"));
    }

    /** Runs {@code task} on the applying loop, and then its result on the group's loop. */
    private void work(Callable<Runnable> task) {
        working = true;
        loops.of("apply").execute(() -> {
            Runnable then = over ? () -> {} : attempt(task);
            owner.post(() -> {
                working = false;
                if (!over) {
                    then.run();
                }
            });
        });
    }

    /** A transfer gets past whatever the machine throws, so that must not stop the node. */
    private Runnable attempt(Callable<Runnable> task) {
        try {
            return task.call();
        } catch (IOException | StartRefused e) {
            return () -> fail(String.valueOf(e.getMessage()));
        } catch (Throwable e) {
            Throwable printable = Thrown.printable(e);
            return () -> {
                // Its message may hold data that not every reader of a status may see.
                LOG.warn("group {}: the missed epoch {} cannot be executed", storage.name, from.epoch(), printable);
                fail("the execution has failed with " + e.getClass().getSimpleName());
            };
        }
    }

    private void fail(String reason) {
        owner.failed("in epoch " + from.epoch() + ", " + reason);
    }

    /** For operators. */
    String progress(EpochHistory known) {
        if (from.epoch() == known.epoch()) {
            return "it has executed the missed epochs";
        }
        String entries = "the missed entries of epoch " + from.epoch();
        if (proved == null) {
            return "it fetches " + entries;
        }
        return storage.storeSpace.isLow() ? entries + " wait, because " + StoreSpace.LOW : "it executes " + entries;
    }

    /** Also interrupts a call of the machine. Any thread. */
    void cancel() {
        over = true;
        state.cancel();
    }

    void abandon() {
        cancel();
        fetch.reset();
    }
}
