package io.concordat.engine.internal.execution;

import io.concordat.api.DurableStore;
import io.concordat.api.DurableStore.Summary;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.api.View;
import io.concordat.engine.internal.state.store.StoreState;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The durable store of an open machine. Every method throws {@link MachineFailure}. */
final class MachineStore {
    private final DurableStore store;
    private final MachineCalls calls;
    private final StoreKeeper keeper;
    private final @Nullable StoreState keyed;
    private Summary last;

    private MachineStore(DurableStore store, MachineSource source) {
        this.store = store;
        this.calls = source.calls();
        this.keeper = source.keeper();
        this.keyed = calls.reading("KeyedStore.state", () -> Optional.ofNullable(StoreState.of(store)))
                .orElse(null);
        this.last = commit();
        if (keyed != null) {
            keyed.checkWritesWith(() -> calls.checkWrite("the durable store was written"));
            keyed.reportMisuseTo(calls::refuseOrWarn);
            calls.watch(keyed);
        }
    }

    /** Brings the store of a machine that is not open yet to {@code state}. Null if it has none. */
    static @Nullable MachineStore open(MachineSource source, StateMachine machine, long index, View state) {
        source.calls().watch(null);
        Summary recorded = StoreRecord.read(state);
        DurableStore store = source.calls()
                .reading(
                        "durableStore",
                        () -> Optional.ofNullable(source.keeper().claim(machine::durableStore)))
                .orElse(null);
        source.calls().reading("durableStore", () -> {
            if (store != null) {
                source.keeper().open(store, index, recorded);
            } else if (recorded != null) {
                throw new IllegalArgumentException(
                        "the group keeps data in a durable store, but this state machine has no store");
            }
            return true;
        });
        return store == null ? null : new MachineStore(store, source);
    }

    /** Null unless it is a {@link io.concordat.api.KeyedStore}. */
    @Nullable
    StoreState keyed() {
        return keyed;
    }

    /** Members open a machine at different indexes, so a write there would make them differ. */
    void opened(StateMachine machine) {
        calls.reading("open", () -> {
            if (machine.freeze() != null) {
                throw new IllegalArgumentException("a machine has either durableStore() or freeze(), not both");
            }
            requireUnchanged();
            return true;
        });
    }

    /** A batch was executed. */
    void record(KeyedState state) {
        last = commit();
        StoreRecord.write(state, last);
    }

    void save(long index) {
        calls.reading("DurableStore.save", () -> {
            requireUnchanged();
            keeper.save(index, last);
            return true;
        });
    }

    /** The commit comes first, or the store would keep the earlier state for readers while it writes its buffer. */
    private Summary commit() {
        return calls.reading("DurableStore.summary", () -> {
            if (keyed != null) {
                keyed.commit();
            }
            Summary state = store.summary();
            keeper.reached(state);
            return state;
        });
    }

    private void requireUnchanged() throws IOException {
        if (!Objects.equals(store.summary(), last)) {
            throw new IllegalArgumentException("the durable store was written outside a command."
                    + " Only apply, expire, sessionEnded and restored may do that");
        }
    }
}
