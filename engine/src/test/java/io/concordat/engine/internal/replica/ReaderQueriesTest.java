package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.engine.internal.execution.FaultyKeyedStore;
import io.concordat.engine.internal.health.Outvoted;
import io.concordat.engine.internal.order.intake.LateReads;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.pacing.internal.Budget;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of a query when other things happen between its view and its answer. */
@NullMarked
class ReaderQueriesTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private ReadingGroup group = new ReadingGroup(true);

    private void during(String query, Consumer<KeyedState> action) {
        group.inReader = (request, state) -> {
            if (request.equals(query)) {
                action.accept(state);
            }
        };
    }

    private List<String> answersAfter(String query) {
        group.ask(group.answers().size() + 100L, query);
        group.runReaders();
        return group.answers();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachQuerySeesTheStateAndTheTimeAtWhichItWasDue(boolean onDisk) {
        group = new ReadingGroup(onDisk);
        group.run("k=1");
        group.ask(1, "k");
        group.ask(2, "time");
        String time = Long.toString(group.clusterNanos);
        group.run("k=2");
        group.ask(3, "k");
        group.run("k=3");
        assertThat(group.answers()).isEmpty();

        group.runReaders();

        assertThat(group.answers()).containsExactly("1", time, "2");
        assertThat(group.onReaders).containsExactly("open", "k", "time", "k");
        assertThat(group.callsOf("query")).isEqualTo(3);
        assertThat(group.store.openViews).isZero();
    }

    @Test
    void fastAndForbiddenQueriesReachNoReader() {
        group = new ReadingGroup(false);
        group.ask(1, "fast");

        assertThat(answersAfter("secret")).containsExactly("none", "WRONG_IDENTITY");
        assertThat(group.onReaders).isEmpty();
    }

    @Test
    void theWritesOfOpenAreDroppedAndAQueryCannotWrite() {
        during("open", state -> state.put(KEY, KEY));
        answersAfter("k");
        during("k", state -> state.put(KEY, KEY));

        assertThat(answersAfter("k")).containsExactly("none", "INTERNAL");
        assertThat(group.parts.health.counters.failures.failedCalls()).isEqualTo(1);
    }

    @Test
    void theExecutingInstanceAnswersIfNoReaderOpens() {
        group.run("k=1");
        during("open", state -> {
            throw new NoClassDefFoundError("planned");
        });

        assertThat(answersAfter("k")).containsExactly("1");
    }

    @Test
    void aDamagedEntryFailsTheStoreAsWithoutReaders() {
        assertThat(answersAfter(FaultyKeyedStore.DAMAGED.toUtf8())).containsExactly("INTERNAL");
        assertThat(((StoreState) group.store.state()).failure()).hasMessage("a bad sector");
    }

    @Test
    void aQueryMayUseItsWholeTimeoutAndItsCopiesAreNotRun() {
        during("k", state -> {
            group.stage.advance(ReadingGroup.TIMEOUT.minusSeconds(1));
            group.ask(1, "k");
        });
        group.ask(1, "k");
        group.runReaders();
        group.ask(1, "k");

        assertThat(group.answers()).containsExactly("none", "REPLY_DROPPED");
        assertThat(group.onReaders).containsOnlyOnce("k");
    }

    @Test
    void aReadAfterTheDeadlineVoidsTheAnswerEvenIfTheHandlerCatchesIt() {
        List<RuntimeException> caught = new ArrayList<>();
        during("time", state -> {
            group.stage.advance(ReadingGroup.TIMEOUT);
            try {
                state.get(KEY);
            } catch (RuntimeException e) {
                caught.add(e);
            }
        });

        assertThat(answersAfter("time")).containsExactly("BUSY");
        assertThat(caught).hasSize(1);
        assertThat(group.callsOf("query")).isEqualTo(1);
        assertThat(group.store.openViews).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStateThatWasOutvotedMeanwhileGivesNoAnswer(boolean confirmedAgain) {
        during("k", state -> {
            group.parts.health.standing.outvoted(new Outvoted(List.of(2, 3), 2));
            if (confirmedAgain) {
                group.parts.health.standing.confirmed(2, 0, 2);
            }
        });

        assertThat(answersAfter("k")).containsExactly("NOT_LEADER");
    }

    @Test
    void aHandoverRefusesTheQueriesOfReadersWithoutWaitingForThem() {
        group.ask(1, "k");
        group.applier.leave(false, state -> {});
        group.stage.settle();
        assertThat(group.store.openViews).isZero();
        group.runReaders();

        assertThat(group.answers()).containsExactly("LEADERSHIP_LOST");
    }

    @Test
    void theViewsOfReadersAreReleasedBeforeASnapshotIsLoaded() {
        group.ask(1, "k");
        group.applier.swap(
                () -> {
                    throw new IllegalStateException("open views: " + group.store.openViews);
                },
                () -> {});

        assertThatThrownBy(group.stage::settle).hasMessageContaining("open views: 0");
        assertThat(group.answers()).containsExactly("NOT_LEADER");
    }

    @Test
    void aClosedConnectionEndsItsQueriesAtTheirNextRead() {
        FakeClient successor = new FakeClient(ContractNode.CLIENT);
        during("report", state -> {
            group.callerOf(group.client).connectionClosed();
            state.get(KEY);
            group.onReaders.add("after the read");
        });
        group.ask(1, "report");
        group.order(2, "waiting");
        group.ask(successor, 1, "k");
        group.runReaders();

        assertThat(group.onReaders).containsOnly("open", "report", "k");
        assertThat(successor.answers()).singleElement().matches(answer -> answer.getError()
                .isEmpty());
        assertThat(group.store.openViews).isZero();
    }

    @Test
    void theTimeOfReadersDoesNotShrinkTheRoomForReads() {
        during("k", state -> group.stage.advance(Duration.ofMillis(50)));
        IntStream.range(0, 50).forEach(id -> group.order(id, "k"));
        group.runReaders();
        IntStream.range(50, 100).forEach(id -> group.order(id, "k"));
        group.runReaders();

        assertThat(group.orderedAnswers()).hasSize(100).doesNotContain("BUSY");
    }

    @Test
    void aCommandThatUsesTheMapOfAReaderStopsTheMemberInsteadOfFailing() {
        during("open", state -> {
            group.inExecuting = () -> state.put(KEY, KEY);
        });
        answersAfter("k");

        assertThatThrownBy(() -> group.run("k=1")).hasStackTraceContaining("share a map");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommandGetsNoResultByCatchingTheErrorOfASharedMap(boolean throwsItsOwn) {
        during("open", state -> {
            group.inExecuting = () -> {
                if (catchThrowable(() -> state.get(KEY)) != null && throwsItsOwn) {
                    throw new IllegalStateException("the lookup has failed");
                }
            };
        });
        answersAfter("k");

        assertThatThrownBy(() -> group.run("k=1")).hasStackTraceContaining("share a map");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theExecutingInstanceAnswersIfAReaderUsesItsMap(boolean onDisk) {
        group = new ReadingGroup(onDisk);
        group.run("k=old");
        List<Throwable> thrown = new ArrayList<>();
        during("k", own -> thrown.add(catchThrowable(() -> group.live.get(KEY))));
        group.ask(1, "k");
        group.run("k=new");
        group.runReaders();

        assertThat(thrown).singleElement().asString().contains("share a map");
        assertThat(group.answers()).containsExactly("new");
    }

    @Test
    void aQueryThatUsesTheMapOfAnotherReaderNamesTheCause() {
        during("open", shared -> during("k", own -> shared.get(KEY)));
        answersAfter("k");
        group.stage.advance(Duration.ofSeconds(11));

        assertThat(answersAfter("k")).containsExactly("none", "INTERNAL");
        assertThat(group.client.answers().get(1).getMessage()).contains("share a map");
    }

    @Test
    void onlyAQueryThatHasNotBegunIsReportedAsLate() {
        List<Long> reported = new ArrayList<>();
        LateReads late = new LateReads(
                group.callerOf(group.client),
                group.parts.loops.protocol,
                group.stage.clock(),
                read -> reported.add(read.id()));
        group.admitted = late::add;
        during("long", state -> group.stage.advance(Duration.ofSeconds(6)));
        group.timeout = Duration.ofMillis(10_200);
        group.ask(1, "long");
        group.ask(2, "k");
        late.watch();
        group.runReaders();

        assertThat(reported).containsExactly(2L);
        assertThat(group.answers()).containsExactly("BUSY", "none");
    }

    @Test
    void blockedQueriesOfOneClientLeaveThreadsForAnother() {
        FakeClient other = new FakeClient(ContractNode.OTHER_CLIENT);
        List<Integer> blockedAndAnswered = new ArrayList<>();
        during("blocked", state -> {
            group.runReaders();
            if (blockedAndAnswered.isEmpty()) {
                blockedAndAnswered.add(Collections.frequency(group.onReaders, "blocked"));
                group.ask(other, 1, "k");
                group.runReaders();
                blockedAndAnswered.add(other.answers().size());
            }
        });
        IntStream.range(0, 40).forEach(id -> group.ask(id, "blocked"));
        group.runReaders();

        assertThat(blockedAndAnswered).containsExactly(16, 1);
        assertThat(group.answers()).hasSize(40).containsOnly("none");
    }

    @Test
    void longQueriesTakeTurnsAndLeaveRoomForShortOnesOfTheSameClient() {
        group.run("k=short");
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        during("long", state -> {
            group.readForLong(state);
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            group.runReaders();
            running.decrementAndGet();
        });
        group.timeout = Duration.ofSeconds(20);
        IntStream.range(0, 20).forEach(id -> group.ask(id, "long"));

        assertThat(answersAfter("k")).hasSize(21).startsWith("short").containsOnly("short", "none");
        assertThat(most).hasValue(4);
        assertThat(group.callsOf("query")).isEqualTo(21);
        assertThat(group.backpressure).extracting("reads").isInstanceOfSatisfying(Budget.class, admitted -> assertThat(
                        admitted.take(100))
                .isTrue());
    }

    @Test
    void aLongQueryWaitsForItsTurnOnlyUntilItsDeadline() {
        List<String> whileOthersRun = new ArrayList<>();
        during("long", state -> {
            group.readForLong(state);
            boolean hasLastPermit = Collections.frequency(group.onReaders, "long") == 4;
            group.runReaders();
            if (hasLastPermit) {
                group.stage.advance(ReadingGroup.TIMEOUT.minusSeconds(3));
                whileOthersRun.addAll(group.answers());
            }
        });
        IntStream.range(0, 6).forEach(id -> group.ask(id, "long"));
        group.runReaders();

        assertThat(whileOthersRun).containsExactly("BUSY", "BUSY");
        assertThat(group.answers()).hasSize(6).endsWith("none", "none", "none", "none");
    }

    @Test
    void fewLargeAnswersWaitForABusyGroupAndAnotherClientKeepsItsRoom() {
        int bytes = Limits.DEFAULTS.connectionOutboundBytes() / 16;
        FakeClient other = new FakeClient(ContractNode.OTHER_CLIENT);
        group.run("k=" + "x".repeat(bytes));
        IntStream.range(0, 40).forEach(id -> group.ask(id, "k"));
        IntStream.range(0, 40).forEach(id -> group.ask(other, id, "small"));
        group.stage.hold("apply-main");
        group.runReaders();
        group.stage.release();

        assertThat(Collections.frequency(group.answers(), "BUSY")).isEqualTo(24);
        assertThat(other.answers()).hasSize(40).allMatch(answer -> answer.getError()
                .isEmpty());
        assertThat(answersAfter("k").get(40)).hasSize(bytes);
    }

    @Test
    void aReaderThatHangsInAScanPinsNoViewAfterItsDeadline() {
        List<Integer> views = new ArrayList<>();
        group.run("k=1");
        during(
                "k",
                state -> state.scan(KeyRange.all(), (key, value) -> {
                    views.add(group.store.openViews);
                    group.stage.advance(ReadingGroup.TIMEOUT.plusSeconds(1));
                    return views.add(group.store.openViews);
                }));

        assertThat(answersAfter("k")).containsExactly("BUSY");
        assertThat(views).containsExactly(1, 0);
        assertThat(group.store.openViews).isZero();
    }

    @Test
    void anIoExceptionOfAVisitorDoesNotRepeatTheQueryOnTheGroupsThread() {
        group.run("k=1");
        during(
                "k",
                state -> state.scan(KeyRange.all(), (key, value) -> {
                    throw new UncheckedIOException(new IOException("malformed JSON"));
                }));

        assertThat(answersAfter("k")).containsExactly("INTERNAL");
        assertThat(group.callsOf("query")).isEqualTo(1);
    }

    @Test
    void onePauseDoesNotPutAShortQueryBehindTheLongOnes() {
        group.run("k=short");
        group.inReader = (request, state) -> {
            if (request.equals("long")) {
                group.readForLong(state);
                group.runReaders();
            } else if (request.equals("k")) {
                group.stage.advance(Duration.ofMillis(500));
                state.get(KEY);
            }
        };
        IntStream.range(0, 4).forEach(id -> group.ask(id, "long"));

        assertThat(answersAfter("k")).hasSize(5).startsWith("short");
        assertThat(group.onReaders).containsOnlyOnce("k");
    }

    @Test
    void anOpenThatOutlastsItsQueryIsNamed() {
        List<String> warnings = new ArrayList<>();
        during("open", state -> group.stage.advance(ReadingGroup.TIMEOUT));

        assertThat(Logs.muted(() -> answersAfter("k"), warnings::add)).containsExactly("BUSY");
        assertThat(warnings).singleElement().asString().contains("open()", "read little");
    }

    @Test
    void idleReadersEnd() {
        answersAfter("a");
        answersAfter("b");
        group.stage.advance(Duration.ofSeconds(11));
        answersAfter("c");

        assertThat(group.onReaders).containsExactly("open", "a", "b", "open", "c");
    }
}
