package io.concordat.cli.inspect;

import io.concordat.api.Codec;
import io.concordat.api.DurableStore;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedStateMachine;
import io.concordat.api.internal.RepliesByRequest;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.store.StoreState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The codecs of a user's machine, found without executing a command. Until a version is added, it decodes nothing. */
final class MachineCodecs {
    final VersionedCodec commands = new VersionedCodec();
    private final List<Codec.Pair<?, ?>> oldestFirst = new ArrayList<>();
    private final NavigableMap<Bytes, MapCodecs> maps = new TreeMap<>();

    /** Throws what the machine throws, and keeps the codecs that it has revealed until then. */
    void addNewer(StateMachine machine) {
        if (machine instanceof TypedStateMachine<?, ?> typed) {
            Codec.Pair<?, ?> pair = TypedStateMachine.codecsOf(typed);
            commands.addNewer(pair.requests());
            oldestFirst.add(pair);
        }
        // Only a keyed store can be kept from writes, so a machine with another store is not opened.
        DurableStore store = machine.durableStore();
        StoreState keyed = StoreState.of(store);
        if (keyed != null) {
            keyed.opening(stored -> new CodecProbe(maps), () -> machine.open(new CodecProbe(maps)));
        } else if (store == null) {
            machine.open(new CodecProbe(maps));
        }
    }

    VersionedCodec repliesTo(Bytes command) {
        VersionedCodec replies = new VersionedCodec();
        for (Codec.Pair<?, ?> pair : oldestFirst) {
            try {
                replies.addNewer(RepliesByRequest.ofEncoded(pair, command));
            } catch (Exception | StackOverflowError | LinkageError | AssertionError unreadable) {
                // The command may belong to another version.
            }
        }
        return replies;
    }

    /** Null unless the key belongs to a map that the machine makes in {@code open}. */
    @Nullable
    MapCodecs mapOf(Bytes key) {
        Map.Entry<Bytes, MapCodecs> before = maps.floorEntry(key);
        return before != null && before.getValue().holds(key) ? before.getValue() : null;
    }
}
