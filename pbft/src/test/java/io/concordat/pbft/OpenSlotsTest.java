package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Limits;
import io.concordat.protocol.Event;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many slots a primary proposes before the first of them is decided. */
class OpenSlotsTest {
    private long commands;

    @ParameterizedTest
    @CsvSource({"8, 0, 4", "8, 9, 9", "8, 100, 16", "7, 16, 4"})
    void smallBatchesOverlapFromRevisionEight(int revision, int overlap, int slots) {
        assertThat(openSlots(revision, overlap, 1)).isEqualTo(slots);
    }

    @Test
    void largeBatchesGetNoFurtherSlots() {
        assertThat(openSlots(8, 16, Limits.DEFAULTS.batchBytes() / 9)).isEqualTo(4);
    }

    private int openSlots(int revision, int overlap, int bytes) {
        TestGroup group = new TestGroup(4, revision);
        group.settle();
        TestMember primary = group.member(1);
        long before = primary.executed();
        primary.protocol.overlap(overlap);
        int slots = 0;
        while (primary.protocol.proposable()) {
            primary.step(new Event.Proposed(
                    ++slots,
                    TestMember.DATE,
                    Stream.generate(() -> write(bytes)).limit(8).toList()));
        }
        group.settle();
        assertThat(group.executed()).containsOnly(before + slots);
        return slots;
    }

    private Bundle write(int bytes) {
        Bundle.Identity client =
                new Bundle.Identity(TestSignatures.CONTEXT.cluster(), 0, Bytes.wrap(new byte[16]), Hash.ZERO.bytes());
        return Bundle.commands(client, ++commands, List.of(Bytes.wrap(new byte[bytes])), 0, 0, text -> Bytes.EMPTY);
    }
}
