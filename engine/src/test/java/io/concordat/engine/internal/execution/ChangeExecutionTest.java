package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.Ready;
import io.concordat.config.Limits;
import io.concordat.engine.internal.handover.TestEpochs;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which change ends an epoch. An invalid one changes nothing. */
class ChangeExecutionTest {
    private final Configuration first =
            TestEpochs.first("raft", 3).withGroup(new GroupDefinition(4, "other", List.of(), List.of("1"), 0));
    private final Configuration next = first.next().withSetting("raft.lease", "true");
    private final EpochHistory origin = TestEpochs.origin(first);
    private GroupMachine machine;
    private GroupContext context;

    private void group(int id) {
        context = new GroupContext(TestEpochs.CLUSTER, id, 0);
        machine = GroupMachine.empty(
                OldEpochRules.terms(context, Limits.DEFAULTS, EpochStart.PLAIN), () -> new Versioned("1"));
        machine.judgeChangesBy(new ChangeJudge(origin.forGroup(id, 0), TestEpochs.VERIFIER));
        machine.apply(LogChain.genesis(context, first.membership()));
    }

    private List<String> execute(long nanos, Change... changes) {
        Bundle.Identity from =
                new Bundle.Identity(TestEpochs.CLUSTER, context.group(), TestEpochs.CLUSTER, Hash.ZERO.bytes());
        List<Bundle> bundles = Stream.of(changes)
                .map(change -> Bundle.change(from, change.encode(), header -> Bytes.EMPTY))
                .toList();
        LogEntry entry =
                LogChain.append(Hash.ZERO, 1, Batch.of(machine.appliedIndex() + 1, nanos, 0, bundles), context);
        return machine.apply(entry).results().stream()
                .map(result -> result.error() == null
                        ? "epoch " + result.results().u64(0)
                        : result.error().name())
                .toList();
    }

    private static Change.Decision decision(Configuration to, int... ready) {
        Proposal proposal = new Proposal(to, 100, false);
        return new Change.Decision(
                proposal,
                IntStream.of(ready)
                        .mapToObj(node -> proposal.sign(TestEpochs.signer(node), TestEpochs.CLUSTER, node, 70 + node))
                        .toList());
    }

    @Test
    void theFirstValidChangeWinsAndItsRepetitionSucceeds() {
        group(0);
        assertThat(execute(1, decision(next, 1, 2), decision(first.next(), 1, 2, 3), decision(next, 2, 3)))
                .containsExactly("epoch 1", "WRONG_CONFIGURATION", "epoch 1");
        assertThat(machine.end().next()).isEqualTo(next);
        assertThat(machine.end().ready()).isEqualTo(Map.of(1, 71L, 2, 72L));
        assertThatThrownBy(() -> execute(2)).hasMessageContaining("after the end of its epoch");
    }

    @Test
    void statementsMustBeEnoughDistinctAndForThisProposal() {
        group(0);
        Change borrowed = new Change.Decision(
                new Proposal(next, 100, false), decision(first.next(), 1, 2).ready());
        Change prolonged = new Change.Decision(
                new Proposal(next, 999, false), decision(next, 1, 2).ready());
        assertThat(execute(
                        1,
                        decision(next, 1),
                        decision(next, 1, 1),
                        decision(next, 1, 2, 9),
                        borrowed,
                        prolonged,
                        decision(next.next(), 1, 2)))
                .containsOnly("WRONG_CONFIGURATION");
        assertThat(execute(101, decision(next, 1, 2))).containsExactly("TIMEOUT");
        assertThat(machine.end()).isNull();
    }

    /** The incarnation decides whether a member that has lost its disk may vote in the next epoch. */
    @Test
    void aStatementDoesNotCountForAnotherIncarnation() {
        group(0);
        Change.Decision signed = decision(next, 1, 2);
        Ready altered = new Ready(2, 99, signed.ready().get(1).signature());

        assertThat(execute(
                        1,
                        new Change.Decision(
                                signed.proposal(), List.of(signed.ready().get(0), altered))))
                .containsExactly("WRONG_CONFIGURATION");
    }

    @Test
    void otherGroupsAcceptOnlyWhatGroupZeroHasDecided() throws Exception {
        group(4);
        HandoverCertificate decided =
                TestEpochs.ended(origin, new LogTail(1, 7, Hash.ZERO), next).into(1);
        assertThat(execute(1, decision(next, 1, 2, 3), new Change.Adoption(decided, first.next())))
                .containsOnly("WRONG_CONFIGURATION");
        assertThat(execute(999, new Change.Adoption(decided, next))).containsExactly("epoch 1");
    }

    @Test
    void aRemovedGroupDoesNotAdoptTheChangeThatRemovesIt() throws Exception {
        group(4);
        Configuration without = next.withoutGroups(List.of(next.group(4).orElseThrow()), 9);
        HandoverCertificate decided =
                TestEpochs.ended(origin, new LogTail(1, 7, Hash.ZERO), without).into(1);
        assertThat(execute(1, new Change.Adoption(decided, without))).containsExactly("WRONG_CONFIGURATION");
    }

    @Test
    void aSnapshotOfTheLastBatchShowsTheEnd() throws Exception {
        group(0);
        execute(1, decision(next, 1, 2));
        MerkleState copy = new MerkleState(machine.freeze().view());
        assertThat(new GroupMachine(
                                OldEpochRules.terms(context, Limits.DEFAULTS, EpochStart.PLAIN),
                                () -> new Versioned("1"),
                                copy)
                        .end())
                .isEqualTo(machine.end());
    }

    @ParameterizedTest
    @CsvSource({"1,1", "2,12"})
    void theNextMachineMayWriteInOpenOnlyIfItsVersionIsNew(String version, String opened) {
        group(0);
        execute(1, decision(next, 1, 2));
        GroupMachine continued = GroupMachine.continuing(
                machine.freeze(),
                OldEpochRules.terms(new GroupContext(TestEpochs.CLUSTER, 0, 1), Limits.DEFAULTS, EpochStart.PLAIN),
                new MachineSource(() -> new Versioned(version)));
        assertThat(continued.end()).isNull();
        assertThat(continued.query(Bytes.EMPTY).toUtf8()).isEqualTo(opened);
        assertThat(machine.query(Bytes.EMPTY).toUtf8()).isEqualTo("1");
    }

    /** Notes each version that has opened the state. */
    private static final class Versioned implements StateMachine {
        private static final Bytes KEY = Bytes.utf8("opened");
        private final String version;
        private KeyedState state;

        Versioned(String version) {
            this.version = version;
        }

        @Override
        public String version() {
            return version;
        }

        @Override
        public void open(KeyedState keyed) {
            state = keyed;
            state.put(KEY, Bytes.concat(Objects.requireNonNullElse(state.get(KEY), Bytes.EMPTY), Bytes.utf8(version)));
        }

        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return state.get(KEY);
        }
    }
}
