package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Decided;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Event;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Member 4 has missed a hundred slots, and member 2 is Byzantine. */
class SlotSourcesTest {
    private static final Beat ASKS = new Beat(0, 1, 1, true, true, false, false, 0);

    private final TestGroup group = new TestGroup(4);

    @BeforeEach
    void fallBehind() {
        group.lose(flight -> flight.to() == 4);
        group.requests(100);
        group.pass(100);
    }

    @Test
    void aSourceThatSuppliesOneSlotAtATimeDoesNotHoldItBack() {
        group.member(2).step(new Event.Received(4, ASKS));
        group.settle();
        List<Flight> slots = decidedFrom(2, 4);
        group.lose(flight -> flight.from() == 2 && flight.message() instanceof Decided);

        for (Flight slot : slots.subList(0, 60)) {
            group.deliver(slot);
            group.pass(50);
        }

        assertThat(group.executed()).containsOnly(101L);
    }

    @Test
    void aLiarThatSendsEachAnswerJustBeforeTheRealSourceDoesNotHoldItBack() {
        group.requests(6_000);
        group.lose(flight -> flight.message() instanceof Decided);

        int trips = 0;
        while (group.member(4).executed() < 6_101 && trips++ < 100) {
            group.sent.clear();
            group.pass(200);
            for (Flight answer : List.copyOf(group.sent)) {
                if (answer.from() != 2 && answer.message() instanceof Decided) {
                    group.deliver(new Flight(2, 4, answer.message()));
                    group.deliver(answer);
                    group.member(4).sync();
                }
            }
        }

        assertThat(trips).isLessThan(25);
    }

    @Test
    void aRequestIsNotLostWhileTheLogIsReadForAnotherMember() {
        group.member(3).step(new Event.Received(2, ASKS));
        group.member(3).step(new Event.Received(4, ASKS));
        group.settle();

        assertThat(decidedFrom(3, 4)).hasSize(100);
    }

    @Test
    void manyRequestsForTheSameSlotsGetOneAnswer() {
        for (int i = 0; i < 100; i++) {
            group.member(3).step(new Event.Received(2, ASKS));
            group.settle();
        }

        assertThat(decidedFrom(3, 2)).hasSize(100);
    }

    private List<Flight> decidedFrom(int from, int to) {
        return group.sent.stream()
                .filter(flight -> flight.from() == from && flight.to() == to && flight.message() instanceof Decided)
                .toList();
    }
}
