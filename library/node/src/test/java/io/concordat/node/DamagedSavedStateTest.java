package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of one has no peer to recover from, so each error must name a cure that keeps its results. */
@Tag("slow")
class DamagedSavedStateTest {
    private static final Bytes TEXT = Bytes.utf8("text");

    @TempDir
    private Path home;

    @TempDir
    private Path storeHome;

    private String append(Supplier<StateMachine> code) throws Exception {
        try (Node node = Concordat.node(home)
                .raft("one=127.0.0.1:1")
                .set("client.timeout", "60s")
                .host("text", code)
                .start()) {
            return node.group("text").submit(TEXT).join().orThrow().toUtf8();
        }
    }

    private String append(String letter) throws Exception {
        return append(() -> new OwnText(letter));
    }

    private String appendInStore(String letter) throws Exception {
        try (RocksDbStore store = new RocksDbStore(storeHome)) {
            return append(() -> new StoredText(store, letter));
        }
    }

    private static List<Path> damage(Path directory, String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            List<Path> files = all.filter(file -> file.getFileName().toString().matches(pattern))
                    .toList();
            assertThat(files).isNotEmpty();
            for (Path file : files) {
                Files.writeString(file, "damaged");
            }
            return files;
        }
    }

    @Test
    void theHashOfADamagedStateStillRevealsChangedCode() throws Exception {
        append("a");
        damage(home, "chunk-.*");

        assertThatThrownBy(() -> append("a")).hasMessageContaining("delete data/SEAL");
        Files.delete(home.resolve("data/SEAL"));

        assertThatThrownBy(() -> append("b")).hasMessageContaining("start the previous code");
        assertThat(append("a")).isEqualTo("a");
    }

    @Test
    void aDamagedManifestStopsTheStartUntilItIsDeleted() throws Exception {
        append("a");
        Path manifest = damage(home, "saved-manifest-.*").get(0);

        assertThatThrownBy(() -> append("b"))
                .hasMessageContainingAll(manifest.toString(), "delete this file and data/SEAL");
        Files.delete(home.resolve("data/SEAL"));
        assertThatThrownBy(() -> append("b")).hasMessageContaining("delete " + home.relativize(manifest));
        Files.delete(manifest);

        assertThat(append("a")).isEqualTo("a");
    }

    @Test
    void aDamagedCheckpointOfTheStoreCanBeDeleted() throws Exception {
        appendInStore("a");
        Path checkpoint =
                damage(storeHome.resolve("checkpoints"), ".*[.]sst").get(0).getParent();

        assertThatThrownBy(() -> appendInStore("b"))
                .hasMessageContaining("the directory " + storeHome.relativize(checkpoint));
        Volume.clear(checkpoint);
        Files.delete(checkpoint);

        assertThatThrownBy(() -> appendInStore("b")).hasMessageContaining("start the previous code");
        assertThat(appendInStore("a")).isEqualTo("a");
    }

    @Test
    void anOlderDamagedCheckpointCostsNoDataEither() throws Exception {
        appendInStore("a");
        for (Path checkpoint : Volume.list(storeHome.resolve("checkpoints"))) {
            if (checkpoint.toString().endsWith("-0")) {
                damage(checkpoint, "MANIFEST-.*");
            } else {
                DurableFiles.deleteTree(checkpoint);
            }
        }

        assertThatThrownBy(() -> appendInStore("a")).hasMessageContaining("move the whole store aside");
        storeHome = Files.createDirectory(storeHome.resolve("empty"));

        assertThat(appendInStore("a")).isEqualTo("a");
    }

    /** No fingerprint of a group of one covers a structure of the machine's own. */
    private static final class OwnText implements StateMachine {
        private final String letter;
        private Bytes text = Bytes.EMPTY;

        OwnText(String letter) {
            this.letter = letter;
        }

        @Override
        public Bytes apply(Command command) {
            Bytes before = text;
            text = Bytes.concat(text, Bytes.utf8(letter));
            return before;
        }

        @Override
        public Bytes query(Query query) {
            return text;
        }

        @Override
        public Frozen freeze() {
            byte[] frozen = text.toArray();
            return out -> out.write(frozen);
        }

        @Override
        public void restore(InputStream from) throws IOException {
            text = Bytes.wrap(from.readAllBytes());
        }
    }

    private record StoredText(RocksDbStore durableStore, String letter) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            Bytes before = Objects.requireNonNullElse(durableStore.state().get(TEXT), Bytes.EMPTY);
            durableStore.state().put(TEXT, Bytes.concat(before, Bytes.utf8(letter)));
            return before;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
