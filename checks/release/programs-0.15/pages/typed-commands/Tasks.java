import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMap;
import io.concordat.records.Descending;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordKeyCodec;
import io.concordat.records.RecordMachine;
import io.concordat.records.Since;
import java.util.Map;
import java.util.Optional;

public class Tasks extends RecordMachine<Tasks.Request> {
    public sealed interface Request {}

    public record Add(String task, int priority) implements Request, Command.Returning<Result> {}

    public record Next() implements Request, Query.Returning<Optional<String>> {}

    @Since("2") // explained below
    public record Clear(int priority) implements Request, Command.Returning<Void> {}

    public sealed interface Result {}

    public record Added() implements Result {}

    public record Declined(String reason) implements Result {}

    record Place(@Descending int priority, long index, String task) {}

    public static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);
    static final RecordKeyCodec<Place> PLACES = RecordKeyCodec.of(Place.class);

    SortedStateMap<Place, String> waiting;

    public Tasks() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        waiting = StateMap.sorted(state, "waiting", PLACES, Codec.UTF8);
        on.command(Add.class, (add, context) -> {
            if (add.task() == null) {
                return new Declined("the task is missing");
            }
            waiting.put(new Place(add.priority(), context.index(), add.task()), add.task());
            return new Added();
        });
        on.query(Next.class, (next, context) ->
                Optional.ofNullable(waiting.first(KeyRange.all())).map(Map.Entry::getValue));
    }
}
