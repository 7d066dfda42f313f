package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.error.StartRefused;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of one, with a durable store, whose code changes without a new version. */
@Tag("slow")
class BugFixTest {
    private final StoredTally.Store store = new StoredTally.Store(() -> {});

    @TempDir
    private Path home;

    private NodeBuilder appending(String letter, String saveTimeout) {
        return Concordat.node(home)
                .raft("one=127.0.0.1:1")
                .set("replay.save-timeout", saveTimeout)
                .set("client.timeout", "60s")
                .host("text", () -> new Appender(store, letter));
    }

    private static String appendOnce(NodeBuilder program) throws Exception {
        try (Node node = program.start()) {
            return node.group("text")
                    .submit(Bytes.utf8("append"))
                    .join()
                    .orThrow()
                    .toUtf8();
        }
    }

    @Test
    void eachReleaseContinuesFromTheStateOfTheStopBefore() throws Exception {
        assertThat(appendOnce(appending("a", "60s"))).isEqualTo("a");
        assertThat(appendOnce(appending("b", "60s"))).isEqualTo("ab");
        assertThat(appendOnce(appending("c", "60s"))).isEqualTo("abc");
    }

    @Test
    void withoutASavedStateTheStartIsRefusedUntilThatChangeIsAccepted() throws Exception {
        appendOnce(appending("a", "0s"));

        Throwable refusal = catchThrowable(() -> appendOnce(appending("b", "0s")));

        assertThat(refusal).isInstanceOf(StartRefused.class).hasMessageContaining("version()");
        String consent = refusal.getMessage().replaceFirst("(?s).*replay.accept = \"(.*?)\".*", "$1");
        assertThat(appendOnce(appending("b", "0s").set("replay.accept", consent)))
                .isEqualTo("bb");
        assertThatThrownBy(() -> appendOnce(appending("c", "0s").set("replay.accept", consent)))
                .isInstanceOf(StartRefused.class);
    }

    private record Appender(StoredTally.Store store, String letter) implements StateMachine {
        @Override
        public DurableStore durableStore() {
            return store;
        }

        @Override
        public Bytes apply(Command command) {
            Bytes longer = Bytes.concat(store.value, Bytes.utf8(letter));
            store.value = longer;
            return longer;
        }

        @Override
        public Bytes query(Query query) {
            return store.value;
        }
    }
}
