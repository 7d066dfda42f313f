package tenants;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;

/** The metadata of one tenant: values by path, and a revision that counts the writes. */
public final class Metadata extends TypedStateMachine<Metadata.Request, Metadata.Entry> {
    /** Each tenant is a group of this type. */
    public static final String TYPE = "tenant";

    public static final Codec.Pair<Request, Entry> CODEC = RecordCodec.pair(Request.class, Entry.class);

    public sealed interface Request {}

    public record Put(String path, String value) implements Request {}

    public record Get(String path) implements Request {}

    /** {@code value} is empty for an unknown path, and in the reply to a write. */
    public record Entry(String value, long revision) {}

    private StateMap<String> values;
    private StateMap<Long> counts;

    public Metadata() {
        super(CODEC);
    }

    @Override
    public void open(KeyedState state) {
        values = new StateMap<>(state, "values", Codec.UTF8);
        counts = new StateMap<>(state, "counts", RecordCodec.of(Long.class));
    }

    @Override
    protected Entry execute(Request request, Command context) {
        Put put = (Put) request; // any other command fails, and changes nothing
        values.put(put.path(), put.value());
        counts.put("writes", revision() + 1);
        return new Entry("", revision());
    }

    @Override
    protected Entry answer(Request request, Query context) {
        return new Entry(values.getOrDefault(((Get) request).path(), ""), revision());
    }

    private long revision() {
        return counts.getOrDefault("writes", 0L);
    }
}
