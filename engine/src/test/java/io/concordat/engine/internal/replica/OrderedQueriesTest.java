package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.health.Outvoted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Readers answer the queries in the log. The first free slot has index 3. */
@NullMarked
class OrderedQueriesTest {
    private final ReadingGroup group = new ReadingGroup(true);

    private List<String> answers() {
        group.runReaders();
        assertThat(group.store.openViews).isZero();
        return group.orderedAnswers();
    }

    @Test
    void eachQueryIsAnsweredFromItsSlotWhileCommandsContinue() {
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            group.run("k=" + i);
            group.order(i, "k");
            expected.add(i + "@" + group.applier.applied());
        }
        assertThat(group.orderedAnswers()).isEmpty();

        assertThat(answers()).isEqualTo(expected);
        assertThat(group.backpressure.held()).isZero();
    }

    @Test
    void forbiddenAndUnawaitedQueriesAreNotRun() {
        group.order(1, "secret");
        group.orderUnawaited(2, "k");

        assertThat(answers()).containsExactly("WRONG_IDENTITY");
        assertThat(group.callsOf("query")).isZero();
        assertThat(group.backpressure.held()).isZero();
    }

    @Test
    void aStateThatWasOutvotedMeanwhileGivesNoAnswer() {
        group.order(1, "k");
        group.parts.health.standing.outvoted(new Outvoted(List.of(2, 3), 2));

        assertThat(answers()).containsExactly("NOT_LEADER");
    }

    @Test
    void membersThatBeginAtDifferentSlotsComeToAnEqualAnswer() {
        ReadingGroup late = new ReadingGroup(true);
        List<ReadingGroup> members = List.of(group, late);
        members.forEach(member -> {
            member.inReader = (request, state) -> member.stage.advance(Duration.ofSeconds(1));
        });
        group.order(1, "k");
        late.orderUnawaited(1, "k");
        // Each run lasts for two copies, so one member is always busy when the other is free.
        for (int copy = 0; copy < 4; copy++) {
            members.forEach(member -> member.order(1, "k"));
            members.get(copy % 2).runReaders();
        }

        assertThat(group.orderedAnswers()).containsExactly("none@3", "none@5", "none@6");
        assertThat(late.orderedAnswers()).containsExactly("none@4", "none@6", "none@7");
    }

    @Test
    void aCopyDoesNotProlongTheDeadline() {
        group.order(1, "k");
        group.stage.advance(Duration.ofSeconds(8));
        group.order(1, "k");
        group.inReader = (request, state) -> group.stage.advance(Duration.ofMillis(1_500));

        assertThat(answers()).containsExactly("BUSY", "BUSY");
        assertThat(group.onReaders).containsOnlyOnce("k");
    }

    @Test
    void aDisplacedQueryKeepsTheStateOfItsSlot() {
        group.inReader = (request, state) -> {
            if (request.equals("k")) {
                group.readForLong(state);
                group.runReaders();
            }
        };
        IntStream.range(0, 5).forEach(id -> group.order(id, "k"));
        group.run("k=later");

        assertThat(answers()).containsExactlyInAnyOrder("none@3", "none@4", "none@5", "none@6", "none@7");
        assertThat(Collections.frequency(group.onReaders, "k")).isEqualTo(6);
    }

    @Test
    void onlyALongFirstAttemptEndsWhenItsQueryIsOrdered() {
        group.inReader = (request, state) -> {
            if (request.startsWith("long")) {
                group.readForLong(state);
            }
        };
        group.ask(1, "long");
        group.ask(2, "long, but another");
        group.ask(3, "short");
        group.order(4, "long");
        group.order(5, "short");

        assertThat(answers()).containsExactly("none@3", "none@4");
        assertThat(group.answers()).containsExactly("BUSY", "none", "none");
    }

    @Test
    void withoutAReaderTheExecutingInstanceAnswersTheNextCopyOfThatQueryOnly() {
        group.inReader = (request, state) -> {
            throw new NoClassDefFoundError("planned");
        };
        group.order(1, "first");
        group.runReaders();
        group.inReader = (request, state) -> {};
        group.order(1, "first");
        group.order(2, "second");

        assertThat(answers()).containsExactly("BUSY", "none@4", "none@5");
        assertThat(group.onReaders).containsExactly("open", "open", "second");
    }
}
