package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ImportProgressTest {
    @Test
    void itCountsThePiecesThatTheStoreHasTaken() throws IOException {
        try (PieceStream content = new PieceStream(0, 5, number -> Bytes.wrap(new byte[10]))) {
            assertThat(content.readNBytes(20)).hasSize(20);
            assertThat(content.piecesRead()).isEqualTo(2);
            assertThat(content.readAllBytes()).hasSize(30);
            assertThat(content.piecesRead()).isEqualTo(5);
        }
    }

    @Test
    void itIsLoggedWithGrowingPauses() {
        SlowTransfer lines = new SlowTransfer("main", 0);

        assertThat(LongStream.range(0, 100).filter(second -> lines.lineIsDue(second * 1_000_000_000)))
                .containsExactly(10L, 30L, 70L);
    }
}
