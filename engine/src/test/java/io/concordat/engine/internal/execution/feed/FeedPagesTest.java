package io.concordat.engine.internal.execution.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Changes;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.feed.internal.FeedBatch;
import io.concordat.feed.internal.FeedPage;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.feed.internal.FeedPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a member answers to a client that follows changes. */
class FeedPagesTest {
    private final ChangeFeed feed = new ChangeFeed(16 << 20);
    private final Random random = new Random(1);

    private FeedBatch publish(long index, int replyBytes) {
        byte[] reply = new byte[replyBytes];
        random.nextBytes(reply);
        Changes changes =
                new Changes(index, index * 7, List.of(new Changes.Change(Bytes.utf8("c"), Bytes.wrap(reply))));
        feed.applied(changes, index % 3 == 0);
        return new FeedBatch(changes, index % 3 == 0);
    }

    private FeedPage page(FeedPosition from, int mostBytes) throws Exception {
        return ByteReader.all(feed.extract(from.index()).page(from, mostBytes).encode(), FeedPage::decode);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, FeedPiece.BYTES, 40_000, FeedPage.MOST_BYTES})
    void pagesOfAnySizeGiveEveryBatchOnce(int mostBytes) throws Exception {
        List<FeedBatch> published = new ArrayList<>();
        int fillsOnePiece = FeedPiece.BYTES - 22;
        for (int size : List.of(0, fillsOnePiece, fillsOnePiece + 1, 3 * FeedPage.MOST_BYTES, 5)) {
            published.add(publish(2L * published.size() + 1, size));
        }
        while (mostBytes == FeedPage.MOST_BYTES && published.size() < 2 * FeedExtract.MOST_BATCHES) {
            published.add(publish(2L * published.size() + 1, 1));
        }
        List<FeedBatch> received = new ArrayList<>();
        List<Bytes> unfinished = new ArrayList<>();
        FeedPosition position = FeedPosition.after(0);
        for (boolean more = true; more; ) {
            FeedPage page = page(position, mostBytes);
            assertThat(page.pieces().stream()
                            .mapToInt(piece -> piece.bytes().length())
                            .sum())
                    .isLessThanOrEqualTo(Math.max(mostBytes, FeedPiece.BYTES));
            for (FeedPiece piece : page.pieces()) {
                unfinished.add(piece.bytes());
                position = piece.next();
                if (piece.last()) {
                    received.add(
                            FeedBatch.decode(piece.position().index(), Bytes.concat(unfinished.toArray(Bytes[]::new))));
                    unfinished.clear();
                }
            }
            more = page.more();
        }
        assertThat(received).isEqualTo(published);
    }

    @Test
    void aMemberSaysWhenItLacksEvenTheFirstBatchThatIsAskedFor() throws Exception {
        feed.restarted(5);
        publish(6, 1);
        feed.passed(7);
        assertThat(page(FeedPosition.after(4), 100)).isEqualTo(new FeedPage(5, 7, 0, List.of(), false));
        assertThat(page(FeedPosition.after(5), 100).pieces()).hasSize(1);
        assertThat(page(FeedPosition.after(6), 100)).isEqualTo(new FeedPage(0, 7, 0, List.of(), false));
    }

    @Test
    void aMemberWhoseStateDiffersSendsNothingUntilItIsRepaired() throws Exception {
        publish(1, 1);
        feed.suspend();
        assertThat(feed.extract(1)).isNull();
        feed.resume(4);
        assertThat(page(FeedPosition.after(0), 100)).isEqualTo(new FeedPage(4, 4, 4, List.of(), false));
    }

    @Test
    void aQuestionWaitsForItsBatch() {
        List<String> woken = new ArrayList<>();
        feed.whenExecuted(2, () -> woken.add("2"));
        feed.whenExecuted(2, () -> woken.add("withdrawn")).run();
        publish(1, 1);
        feed.whenExecuted(1, () -> woken.add("1"));
        assertThat(woken).containsExactly("1");
        feed.passed(2);
        feed.passed(3);
        assertThat(woken).containsExactly("1", "2");
    }
}
