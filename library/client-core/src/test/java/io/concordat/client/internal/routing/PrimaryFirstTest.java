package io.concordat.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.VirtualRuntime;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.TransferTime;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One of four members may be Byzantine. The primary is the member that two others name. */
class PrimaryFirstTest {
    private static final Bytes SESSION = Bytes.wrap(new byte[16]);
    private static final long SECOND = 1_000_000_000L;
    private static final Duration ALONE = Duration.ofMillis(200);

    private final VirtualRuntime runtime = new VirtualRuntime(1);
    private final List<String> received = new ArrayList<>();
    private final List<Member> members =
            IntStream.of(1, 2, 3, 4).mapToObj(Member::new).toList();
    private final TransferTime transfers = new TransferTime(2_000_000_000L);
    private final PrimaryFirst primaryFirst =
            new PrimaryFirst(2, runtime.newLoop("client"), runtime.clock(), () -> List.copyOf(members));

    /** Records what it receives. */
    private final class Member implements GroupConnection {
        private final int node;
        private boolean standing = true;

        private Member(int node) {
            this.node = node;
        }

        @Override
        public int node() {
            return node;
        }

        @Override
        public void drop(String code, String message) {
            standing = false;
        }

        @Override
        public boolean open() {
            return standing;
        }

        @Override
        public void send(Frame frame) {
            received.add(node() + " receives " + frame.header().toUtf8());
        }
    }

    @Test
    void withoutAKnownPrimaryAllMembersReceiveCommands() {
        send("a", 1);
        assertThat(received).containsExactly("1 receives a", "2 receives a", "3 receives a", "4 receives a");
        runtime.run(ALONE.multipliedBy(2));
        assertThat(received).hasSize(4);
    }

    @Test
    void oneMemberCannotMakeItselfThePrimary() {
        names(4, 4);
        names(4, 4);
        names(1, 2);
        send("a", 1);
        assertThat(received).hasSize(4);
    }

    @Test
    void thePrimaryAloneReceivesCommandsThatItAnswersInTime() {
        names(1, 2);
        names(3, 2);
        send("a", 1);
        primaryFirst.decided(results(1, 2));
        runtime.run(ALONE.multipliedBy(2));
        send("b", 2);
        assertThat(received).containsExactly("2 receives a", "2 receives b");
    }

    @Test
    void afterATimeoutAllMembersReceiveTheCommandAndThePrimaryMustBeNamedAgain() {
        names(1, 2);
        names(3, 2);
        send("a", 1);
        runtime.run(ALONE.minusMillis(1));
        assertThat(received).containsExactly("2 receives a");
        runtime.run(Duration.ofMillis(1));
        assertThat(received).containsExactly("2 receives a", "1 receives a", "3 receives a", "4 receives a");
        runtime.run(ALONE.multipliedBy(2));
        assertThat(received).hasSize(4);

        received.clear();
        send("b", 2);
        assertThat(received).hasSize(4);
        names(1, 3);
        names(2, 3);
        send("c", 3);
        assertThat(received).last().isEqualTo("3 receives c");
    }

    @Test
    void thePrimaryHasALargeCommandAloneForLongerButAtMostASecondOnALinkThatWasFast() {
        names(1, 2);
        names(3, 2);
        transfers.waited(1 << 20, SECOND / 100, SECOND, 2, 0);
        send("a", 1, 1 << 20, Long.MAX_VALUE);
        runtime.run(Duration.ofMillis(999));
        assertThat(received).containsExactly("2 receives a");
        runtime.run(Duration.ofMillis(1));
        assertThat(received).hasSize(4);
    }

    @Test
    void onAnUnknownLinkThePrimaryHasALargeCommandForHalfOfItsTimeout() {
        assertThat(transfers.aloneUntil(0, ALONE.toNanos(), 1 << 20, 10 * SECOND))
                .isEqualTo(5 * SECOND);
        assertThat(transfers.aloneUntil(0, ALONE.toNanos(), 32 << 10, 10 * SECOND))
                .isEqualTo(SECOND);
        assertThat(transfers.aloneUntil(0, ALONE.toNanos(), 10_000, 10 * SECOND))
                .isEqualTo(ALONE.toNanos());
    }

    @Test
    void theAnswersToOpenNameThePrimary() {
        for (int member : List.of(1, 3)) {
            primaryFirst.received(
                    member, new Answer.Control(SESSION, 1, 0, SECOND, new Answer.Failure("", "", 2, false)));
        }
        send("a", 1);
        assertThat(received).containsExactly("2 receives a");
    }

    @Test
    void aCopyDoesNotProlongTheWaitForThePrimary() {
        names(1, 2);
        names(3, 2);
        send("a", 1);
        runtime.run(ALONE.minusMillis(1));
        send("a", 1);
        runtime.run(Duration.ofMillis(1));
        assertThat(received).contains("1 receives a", "3 receives a", "4 receives a");
    }

    @Test
    void aPrimaryThatHasAnsweredEverLaterLeavesTheBackupsHalfOfTheTimeout() {
        names(1, 2);
        names(3, 2);
        transfers.waited(20_000, 9 * SECOND, 10 * SECOND, 1, 0);
        send("a", 1, 20_000, 10 * SECOND);
        runtime.run(Duration.ofMillis(4_999));
        assertThat(received).containsExactly("2 receives a");
        runtime.run(Duration.ofMillis(1));
        assertThat(received).hasSize(4);
    }

    @Test
    void aLateAnswerEarnsAPrimaryNoLongerWaitThanAnotherOneHasNeededLately() {
        long usual = ALONE.toNanos();
        transfers.waited(20_000, usual / 4, usual, 1, 0);
        transfers.waited(20_000, 4 * SECOND + usual, usual, 2, 5 * SECOND);

        assertThat(transfers.aloneUntil(5 * SECOND, usual, 20_000, 99 * SECOND)).isEqualTo(5 * SECOND + usual);
        assertThat(transfers.aloneUntil(31 * SECOND, usual, 20_000, 99 * SECOND))
                .isEqualTo(39 * SECOND);
    }

    @Test
    void aLongOutageHardlyDelaysLaterSmallCommands() {
        names(1, 2);
        names(3, 2);
        transfers.waited(20_000, 600 * SECOND, ALONE.toNanos(), 1, 0);
        send("a", 1, 200, Long.MAX_VALUE);
        runtime.run(ALONE.multipliedBy(2));
        assertThat(received).hasSize(4);
    }

    @Test
    void refusedOrLostCommandsGoToAllMembersAtOnce() {
        names(1, 2);
        names(3, 2);
        send("a", 1);
        send("b", 2);
        primaryFirst.received(3, refusal(1));
        assertThat(received).containsExactly("2 receives a", "2 receives b");
        primaryFirst.received(2, refusal(1));
        assertThat(received).containsSubsequence("2 receives b", "1 receives a", "3 receives a", "4 receives a");

        members.get(1).standing = false;
        primaryFirst.lost(2);
        assertThat(received).containsSubsequence("1 receives b", "3 receives b", "4 receives b");
        received.clear();
        send("c", 3);
        assertThat(received).containsExactly("1 receives c", "3 receives c", "4 receives c");
    }

    @Test
    void whileAnswersAreSlowTheBackupsGetASampleOfTheSmallBundlesAtOnce() {
        names(1, 2);
        names(3, 2);
        IntStream.range(0, 8).forEach(answer -> transfers.waited(100, 100_000_000, ALONE.toNanos(), 1, 0));

        send("large", 1, 20_000, Long.MAX_VALUE);
        send("a", 2);
        send("b", 3);

        assertThat(received)
                .containsExactly(
                        "2 receives large",
                        "1 receives a",
                        "2 receives a",
                        "3 receives a",
                        "4 receives a",
                        "2 receives b");
    }

    private void send(String text, long first) {
        send(text, first, 0, Long.MAX_VALUE);
    }

    private void send(String text, long first, int bytes, long timeout) {
        long until = transfers.aloneUntil(runtime.clock().monotonicNanos(), ALONE.toNanos(), bytes, timeout);
        primaryFirst.send(Frame.of(Frame.Kind.BUNDLE, 0, Bytes.utf8(text), Bytes.EMPTY), SESSION, first, until);
    }

    private void names(int member, int leader) {
        primaryFirst.received(
                member,
                new Answer.Results(
                        SESSION,
                        1,
                        List.of(new Outcome.Reply(Bytes.EMPTY)),
                        new Answer.Failure("", "", leader, false)));
    }

    /** Results of the commands with numbers up to {@code end}. */
    private static Answer.Results results(long first, long end) {
        List<Outcome> outcomes = IntStream.range((int) first, (int) end)
                .<Outcome>mapToObj(i -> new Outcome.Reply(Bytes.EMPTY))
                .toList();
        return new Answer.Results(SESSION, first, outcomes, new Answer.Failure("", "", 0, false));
    }

    private static Answer.Results refusal(long first) {
        return new Answer.Results(SESSION, first, List.of(), new Answer.Failure("BUSY", "", 2, true));
    }
}
