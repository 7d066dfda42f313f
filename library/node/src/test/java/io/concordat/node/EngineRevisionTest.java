package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Command;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.error.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** State machines learn the revision of the epoch that executes a command. */
@Tag("slow")
class EngineRevisionTest {
    private static final class Teller implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.utf8("revision " + command.revision());
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    @Test
    void aNewClusterBeginsWithTheNewestRevision() {
        try (TestCluster cluster =
                TestCluster.raft(1).host("teller", Teller::new).start()) {
            assertThat(cluster.configuration().revision()).isEqualTo(11);
            assertThat(cluster.group("teller")
                            .submit(Bytes.EMPTY)
                            .join()
                            .orThrow()
                            .toUtf8())
                    .isEqualTo("revision 11");
        }
    }

    @Test
    void aNewGroupOfOneBeginsWithTheNewestRevisionAndKeepsIt(@TempDir Path home) throws StartRefused {
        for (int start = 0; start < 2; start++) {
            try (Node node = alone(home).start()) {
                assertThat(node.configuration().revision()).isEqualTo(11);
                assertThat(node.configuration().epoch()).isZero();
            }
        }
    }

    @Test
    void aGroupOfOneOfALaterReleaseIsRefusedAsSuch(@TempDir Path home) throws StartRefused, IOException {
        alone(home).start().close();
        Path file = home.resolve("member.key");
        Files.writeString(file, Files.readString(file).replace("concordat-member 11", "concordat-member 99"));

        assertThatThrownBy(alone(home)::start).hasMessageContaining("later release, with engine revision 99");
    }

    private static NodeBuilder alone(Path home) {
        return Concordat.node(home).raft("a=127.0.0.1:7400").host("teller", Teller::new);
    }
}
