package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.text.internal.Logs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The views of this group have room for about 6 MiB of old values. */
@NullMarked
class PinnedHeapTest {
    private static final String PADDING = "x".repeat(128 << 10);

    private final ReadingGroup group = new ReadingGroup(
            false,
            Settings.of(Map.of("limits.state-bytes", "8MiB")),
            Limits.DEFAULTS.with(Map.of("entryCacheBytes", 4 << 20)));

    private void write(int keys, int round) {
        IntStream.range(0, keys).forEach(key -> group.run(key + "=" + round + PADDING));
    }

    @Test
    void theOldestQueriesGiveWayAndMayBeAskedAgain() {
        List<String> warnings = new ArrayList<>();
        write(32, 0);
        group.ask(1, "k");
        group.order(2, "k");
        write(32, 1);
        assertThat(group.answers()).isEmpty();
        group.ask(3, "k");
        Logs.muted(
                () -> {
                    write(32, 2);
                    return true;
                },
                warnings::add);

        assertThat(group.answers()).containsExactly("BUSY");
        assertThat(group.client.answers().get(0).getMessage()).contains("too much heap", "jvm.heap");
        assertThat(warnings).singleElement().asString().contains("too much heap");
        group.order(2, "k");
        group.runReaders();
        assertThat(group.answers()).containsExactly("BUSY", "none");
        assertThat(group.orderedAnswers()).containsExactly("BUSY", "none@" + group.applier.applied());
    }

    @Test
    void aStateThatGrowsTakesItsRoomBack() {
        write(24, 0);
        group.ask(1, "k");
        // The view is measured during these rounds, and its 3 MiB fit.
        write(24, 1);
        write(24, 2);
        write(8, 3);
        assertThat(group.answers()).isEmpty();

        IntStream.range(0, 36).forEach(key -> group.run("new" + key + "=" + PADDING));

        assertThat(group.answers()).containsExactly("BUSY");
    }

    @Test
    void overwritingHotKeysEndsNoQuery() {
        write(32, 0);
        for (int round = 0; round < 100; round++) {
            if (round % 25 == 0) {
                group.ask(round, "k");
            }
            write(2, round);
        }
        group.runReaders();

        assertThat(group.answers()).hasSize(4).containsOnly("none");
    }
}
