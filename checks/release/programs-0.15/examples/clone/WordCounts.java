package example;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.TypedGroup;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.node.RocksDbStore;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.nio.file.Files;
import java.nio.file.Path;

/** Counts words in a {@link RocksDbStore} that it opens by hand. Most programs use {@link Concordat#onDisk}. */
public final class WordCounts extends RecordMachine<WordCounts.Request> {
    public sealed interface Request {}

    /** Counts one occurrence, and replies with the new count. */
    public record Word(String text) implements Request, Command.Returning<Long> {}

    public record CountOf(String text) implements Request, Query.Returning<Long> {}

    public static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    private final RocksDbStore store;

    public WordCounts(RocksDbStore store) {
        super(CODEC);
        this.store = store;
    }

    @Override
    public DurableStore durableStore() {
        return store;
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        on.command(Word.class, (word, context) -> {
            long count = count(word.text()) + 1;
            store.state().put(Bytes.utf8(word.text()), Bytes.utf8(Long.toString(count)));
            return count;
        });
        on.query(CountOf.class, (query, context) -> count(query.text()));
    }

    private long count(String word) {
        Bytes stored = store.state().get(Bytes.utf8(word));
        return stored == null ? 0 : Long.parseLong(stored.toUtf8());
    }

    /** Counts a word once at each of three starts. {@code args[0]}, if given, is the directory. */
    public static void main(String[] args) throws Exception {
        Path home = args.length > 0 ? Path.of(args[0]) : Files.createTempDirectory("words");
        for (int start = 1; start <= 3; start++) {
            try (RocksDbStore store = new RocksDbStore(home.resolve("store"));
                    Node node = Concordat.node(home.resolve("node"))
                            .raft("a=127.0.0.1:7400")
                            .host("words", () -> new WordCounts(store))
                            .start()) {
                Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // for SIGTERM
                TypedGroup<Request, Object> words = node.group("words", CODEC);
                System.out.println(
                        "start " + start + ": " + words.call(new Word("hello")).get());
                // An open view keeps replaced data on the disk.
                try (View view = store.freezeLastBatch()) {
                    System.out.println("different words: " + view.count(KeyRange.all()));
                }
            }
        }
    }
}
