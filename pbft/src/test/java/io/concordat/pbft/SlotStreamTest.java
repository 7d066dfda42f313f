package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Limits;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers of one slot and one megabyte cross a link, and the log has no end. */
class SlotStreamTest {
    private static final long MILLI = 1_000_000;
    private static final long ANSWER_BYTES = 1_000_000;
    private static final long QUEUE_BYTES = Limits.DEFAULTS.connectionOutboundBytes();

    private final SlotStream stream = new SlotStream(TestSignatures.CONFIG, QUEUE_BYTES);
    /** When the request arrives that each answer causes. */
    private final Deque<Long> requests = new ArrayDeque<>();

    private long now;
    private long executed;
    private long linkFreeAt;
    private long longestWait;
    private int mostUnderWay;

    @ParameterizedTest
    @CsvSource({"100, 400", "100, 5000", "100, 20000", "300, 1000", "300, 20000", "1000, 2000", "1000, 8000"})
    void answersFillTheLinkButNotItsQueue(long tripMillis, long bytesPerMilli) {
        stream.asked(0, now);
        run(20_000, tripMillis, bytesPerMilli);
        long before = executed;
        run(100_000, tripMillis, bytesPerMilli);

        assertThat((executed - before) * ANSWER_BYTES).isGreaterThan(95_000 * bytesPerMilli);
        assertThat(longestWait).isLessThan(1_500 * MILLI);
        assertThat(longestWait / MILLI * bytesPerMilli).isLessThan(QUEUE_BYTES);
    }

    @Test
    void aLinkThatBecomesThinGetsOneAnswerAtATime() {
        stream.asked(0, now);
        run(10_000, 300, 10_000);
        run(100_000, 300, 100);
        mostUnderWay = 0;
        long before = executed;
        run(50_000, 300, 100);

        assertThat(mostUnderWay).isOne();
        assertThat(executed).isGreaterThan(before);
    }

    @Test
    void theBytesUnderWayAreBoundedAndEndWithTheRequests() {
        stream.asked(0, now);
        run(20_000, 1_000, 1_000_000);
        requests.clear();
        run(3_000, 1_000_000, 1_000_000);

        assertThat((stream.next() - 1 - executed) * ANSWER_BYTES).isBetween(QUEUE_BYTES, 14 * ANSWER_BYTES);
        assertThat(stream.open(now)).isFalse();
    }

    @Test
    void aRequestWithoutProgressRepeatsNothingUntilTheAnswersAreOverdue() {
        stream.asked(0, now);
        run(5_000, 300, 10_000);
        long next = stream.next();

        stream.asked(executed, now);
        assertThat(stream.next()).isEqualTo(next).isGreaterThan(executed + 2);

        stream.asked(executed, now + 2_000 * MILLI);
        assertThat(stream.next()).isEqualTo(executed + 1);
    }

    @Test
    void slotsThatArriveFromElsewhereDoNotPassForAShortTrip() {
        stream.asked(0, now);
        run(5_000, 300, 10_000);
        executed = stream.next() - 1;
        requests.clear();
        stream.asked(executed, now);
        mostUnderWay = 0;
        run(20, 300, 10_000);
        assertThat(mostUnderWay).isOne();

        run(200, 300, 10_000);
        assertThat(mostUnderWay).isGreaterThan(3);
    }

    private void run(long millis, long tripMillis, long bytesPerMilli) {
        for (long end = now + millis * MILLI; now < end; now += MILLI) {
            while (!requests.isEmpty() && requests.getFirst() <= now) {
                requests.removeFirst();
                stream.asked(++executed, now);
            }
            while (stream.due(now)) {
                stream.sent(stream.next(), ANSWER_BYTES, Long.MAX_VALUE, now);
                longestWait = Math.max(longestWait, linkFreeAt - now);
                linkFreeAt = Math.max(linkFreeAt, now) + ANSWER_BYTES * MILLI / bytesPerMilli;
                requests.addLast(linkFreeAt + tripMillis * MILLI);
                mostUnderWay = Math.max(mostUnderWay, requests.size());
            }
        }
    }
}
