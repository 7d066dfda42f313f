package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.DateTimers;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.engine.internal.execution.GroupMachine.Applied;
import io.concordat.engine.internal.legacy.OldEpochRules;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a machine sees of the dates of batches, and when its date timers run. */
class DateTest {
    private static final Instant NOON = Instant.parse("2027-03-01T12:00:00Z");
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private final TestClient client = TestGroup.client("ann");
    private final List<String> seen = new ArrayList<>();
    private final GroupMachine machine = GroupMachine.empty(
            OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN), Calendar::new);
    private LogEntry last = LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS);
    private long nanos;
    private long commands;

    /** The date at cluster time 0. */
    private Instant origin = NOON;

    /** Commands: "date", "cancel KEY", and "set KEY DATE COUNT". The timer "again" sets itself in the past. */
    private final class Calendar implements StateMachine {
        private DateTimers timers;

        @Override
        public void open(KeyedState state) {
            timers = new DateTimers(state, "calendar");
        }

        @Override
        public Bytes apply(Command command) {
            String[] words = command.bytes().toUtf8().split(" ", -1);
            if (words[0].equals("set")) {
                for (int i = 0; i < Integer.parseInt(words[3]); i++) {
                    timers.set(words[1] + (i == 0 ? "" : i), Instant.parse(words[2]));
                }
                return Bytes.utf8(timers.date(words[1]).orElseThrow().toString());
            }
            return Bytes.utf8(String.valueOf(words[0].equals("date") ? command.date() : timers.cancel(words[1])));
        }

        @Override
        public long nextDeadline() {
            return timers.nextDeadline();
        }

        @Override
        public void expire(Expiry due) {
            timers.expire(due, key -> {
                seen.add(key + " " + due.date());
                if (key.equals("again")) {
                    timers.set(key, Instant.MIN);
                }
            });
        }

        @Override
        public void sessionEnded(Bytes session, Expiry at) {
            seen.add("ended " + (at.hasDate() ? at.date() : "without a date"));
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    @BeforeEach
    void openASession() {
        machine.apply(last);
        batch(present(), client.open(3_600 * SECOND));
    }

    private long present() {
        return origin.plusNanos(nanos).toEpochMilli();
    }

    private Applied batch(long wallMillis, Bundle... bundles) {
        Batch batch = Batch.of(last.index() + 1, nanos, wallMillis, List.of(bundles));
        last = LogChain.append(last.hash(), 1, batch, TestGroup.CONTEXT);
        return machine.apply(last);
    }

    private String run(long wallMillis, String command) {
        return TestGroup.describe(batch(wallMillis, client.commands(++commands, command))
                .results()
                .get(0));
    }

    private String set(String key, Instant date, int count) {
        return run(present(), "set " + key + " " + date + " " + count);
    }

    /** Proposes the batches that an idle leader would, and returns their number. */
    private int idle(Duration time) {
        long end = nanos + time.toNanos();
        int batches = 0;
        for (; machine.batchDue(machine.nextDeadline()) <= end; batches++) {
            nanos = Math.max(nanos, machine.batchDue(machine.nextDeadline()));
            batch(present());
        }
        nanos = end;
        return batches;
    }

    @Test
    void aCommandGetsTheDateOfItsBatchEvenIfThatStepsBack() {
        assertThat(run(NOON.toEpochMilli() + 7, "date")).isEqualTo("2027-03-01T12:00:00.007Z");
        assertThat(run(NOON.toEpochMilli() - 3_600_000, "date")).isEqualTo("2027-03-01T11:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MIN_VALUE, Long.MAX_VALUE})
    void aBatchWithoutADateShowsNoneAndRunsNoDateTimer(long wallMillis) {
        set("past", NOON.minusSeconds(1), 1);

        assertThat(run(wallMillis, "date")).isEqualTo("FAILED");
        batch(wallMillis, client.close());
        assertThat(seen).containsExactly("ended without a date");

        idle(Duration.ofSeconds(1));
        assertThat(seen).endsWith("past 2027-03-01T12:00:00.500Z");
    }

    @Test
    void whatIsDueAtAnElectionWaitsForTheNextDateFromRevisionTenOn() {
        assertThat(callsOfAnOverdueTimer(Revisions.CLUSTER_CLOCK - 1)).containsExactly("no date", NOON.toString());
        assertThat(callsOfAnOverdueTimer(Revisions.CLUSTER_CLOCK)).containsExactly(NOON.toString());
    }

    /** The first entry and an election, which have no date, and then a proposal. The timer needs the date. */
    private static List<String> callsOfAnOverdueTimer(int revision) {
        List<String> calls = new ArrayList<>();
        StateMachine overdue = new StateMachine() {
            private long deadline;

            @Override
            public Bytes apply(Command command) {
                return Bytes.EMPTY;
            }

            @Override
            public Bytes query(Query query) {
                return Bytes.EMPTY;
            }

            @Override
            public long nextDeadline() {
                return deadline;
            }

            @Override
            public void expire(Expiry due) {
                calls.add(due.hasDate() ? due.date().toString() : "no date");
                deadline = due.hasDate() ? Long.MAX_VALUE : 1;
            }
        };
        EpochStart settings = EpochStart.PLAIN.withRevision(revision);
        GroupMachine group =
                GroupMachine.empty(OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, settings), () -> overdue);
        LogEntry first = LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS);
        LogEntry elected = LogChain.append(first.hash(), 1, Batch.of(2, 0, 0, List.of()), TestGroup.CONTEXT);
        group.apply(first);
        group.apply(elected);
        assertThat(group.nextDeadline()).as("the timer asks for the next batch").isLessThanOrEqualTo(1);
        Batch proposed = Batch.of(3, MILLI, NOON.toEpochMilli(), List.of());
        group.apply(LogChain.append(elected.hash(), 1, proposed, TestGroup.CONTEXT));
        return calls;
    }

    @Test
    void aRehearsalGetsTheDateOfItsBatch() {
        Batch next = Batch.of(last.index() + 1, nanos, NOON.toEpochMilli(), List.of(client.commands(1, "date")));

        assertThat(RehearsedCommand.allOf(next, machine.freezeForReaders(true), machine.readerSource()))
                .extracting(Command::date)
                .containsExactly(NOON);
    }

    @Test
    void aWrapperThatDoesNotForwardTheDateIsNamed() {
        record Wrapper(long clusterNanos) implements Expiry {
            @Override
            public void emit(Bytes session, Bytes event) {}
        }

        assertThatThrownBy(new Wrapper(0)::date).hasMessageContainingAll("Wrapper", "must forward");
        assertThatThrownBy(new Wrapper(0)::hasDate).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void timersRunAtTheirDatesInOrderUnlessCancelledOrReplaced() {
        set("late", NOON.plusSeconds(1), 1);
        set("late", NOON.plusSeconds(62), 1);
        set("cancelled", NOON.plusSeconds(2), 1);
        assertThat(set("early", NOON.plusSeconds(33).plusNanos(1), 1)).isEqualTo("2027-03-01T12:00:33.001Z");
        set("never", Instant.MAX, 1);
        assertThat(run(present(), "cancel cancelled")).isEqualTo("true");

        idle(Duration.ofSeconds(70));

        assertThat(seen).containsExactly("early 2027-03-01T12:00:33.001Z", "late 2027-03-01T12:01:02Z");
        assertThat(machine.nextTimer()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aTimerRunsWithinFiveSecondsAfterAnOutageAcrossItsDate() {
        set("close", NOON.plus(Duration.ofDays(30)), 1);
        idle(Duration.ofSeconds(10));

        origin = origin.plus(Duration.ofDays(31));
        idle(Duration.ofSeconds(5));

        assertThat(seen).containsExactly("close 2027-04-01T12:00:15Z");
    }

    @Test
    void aDistantTimerReadsTheDateAtTheSameClusterTimesWheneverItWasSet() {
        idle(Duration.ofMillis(1_234));
        set("close", NOON.plus(Duration.ofDays(30)), 1);
        idle(Duration.ofSeconds(7));

        assertThat(machine.nextDeadline()).isEqualTo(10 * SECOND);
    }

    @Test
    void aTimerWaitsForAClockThatIsSetBack() {
        set("close", NOON.plusSeconds(3), 1);
        idle(Duration.ofSeconds(1));

        origin = origin.minusSeconds(60);
        idle(Duration.ofSeconds(70));

        assertThat(seen).containsExactly("close 2027-03-01T12:00:03Z");
    }

    @Test
    void aClockThatWasAYearAheadRunsNoTimerThatIsSetAfterwards() {
        origin = NOON.plus(Duration.ofDays(365));
        set("far", origin.plusSeconds(3_600), 1);
        idle(Duration.ofSeconds(1));

        origin = NOON;
        set("close", NOON.plusSeconds(8), 1);
        idle(Duration.ofSeconds(10));

        assertThat(seen).containsExactly("close 2027-03-01T12:00:08Z");
    }

    @Test
    void manyWaitingTimersCostNoMoreBatchesThanOne() {
        set("one", NOON.plusSeconds(3_000), 1);
        idle(Duration.ofSeconds(5));
        int ofOne = idle(Duration.ofMinutes(1));

        set("many", NOON.plusSeconds(2_000), 10_000);

        assertThat(idle(Duration.ofMinutes(1))).isEqualTo(ofOne).isEqualTo(12);
    }

    @Test
    void timersThatAreDueTogetherLeaveRoomForCommands() {
        set("midnight", NOON.plusSeconds(1), 2_500);
        nanos += SECOND;

        assertThat(run(present(), "date")).isEqualTo("2027-03-01T12:00:01Z");
        assertThat(seen).hasSize(1_000);

        assertThat(idle(Duration.ofMillis(1))).isEqualTo(2);
        assertThat(seen).hasSize(2_500).doesNotHaveDuplicates();
    }

    @Test
    void aTimerThatKeepsSettingItselfInThePastRunsOncePerBatch() {
        set("again", NOON, 1);
        for (int i = 1; i <= 3; i++) {
            nanos += MILLI;
            batch(present());
            assertThat(seen).hasSize(i);
        }
    }
}
