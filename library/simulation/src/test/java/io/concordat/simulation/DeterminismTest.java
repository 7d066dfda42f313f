package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.PbftFactory;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.raft.RaftFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class DeterminismTest {
    @Test
    void aSeedRepeatsItselfAlsoWhenOthersRunBesideIt() {
        List<CompletableFuture<SimulationResult>> first = new ArrayList<>();
        List<CompletableFuture<SimulationResult>> second = new ArrayList<>();
        for (long seed = 1; seed <= 2; seed++) {
            long number = seed;
            first.add(CompletableFuture.supplyAsync(() -> simulation().run(number)));
            second.add(CompletableFuture.supplyAsync(() -> simulation().run(number)));
        }
        for (int i = 0; i < first.size(); i++) {
            SimulationResult one = first.get(i).join();
            SimulationResult other = second.get(i).join();
            assertThat(other.traceHash()).isEqualTo(one.traceHash());
            assertThat(other.events()).isEqualTo(one.events());
        }
        assertThat(first.get(0).join().traceHash())
                .as("another seed")
                .isNotEqualTo(first.get(1).join().traceHash());
    }

    @Test
    void aTraceChangesNothing() {
        Lines lines = new Lines();
        SimulationResult traced = simulation().trace(lines).run(3);

        assertThat(traced.traceHash()).isEqualTo(simulation().run(3).traceHash());
        assertThat(lines.kinds).contains("send", "role", "write", "apply", "execute", "answer", "fault");
    }

    /** Two builds are compared by their traces: whatever a line names, it names by what it holds. */
    @ParameterizedTest
    @MethodSource("protocols")
    void aSeedsTraceReadsTheSameEveryTime(ProtocolFactory protocol) {
        Simulation simulation = Simulation.of(protocol).nodes(4).time(Duration.ofSeconds(3));
        Lines one = new Lines();
        Lines other = new Lines();
        simulation.trace(one).run(24);
        simulation.trace(other).run(24);

        assertThat(other.whole).isEqualTo(one.whole);
    }

    static List<ProtocolFactory> protocols() {
        return List.of(new RaftFactory(), new PbftFactory());
    }

    private static final class Lines implements Trace {
        private final Set<String> kinds = new HashSet<>();
        private final List<String> whole = new ArrayList<>();

        @Override
        public boolean on() {
            return true;
        }

        @Override
        public void line(long nanos, int process, String what, String detail) {
            kinds.add(what);
            whole.add(nanos + " " + process + " " + what + " " + detail);
        }
    }

    /** Another JVM draws another salt for the JDK's hashed collections and other identity hashes. */
    @Test
    void aSeedRepeatsItselfInAnotherJvm(@TempDir Path dir) throws Exception {
        Path out = dir.resolve("out");
        Process other = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dsun.reflect.inflationThreshold=1000000000",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DeterminismTest.class.getName())
                .redirectOutput(out.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        long here = hashOfBoth();

        assertThat(other.waitFor()).isZero();
        assertThat(Files.readAllLines(out)).last().isEqualTo(Long.toHexString(here));
    }

    /** The other JVM: prints the same hash. */
    public static void main(String[] args) {
        System.out.println(Long.toHexString(hashOfBoth()));
    }

    /** The adversary reads messages by reflection, which boxes numbers differently in the other JVM. */
    private static long hashOfBoth() {
        Simulation attacked = Simulation.of(new PbftFactory())
                .nodes(4)
                .byzantine(1, "any-field")
                .faults("none")
                .time(Duration.ofMillis(Seeds.last(400, 1_000)));
        return simulation().run(4).traceHash() ^ attacked.run(46).traceHash();
    }

    private static Simulation simulation() {
        return Simulation.of(new RaftFactory()).time(Duration.ofSeconds(Seeds.last(3, 5)));
    }
}
