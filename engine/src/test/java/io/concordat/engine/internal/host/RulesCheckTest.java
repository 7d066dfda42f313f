package io.concordat.engine.internal.host;

import static io.concordat.engine.internal.replica.ContractNode.CLIENT;
import static io.concordat.engine.internal.replica.ContractNode.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.log.ExecutionRules;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.replica.ContractNode;
import io.concordat.protocol.LogWrite.RecordOp;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The state has one session, which lives for an hour. The log has one more entry, without any request. */
class RulesCheckTest {
    private static final ExecutionRules BEFORE = ExecutionRules.of(Limits.DEFAULTS, EpochStart.PLAIN, "1");
    private static final ExecutionRules NEW_VERSION = ExecutionRules.of(Limits.DEFAULTS, EpochStart.PLAIN, "2");

    @Test
    void aSessionThatHasExpiredInTheLogDoesNotExpireAgainUnderAnotherVersion() {
        assertThatThrownBy(() -> adopts(NEW_VERSION, Duration.ofHours(2)))
                .hasMessageContaining("entries from 2 on would be executed again under other rules");
    }

    @Test
    void aSessionThatStillLivesIsNoObstacleToAnotherVersion() throws Exception {
        assertThat(adopts(NEW_VERSION, Duration.ofMinutes(1))).isTrue();
    }

    @Test
    void anExpiredSessionIsNoObstacleToALimitThatDoesNotConcernItsEnd() throws Exception {
        Limits limits = Limits.DEFAULTS.with(Map.of("nameBytes", 100));

        assertThat(adopts(ExecutionRules.of(limits, EpochStart.PLAIN, "1"), Duration.ofHours(2)))
                .isTrue();
    }

    private static boolean adopts(ExecutionRules rules, Duration timeOfLastEntry) throws Exception {
        InMemoryDisk disk = new InMemoryDisk();
        RecordLog.format(disk, MAIN, ContractNode.GENESIS, 1);
        OpenedLog first = open(disk);
        LogEntry genesis = first.log().read(1, 1, 1 << 20).get(0);
        GroupMachine state =
                GroupMachine.empty(OldEpochRules.terms(MAIN, Limits.DEFAULTS, EpochStart.PLAIN), Idle::new);
        state.apply(genesis);
        state.apply(after(genesis, Duration.ZERO, ContractNode.open(CLIENT)));
        assertThat(state.sessions()).isOne();

        assertThat(new RulesCheck(first, null).mustAdopt(BEFORE, () -> state)).isFalse();
        first.log().write(List.of(RecordOp.Put.of(after(genesis, timeOfLastEntry))));
        return new RulesCheck(open(disk), null).mustAdopt(rules, () -> state);
    }

    private static OpenedLog open(InMemoryDisk disk) throws Exception {
        return RecordLog.open(new LogSetup(disk, MAIN, ContractNode.GENESIS, 1, Limits.DEFAULTS));
    }

    private static LogEntry after(LogEntry last, Duration time, Bundle... bundles) {
        return LogChain.append(last.hash(), 1, Batch.of(last.index() + 1, time.toNanos(), 0, List.of(bundles)), MAIN);
    }

    private static final class Idle implements StateMachine {
        @Override
        public void open(KeyedState state) {}

        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
