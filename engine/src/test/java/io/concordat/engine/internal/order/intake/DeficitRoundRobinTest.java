package io.concordat.engine.internal.order.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DeficitRoundRobinTest {
    private static final int MIB = 1 << 20;

    private final DeficitRoundRobin<Tank> turns = new DeficitRoundRobin<>(Tank::new);
    private final Map<String, Long> served = new TreeMap<>();

    private static final class Tank extends DeficitRoundRobin.Flow {
        private String name = "";
        private long bytes;
        private long piece = 1;

        @Override
        long nextBytes() {
            return piece;
        }

        @Override
        boolean isEmpty() {
            return bytes == 0;
        }
    }

    private void waits(String name, long bytes) {
        Tank tank = turns.flow(Bytes.utf8(name));
        tank.name = name;
        turns.waits(tank, Math.min(bytes, 32 << 10), tank.isEmpty());
        tank.bytes += bytes;
    }

    private void largeOnesWait(int flows) {
        for (int i = 0; i < flows; i++) {
            Tank tank = turns.flow(Bytes.utf8("large " + i));
            tank.name = "large " + i;
            tank.bytes = 1L << 40;
            tank.piece = MIB;
            turns.waits(tank, MIB, false);
        }
    }

    private String serve(long piece) {
        Tank tank = turns.next();
        assertThat(tank).isNotNull();
        long taken = Math.min(piece, tank.bytes);
        tank.bytes -= taken;
        turns.took(tank, taken);
        served.merge(tank.name, taken, Long::sum);
        return tank.name;
    }

    @Test
    void largePiecesGetNoMoreBytesThanSmallOnes() {
        waits("large", 64 << 20);
        waits("small", 64 << 20);
        while (served.values().stream().mapToLong(Long::longValue).sum() < 32 << 20) {
            Tank next = turns.next();
            assertThat(next).isNotNull();
            serve(next.name.equals("large") ? 256 << 10 : 200);
        }
        assertThat(Math.abs(served.get("large") - served.get("small"))).isLessThan(512 << 10);
    }

    @Test
    void aNewLinePassesAHundredBacklogs() {
        for (int i = 0; i < 100; i++) {
            waits("greedy " + i, 10 << 20);
        }
        for (int i = 0; i < 1_000; i++) {
            serve(32 << 10);
        }
        waits("small", 300);
        assertThat(serve(256 << 10)).isEqualTo("small");
    }

    @Test
    void aSmallRequestPassesNewLinesWithLargeOnes() {
        largeOnesWait(1);
        waits("small", 300);
        assertThat(serve(256 << 10)).isEqualTo("small");
    }

    @Test
    void aLineThatWasServedLatelyOvertakesAgainAndAgain() {
        largeOnesWait(32);
        for (int i = 0; i < 200; i++) {
            assertThat(serve(MIB)).startsWith("large");
            waits("small", 10_000);
            assertThat(serve(MIB)).isEqualTo("small");
        }
    }

    @Test
    void aTinyPieceAlsoOvertakesThoseThatAreJustSmallEnoughToOvertake() {
        for (int i = 0; i < 48; i++) {
            waits("crowd " + i, 30_000);
        }
        serve(MIB);

        waits("tiny", 200);

        assertThat(serve(MIB)).isEqualTo("tiny");
    }

    @Test
    void overtakingFlowsTakeTurnsWithEachOther() {
        largeOnesWait(1);
        serve(MIB);
        waits("greedy", 10 * MIB);
        serve(30_000);

        waits("tiny", 200);

        assertThat(List.of(serve(30_000), serve(30_000))).contains("tiny");
    }

    @Test
    void overtakingGainsNoMoreThanAShare() {
        largeOnesWait(32);
        Tank greedy = turns.flow(Bytes.utf8("greedy"));
        while (served.getOrDefault("large 0", 0L) < 20 * MIB) {
            if (greedy.isEmpty()) {
                waits("greedy", 30_000);
                greedy = turns.flow(greedy.id);
            }
            serve(MIB);
        }
        assertThat(served.get("greedy")).isBetween(5L * MIB, 21L * MIB);
    }

    @Test
    void aLineThatEmptiesOftenDoesNotCountAsNew() {
        waits("old", 10 << 20);
        serve(64 << 10);
        for (int i = 0; i < 4_000; i++) {
            waits("frequent", 4 << 10);
            serve(4 << 10);
        }
        assertThat(served.get("old"))
                .as("half of it, give or take a turn")
                .isGreaterThan(4_000L * (4 << 10) / 2 - (128 << 10));
        assertThat(served.get("frequent")).isGreaterThan(4_000L * (4 << 10) / 2 - (256 << 10));
    }

    @Test
    void aStreamOfNewLinesStarvesNoOldOne() {
        waits("old", 10 << 20);
        serve(32 << 10);
        served.clear();
        for (int i = 0; i < 100; i++) {
            waits("new " + i, 32 << 10);
            serve(32 << 10);
        }

        assertThat(served.get("old")).isGreaterThanOrEqualTo(10 * (32 << 10));
    }

    @Test
    void emptyLinesAreRemoved() {
        waits("a", 100);
        waits("b", 100);
        serve(100);
        serve(100);
        assertThat(turns.next()).isNull();
        assertThat(turns.flows()).isEmpty();
    }
}
