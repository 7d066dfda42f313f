package io.concordat.jepsen.run;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.jepsen.broken.StandIns;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.workload.ServiceWorkload;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A user's machine of bytes is tested as a service; then it is broken on purpose. */
@Tag("slow")
class OwnMachineTest {
    @RegisterExtension
    static final ClusterUnderTest CLUSTER =
            ClusterUnderTest.of("raft", 3).under("kill,partition").lasting(ofSeconds(8));

    @TempDir
    Path scratch;

    record Maximum() implements Model<Long> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public Long step(Long largest, Operation operation) {
            return switch (operation.f()) {
                case "offer" -> Math.max(largest, (Long) operation.argument());
                case "read" -> largest.equals(operation.result()) ? largest : null;
                default -> throw new IllegalArgumentException(operation.f());
            };
        }
    }

    private final ServiceWorkload maximum = ServiceWorkload.of("maximum", new Maximum())
            .command("offer", random -> random.nextLong(1_000_000), MaximumMachine::offer, reply -> null)
            .query("read", MaximumMachine.READ, MaximumMachine::value);

    @Tag("nightly")
    @Test
    void theMaximumIsLinearizable() {
        CLUSTER.run(maximum).assertLinearizable();
    }

    @Test
    void J3_aRunInWhichEveryCommandIsRefusedOrNoFaultStruckProvesNothing() {
        ServiceWorkload tooLarge = ServiceWorkload.of("maximum", new Maximum())
                .command("offer", random -> 1L, number -> Bytes.wrap(new byte[1 << 23]), reply -> null);
        PrintStream original = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
        RunResult result;
        try {
            result = ClusterUnderTest.of("raft", 1)
                    .under("kill")
                    .lasting(ofSeconds(2))
                    .run(tooLarge);
        } finally {
            System.setErr(original);
        }
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .containsSubsequence("s: starting", "s: running maximum", "s: checking", "s: verdict: unknown");
        assertThat(result.reasons())
                .anyMatch(why -> why.contains("no 'offer' was answered"))
                .anyMatch(why -> why.contains("'kill' never struck"));
        assertThatThrownBy(result::assertLinearizable).hasMessageContaining("undecided");
    }

    @Test
    void aMistakeInItIsShownInAWindow() {
        ClusterUnderTest forgetful = ClusterUnderTest.of("raft", 1)
                .withClassPath(StandIns.classPath(MaximumMachine.Forgetful.class, scratch));
        RunResult result = forgetful.lasting(ofSeconds(4)).run(maximum);
        if (result.window() == null) {
            // A slow machine may have executed too few commands to make the mistake.
            result = forgetful.lasting(ofSeconds(40)).run(maximum);
        }
        assertThatThrownBy(result::assertLinearizable)
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("not linearizable")
                .hasMessageContaining("read");
        assertThat(result.window()).isNotNull();
        assertThat(result.window().confirmed())
                .as("confirmed by a second engine")
                .isTrue();
        assertThat(result.window().operations()).hasSizeLessThan(60);
    }
}
