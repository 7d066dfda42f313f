import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.ConcurrentReads;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;

@ConcurrentReads
public class Notes extends RecordMachine<Notes.Request> {
    public sealed interface Request {}
    public record Put(String key, String text) implements Request, Command.Returning<Void> {}
    public record Count(String word) implements Request, Query.Returning<Long> {}

    public Notes() {
        super(RecordCodec.calls(Request.class));
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var notes = new StateMap<>(state, "notes", Codec.UTF8);
        on.voidCommand(Put.class, (put, context) -> notes.put(put.key(), put.text()));
        // Commands continue during this scan.
        on.query(Count.class, (count, context) -> notes.entries(KeyRange.all()).stream()
                .filter(note -> note.getValue().contains(count.word())).count());
    }
}
