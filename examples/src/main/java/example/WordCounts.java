package example;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyRange;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.node.RocksDbStore;
import io.concordat.records.RecordCodec;
import java.nio.file.Files;
import java.nio.file.Path;

/** Counts words in a {@link RocksDbStore}, so there can be more of them than fit into the heap. */
public final class WordCounts extends TypedStateMachine<WordCounts.Word, Long> {
    /** As a command it is counted. As a query it asks for its count. */
    public record Word(String text) {}

    public static final Codec.Pair<Word, Long> CODEC = RecordCodec.pair(Word.class, Long.class);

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
    protected Long execute(Word word, Command context) {
        long count = count(word) + 1;
        store.state().put(Bytes.utf8(word.text()), Bytes.utf8(Long.toString(count)));
        return count;
    }

    @Override
    protected Long answer(Word word, Query context) {
        return count(word);
    }

    private long count(Word word) {
        Bytes stored = store.state().get(Bytes.utf8(word.text()));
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
                TypedGroup<Word, Long> words = node.group("words", CODEC);
                System.out.println("start " + start + ": "
                        + words.submit(new Word("hello")).get());
                // An open view keeps replaced data on the disk.
                try (View view = store.freezeLastBatch()) {
                    System.out.println("different words: " + view.count(KeyRange.all()));
                }
            }
        }
    }
}
