package io.concordat.cli.inspect;

import io.concordat.api.Codec;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedStateMachine;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.RepliesByRequest;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.StatePlace;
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
        Schema schema = new Schema(Schema.Host.READING, machine::version);
        Runnable open = () -> OpenCall.fill(schema, () -> machine.open(new CodecProbe(maps)));
        try {
            if (keyed != null) {
                keyed.opening(stored -> new CodecProbe(maps), open);
            } else if (store == null) {
                open.run();
            }
        } finally {
            addKeysOf(schema);
        }
    }

    /** A set of timers has its deadlines under 'k', and its failures under 'f'. */
    private void addKeysOf(Schema schema) {
        for (Schema.Part part : schema.parts()) {
            Codec<?> keys = part.keys();
            if (part.kind().equals("timers") && keys != null) {
                codecsOf(part.entries().scoped(Bytes.utf8("k")), false).keys().addNewer(keys);
                codecsOf(part.entries().scoped(Bytes.utf8("f")), false).keys().addNewer(keys);
            }
        }
        for (Schema.IndexKeys index : schema.indexKeys()) {
            MapCodecs entries = codecsOf(index.entries(), !index.unique());
            entries.keys().addNewer(index.keys());
            entries.values().addNewer(index.rows());
        }
    }

    private MapCodecs codecsOf(KeyedState entries, boolean keyEndsWithValue) {
        Bytes prefix = StatePlace.of(entries).prefix();
        MapCodecs known = maps.get(prefix);
        MapCodecs codecs = known == null
                ? new MapCodecs("", prefix, new VersionedCodec(), new VersionedCodec(), keyEndsWithValue)
                : new MapCodecs("", prefix, known.keys(), known.values(), keyEndsWithValue);
        maps.put(prefix, codecs);
        return codecs;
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

    /** Null unless the key belongs to a map, an index or timers that the machine makes in {@code open}. */
    @Nullable
    MapCodecs mapOf(Bytes key) {
        Map.Entry<Bytes, MapCodecs> before = maps.floorEntry(key);
        return before != null && before.getValue().holds(key) ? before.getValue() : null;
    }
}
