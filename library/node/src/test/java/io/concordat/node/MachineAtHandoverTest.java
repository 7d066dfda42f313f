package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A handover opens every machine anew. There is no way back after it, so mistakes must show before. */
@Tag("slow")
class MachineAtHandoverTest {
    private static final Bytes COUNT = Bytes.utf8("count");

    @Test
    void aVersionThatCannotOpenTheStateIsRefusedAndTheOldOneContinues() {
        try (TestCluster cluster = TestCluster.raft(3).host("g", Tally::new).start()) {
            send(cluster);
            cluster.deploy("g", List.of(Tally::new, () -> new OpensOnlyEmpty("2")));

            assertThatThrownBy(cluster::upgrade).hasMessageContainingAll("group g", "count is set");

            assertThat(send(cluster)).isEqualTo("2");
            assertThat(cluster.configuration().epoch()).isZero();
        }
    }

    @Test
    void aChangeOfSettingsIsRefusedIfTheRunningVersionCannotOpenItsOwnState() {
        try (TestCluster cluster =
                TestCluster.raft(1).host("g", () -> new OpensOnlyEmpty("1")).start()) {
            send(cluster);

            assertThatThrownBy(() -> cluster.set("raft.lease", "true")).hasMessageContaining("count is set");

            assertThat(send(cluster)).isEqualTo("2");
        }
    }

    @Test
    void aStructureOfItsOwnIsCarriedOverAndReachesANewMember() {
        try (TestCluster cluster = TestCluster.raft(1).host("g", OwnCount::new).start()) {
            send(cluster);
            cluster.set("raft.lease", "true");
            assertThat(send(cluster)).isEqualTo("2");
            cluster.addMember();
            cluster.removeMember(1);

            assertThat(send(cluster)).isEqualTo("3");
        }
    }

    private static String send(TestCluster cluster) {
        return cluster.group("g").submit(Bytes.utf8("x")).join().orThrow().toUtf8();
    }

    private static final class OpensOnlyEmpty implements StateMachine {
        private final Tally tally;

        OpensOnlyEmpty(String version) {
            this.tally = new Tally(version);
        }

        @Override
        public String version() {
            return tally.version();
        }

        @Override
        public void open(KeyedState state) {
            if (state.get(COUNT) != null) {
                throw new IllegalStateException("count is set");
            }
            tally.open(state);
        }

        @Override
        public Bytes apply(Command command) {
            return tally.apply(command);
        }

        @Override
        public Bytes query(Query query) {
            return tally.query(query);
        }
    }

    private static final class OwnCount implements StateMachine {
        private int count;

        @Override
        public Bytes apply(Command command) {
            return Bytes.utf8(Integer.toString(++count));
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }

        @Override
        public Frozen freeze() {
            int frozen = count;
            return out -> new DataOutputStream(out).writeInt(frozen);
        }

        @Override
        public void restore(InputStream from) throws IOException {
            count = new DataInputStream(from).readInt();
        }
    }
}
