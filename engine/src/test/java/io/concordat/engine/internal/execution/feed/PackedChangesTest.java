package io.concordat.engine.internal.execution.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Changes;
import io.concordat.api.Changes.Change;
import io.concordat.bytes.Bytes;
import io.concordat.feed.internal.FeedBatch;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PackedChangesTest {
    private final Random random = new Random(1);

    @Test
    void valuesOfEveryLengthComeBackInTheirOrder() {
        List<Change> all = IntStream.rangeClosed(0, 600)
                .mapToObj(length -> new Change(bytes(length), bytes(600 - length)))
                .toList();
        Changes batch = new Changes(7, 11, all);

        assertThat(new PackedChanges(batch, true).unpack()).isEqualTo(new FeedBatch(batch, true));
    }

    @Test
    void listenersShareTheUnpackedChanges() {
        PackedChanges packed = new PackedChanges(new Changes(1, 0, List.of(new Change(bytes(5), bytes(5)))), false);
        Changes ofOne = packed.unpack().changes();

        assertThat(packed.unpack().changes()).isSameAs(ofOne);
    }

    @Test
    void aLargeReplyIsNotCopied() {
        Bytes stored = bytes(1 << 20);

        assertThat(repacked(Collections.nCopies(3_000, new Change(bytes(5), stored))))
                .hasSize(3_000)
                .allSatisfy(change -> assertThat(change.reply()).isSameAs(stored));
    }

    @Test
    void theCopyOfAHugeBatchHasALimit() {
        Change small = new Change(bytes(250), bytes(250));
        List<Change> all = Collections.nCopies(40_000, small);
        List<Change> again = repacked(all);

        assertThat(again).isEqualTo(all);
        assertThat(again.get(39_999).reply()).isSameAs(small.reply());
    }

    private static List<Change> repacked(List<Change> all) {
        return new PackedChanges(new Changes(1, 0, all), false)
                .unpack()
                .changes()
                .changes();
    }

    private Bytes bytes(int length) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        return Bytes.wrap(value);
    }
}
