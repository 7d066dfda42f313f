package io.concordat.engine.internal.execution.readers;

import io.concordat.api.Command;
import io.concordat.api.internal.ReadAhead;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.MachineReader;
import io.concordat.engine.internal.execution.ReaderView;
import io.concordat.engine.internal.execution.RehearsedCommand;
import io.concordat.engine.internal.state.store.StoreState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * While the disk is slow, has readers run the next commands side by side, so that the executing instance finds their
 * entries in the store's cache. They all see the state before those commands, so a guess can be wrong, which costs only
 * a read. Confined to the applying loop.
 */
public final class Rehearsals {
    private static final int THREADS = 16;
    /** Further batches wait, so that the cache still holds what was loaded when its command runs. */
    private static final int COMMANDS_AHEAD = 512;

    private static final long JOB_NANOS = 5_000_000_000L;

    private final ReaderPool pool;
    private final GroupReaders readers;
    private final LoadsAhead loads;
    private final List<Rehearsing> jobs = new ArrayList<>();
    private long rehearsedThrough;

    /** The commands that are rehearsed on one view. Each job takes the {@code next} one. */
    private record Round(
            List<Command> commands, AtomicInteger next, Map<Bytes, Optional<Bytes>> entries, ReadAhead ahead) {}

    public Rehearsals(ReaderPool pool, GroupReaders readers) {
        this.pool = pool;
        this.readers = readers;
        this.loads = new LoadsAhead(pool, readers);
    }

    /** The first of the {@code committed} entries is executed next. Call {@link #executed} afterwards. */
    public void before(List<LogEntry> committed, GroupMachine machine) {
        StoreState store = machine.keyedStore();
        if (store == null) {
            return;
        }
        if (committed.get(0).index() > Math.max(rehearsedThrough, machine.appliedIndex())) {
            jobs.forEach(Rehearsing::withdraw);
            jobs.clear();
            if (store.slowReads().prevail()) {
                beginRound(committed, machine.freezeForReaders(true));
            }
        }
        store.slowReads().inCommands(true);
    }

    public void executed(GroupMachine machine) {
        StoreState store = machine.keyedStore();
        if (store != null) {
            store.slowReads().inCommands(false);
        }
    }

    private void beginRound(List<LogEntry> committed, ReaderView frozen) {
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < committed.size() && commands.size() < COMMANDS_AHEAD; i++) {
            commands.addAll(RehearsedCommand.allOf(committed.get(i).batch(), frozen, readers.source));
            rehearsedThrough = committed.get(i).index();
        }
        // No reader can be ahead of the first command.
        if (commands.size() > 1) {
            Round round = new Round(
                    commands,
                    new AtomicInteger(1),
                    new ConcurrentHashMap<>(8 * Math.min(commands.size(), COMMANDS_AHEAD)),
                    loads.on(frozen, commands.size()));
            while (jobs.size() < Math.min(THREADS, commands.size() - 1) && frozen.retain()) {
                jobs.add(new Rehearsing(readers, frozen, round));
            }
            pool.submit(jobs);
        }
        frozen.release();
    }

    private static final class Rehearsing extends ReaderJob {
        /** Null after the end, so that an idle group keeps no batch. */
        private volatile @Nullable Round round;

        Rehearsing(GroupReaders readers, ReaderView frozen, Round round) {
            super(readers, "rehearsing", frozen, readers.clock.monotonicNanos() + JOB_NANOS);
            this.round = round;
        }

        @Override
        void work() {
            for (Round own = round; own != null; own = round) {
                int next = own.next.getAndIncrement();
                if (next >= own.commands.size()) {
                    return;
                }
                MachineReader reader = openReader();
                try {
                    reader.rehearse(new RehearsalView(view, own.entries), own.ahead, own.commands.get(next));
                } catch (MachineFailure e) {
                    // If the command fails on its own state too, the executing instance reports that.
                    discardReader();
                }
            }
        }

        /** A command that has begun may finish, so that its reader can be used again. */
        void withdraw() {
            round = null;
            if (!hasBegun()) {
                end(End.CANCELLED);
            }
        }

        @Override
        void ended(End how) {
            round = null;
        }
    }
}
