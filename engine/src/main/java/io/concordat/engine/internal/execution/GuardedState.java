package io.concordat.engine.internal.execution;

import io.concordat.api.Codec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.api.View;
import io.concordat.api.internal.KeyFunctionCall;
import io.concordat.api.internal.Mistake;
import io.concordat.api.internal.OldRevisionCall;
import io.concordat.api.internal.PlacedState;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.StatePlace;
import io.concordat.api.internal.WatchedState;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.engine.internal.execution.usage.MapNames;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.machine.internal.MachineWrapper;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The keyed state as a state machine gets it.
 *
 * @param takesWrite asked before each write: false to skip it. It throws to refuse the write
 */
record GuardedState(
        KeyedState state,
        BooleanSupplier takesWrite,
        MachineCalls calls,
        StateMachine owner,
        MapNames maps,
        Schema schema)
        implements KeyedState, PlacedState, WatchedState {
    @Override
    public void mapOpened(String name, Codec<?> keys, Codec<?> values) {}

    @Override
    public @Nullable String machineVersion() {
        // The helper thread of an old log's command does not know that log's revision.
        return calls.revision() < Revisions.VERSIONED_PARTS && OldRevisionCall.current() == null
                ? null
                : MachineWrapper.innermost(owner).version();
    }

    @Override
    public void named(String kind, String name) {
        StatePlace place = place();
        // A map has the same keys in the store as in the machine's part of the heap.
        int shared = place.root() instanceof MerkleState ? MachineOpener.SCOPE.length() : 0;
        maps.add(place.prefix().slice(shared, place.prefix().length() - shared), kind, name);
    }

    @Override
    public void misused(Mistake mistake) {
        calls.refuseOrWarn(mistake);
    }

    @Override
    public KeyedState ownedBy(StateMachine service) {
        return new GuardedState(state, takesWrite, calls, service, maps, schema);
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        Bytes value = read().get(key);
        if (value != null) {
            maps.read();
        }
        return value;
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        read().scan(prefix, from, watched(visitor));
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        read().scan(range, watched(visitor));
    }

    private KeyedState read() {
        if (maps.isOpening()) {
            schema.creations().read();
        }
        return used();
    }

    private KeyedState used() {
        KeyFunctionCall.checkStateAccess();
        calls.usesState();
        return state;
    }

    private Visitor watched(Visitor visitor) {
        if (!maps.isOpening()) {
            return visitor;
        }
        return (key, value) -> {
            maps.read();
            return visitor.visit(key, value);
        };
    }

    @Override
    public long count(KeyRange range) {
        return read().count(range);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        used();
        if (takesWrite.getAsBoolean()) {
            // The state packs a small entry into an array of its own.
            boolean small = MerkleState.packs(key, value);
            state.put(small ? key : calls.kept(key), small ? value : calls.kept(value));
        }
    }

    @Override
    public boolean remove(Bytes key) {
        used();
        if (!takesWrite.getAsBoolean()) {
            return false;
        }
        return state.remove(key);
    }

    @Override
    public View freeze() {
        maps.read();
        View frozen = read().freeze();
        StatePlace place = place();
        return place.root() instanceof MerkleState heap ? heap.observer().observed(frozen, place.prefix()) : frozen;
    }

    @Override
    public KeyedState scoped(Bytes prefix) {
        return new GuardedState(state.scoped(prefix), takesWrite, calls, owner, maps, schema);
    }

    @Override
    public StatePlace place() {
        return StatePlace.of(state);
    }
}
