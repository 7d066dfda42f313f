package io.concordat.engine.internal.execution.readers;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.ConcurrentReads;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.replica.ContractNode;
import io.concordat.engine.internal.replica.StepStage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReaderQueueTest {
    private final Map<String, GroupMachine> machines = new HashMap<>();
    private final ReaderPool pool = new ReaderPool(new StepStage(), 1);
    private ReaderQueue queue = new ReaderQueue(32);

    @ConcurrentReads
    private static final class Empty implements StateMachine {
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

    private final class Job extends ReaderJob {
        private final boolean isLong;

        Job(GroupMachine group, int key, boolean isLong) {
            super(pool.open(group.readerSource()), key, group.freezeForReaders(false), Long.MAX_VALUE);
            this.isLong = isLong;
        }

        @Override
        void work() {}

        @Override
        boolean isQuery() {
            return true;
        }

        @Override
        boolean isLong() {
            return isLong;
        }
    }

    private Job query(int group, int key, boolean isLong) {
        GroupMachine machine = machines.computeIfAbsent(
                "g" + group,
                name -> GroupMachine.empty(
                        OldEpochRules.terms(ContractNode.MAIN, Limits.DEFAULTS, EpochStart.PLAIN),
                        new MachineSource(Empty::new, new MachineCalls(name), false)));
        return new Job(machine, key, isLong);
    }

    /** Each key of each group sends four. Returns those that begin. */
    private List<ReaderJob> sendLongQueries(int groups, int keys) {
        for (int i = 0; i < 4 * groups * keys; i++) {
            queue.add(query(i / (4 * keys), i % keys, true));
        }
        List<ReaderJob> begun = new ArrayList<>();
        for (ReaderJob next = queue.begin(); next != null; next = queue.begin()) {
            begun.add(next);
        }
        return begun;
    }

    private boolean begins(Job job) {
        queue.add(job);
        return job.equals(queue.begin());
    }

    @ParameterizedTest
    @CsvSource({"32, 1, 6, 16", "32, 1, 100, 16", "32, 3, 6, 16", "32, 50, 2, 58", "4, 3, 6, 4", "2, 1, 6, 1"})
    void longQueriesLeaveThreadsForShortOnesInEveryGroup(int threads, int groups, int keys, int running) {
        queue = new ReaderQueue(threads);
        assertThat(sendLongQueries(groups, keys)).hasSize(running);

        for (int group = 0; group < groups; group++) {
            Job quick = query(group, keys, false);
            assertThat(begins(quick)).as("in group %d", group).isTrue();
            queue.returned(quick);
        }
    }

    @Test
    void aQueryMayTurnLongOnlyIfThereIsRoomOrItsGroupRunsNoLongOne() {
        sendLongQueries(1, 6);

        assertThat(queue.hasRoomAsLong(query(0, 7, false))).isFalse();
        assertThat(queue.hasRoomAsLong(query(1, 7, false))).isTrue();
    }

    @Test
    void keysTakeTurnsWithTheirLongQueries() {
        List<ReaderJob> first = sendLongQueries(1, 20);
        queue.returned(first.get(0));

        assertThat(queue.begin().owner.within()).isEqualTo(16);
    }
}
