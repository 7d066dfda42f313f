package tenants;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;

/** The metadata of one tenant: values by path, and a revision that counts the writes. */
public final class Metadata extends RecordMachine<Metadata.Request> {
    /** Each tenant is a group of this type. */
    public static final String TYPE = "tenant";

    public static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    public sealed interface Request {}

    /** Replies with the new revision. */
    public record Put(String path, String value) implements Request, Command.Returning<Long> {}

    public record Get(String path) implements Request, Query.Returning<Entry> {}

    /** {@code value} is empty for an unknown path. */
    public record Entry(String value, long revision) {}

    public Metadata() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var values = new StateMap<>(state, "values", Codec.UTF8);
        var counts = new StateMap<>(state, "counts", RecordCodec.of(Long.class));
        on.command(Put.class, (put, context) -> {
            long revision = counts.getOrDefault("writes", 0L) + 1;
            values.put(put.path(), put.value());
            counts.put("writes", revision);
            return revision;
        });
        on.query(Get.class, (get, context) -> {
            String value = values.getOrDefault(get.path(), "");
            return new Entry(value, counts.getOrDefault("writes", 0L));
        });
    }
}
