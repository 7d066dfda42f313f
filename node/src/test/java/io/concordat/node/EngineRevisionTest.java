package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import org.junit.jupiter.api.Test;

/** State machines learn the revision of the epoch that executes a command. */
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
            assertThat(cluster.configuration().revision()).isEqualTo(4);
            assertThat(cluster.group("teller")
                            .submit(Bytes.EMPTY)
                            .join()
                            .orThrow()
                            .toUtf8())
                    .isEqualTo("revision 4");
        }
    }
}
