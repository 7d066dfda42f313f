package io.concordat.simulation;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.raft.RaftFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients want to read or write more bytes at once than their connections hold. */
@Tag("slow")
class LargeTransfersTest {
    private static final long MILLI = 1_000_000;
    private static final int MEGABYTE = 1_000_000;
    private static final Bytes ZEROS = Bytes.wrap(new byte[MEGABYTE]);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private CrowdedCluster cluster;
    private ClientCore client;
    private ClientSession session;
    private int queries;
    private int largestCommand;

    /** A query names the size of its answer. */
    private final class Sizes implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            largestCommand = Math.max(largestCommand, command.bytes().length());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            queries++;
            return ZEROS.slice(0, Integer.parseInt(query.bytes().toUtf8()));
        }
    }

    private void start(String protocol) {
        start(protocol, 1);
    }

    private void start(String protocol, int group) {
        cluster = new CrowdedCluster(protocol, group + 1, Map.of(), new CrowdedCluster.Hosting() {
            @Override
            public StateMachine machine(int node, int group, StateMachine usual) {
                return new Sizes();
            }
        });
        cluster.millisUntilReady();
        client = cluster.client(group);
        session = open(client);
    }

    private ClientSession open(ClientCore of) {
        return cluster.await(of.openSession(Duration.ofHours(1), TIMEOUT));
    }

    private void linksToClient(long delayMillis, long bytesPerSecond) {
        cluster.members.forEach(member -> cluster.world
                .network
                .link(member.number, cluster.clientMachine())
                .distance(delayMillis * MILLI, bytesPerSecond));
    }

    private List<CompletableFuture<Outcome>> read(int count, int bytes, int node) {
        return Stream.generate(() -> client.query(Bytes.utf8("" + bytes), node, TIMEOUT))
                .limit(count)
                .toList();
    }

    private Map<String, Long> outcomes(List<CompletableFuture<Outcome>> calls) {
        return calls.stream()
                .map(cluster::await)
                .map(each -> each instanceof Outcome.Refused refused
                        ? refused.code()
                        : each.getClass().getSimpleName())
                .collect(groupingBy(name -> name, counting()));
    }

    @ParameterizedTest
    @CsvSource({"raft, 0, false", "raft, 500, false", "raft, 0, true", "pbft, 0, false", "pbft, 500, false"})
    void unexpectedlyLargeAnswersQueueWhileWritesContinue(String protocol, int smallReadsBefore, boolean atFollower) {
        start(protocol);
        linksToClient(1, 20 * MEGABYTE);
        int node = atFollower ? cluster.member(1).host.status(1).leader() % 3 + 1 : 0;
        read(smallReadsBefore, 10, node);

        List<CompletableFuture<Outcome>> reads = read(24, MEGABYTE, node);
        CompletableFuture<Outcome> write = session.submit(Bytes.EMPTY, Duration.ofMillis(500));
        cluster.pass(750);

        assertThat(write).isCompletedWithValue(new Outcome.Reply(Bytes.EMPTY));
        assertThat(reads.subList(0, 8)).as("the oldest come first").allMatch(CompletableFuture::isDone);
        cluster.pass(750);
        assertThat(reads).as("the link stays busy").allMatch(CompletableFuture::isDone);
        assertThat(outcomes(reads)).containsOnlyKeys("Reply");
        // Under PBFT, four members execute each attempt, and a read may be ordered before its size is known.
        assertThat(queries)
                .isLessThanOrEqualTo(
                        protocol.equals("raft") ? smallReadsBefore + 2 * 24 : 4 * (smallReadsBefore + 3 * 24));
    }

    @Test
    void aSimulationExecutesTheCommandsThatANewClusterAccepts() {
        Simulation.of(new RaftFactory())
                .machine(Sizes::new, random -> largestCommand == 0 ? ZEROS : Bytes.EMPTY, random -> Bytes.utf8("0"))
                .faults("none")
                .clients(1)
                .time(Duration.ofSeconds(2))
                .seeds(1, 1)
                .run()
                .orThrow();

        assertThat(largestCommand).isEqualTo(MEGABYTE);
    }

    /** A client without connections orders its reads in the log. */
    @Test
    void largeAnswersOfOrderedReadsQueueToo() {
        start("pbft");
        linksToClient(1, 20 * MEGABYTE);
        client = cluster.client(1);

        assertThat(outcomes(read(16, MEGABYTE, 0))).containsOnlyKeys("Reply");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aBurstOfSmallReadsTakesOneRoundTripEvenAfterALargeAnswer(String protocol) {
        start(protocol);
        linksToClient(150, 0);
        outcomes(read(1, MEGABYTE, 0));

        List<CompletableFuture<Outcome>> reads = read(1_000, 1_000, 0);
        cluster.pass(250);

        assertThat(reads).allMatch(CompletableFuture::isDone);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void readsBeyondWhatTheLinkCarriesGetBusyAndTheOthersAreAnswered(String protocol) {
        start(protocol);
        linksToClient(1, 2 * MEGABYTE);
        List<CompletableFuture<Outcome>> reads = new ArrayList<>();
        for (int second = 0; second < 12; second++) {
            reads.addAll(read(10, MEGABYTE, 0));
            cluster.pass(1_000);
        }

        assertThat(cluster.await(session.submit(Bytes.EMPTY, Duration.ofSeconds(1))))
                .isInstanceOf(Outcome.Reply.class);
        assertThat(outcomes(reads)).containsOnlyKeys("Reply", "BUSY");
        assertThat(outcomes(reads).get("Reply")).isGreaterThan(28);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void queuedReadsReportALostQuorumAndNotAnOverload(String protocol) {
        start(protocol);
        linksToClient(1, 20 * MEGABYTE);
        List<CompletableFuture<Outcome>> reads = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            reads.addAll(read(10, MEGABYTE, 0));
            cluster.pass(100);
        }
        int follower = cluster.member(1).host.status(1).leader() % 3 + 1;
        cluster.member(follower).crash();
        cluster.member(follower % 3 + 1).crash();

        assertThat(outcomes(reads)).containsKey("NO_QUORUM").doesNotContainKey("BUSY");
    }

    @Test
    void aFloodOfLargeCommandsGetsBusy() {
        start("pbft");
        Bytes command = ZEROS.slice(0, 100_000);
        for (int i = 0; i < 10; i++) {
            cluster.await(session.submit(command, TIMEOUT));
        }
        List<ClientSession> sessions =
                Stream.generate(() -> open(cluster.client(1))).limit(10).toList();
        cluster.members.forEach(member -> cluster.world.network.limitUplink(member.number, 2 * MEGABYTE));
        List<CompletableFuture<Outcome>> commands = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 15; i++) {
                sessions.forEach(each -> commands.add(each.submit(command, TIMEOUT)));
            }
            cluster.pass(300);
        }

        Map<String, Long> outcomes = outcomes(commands);
        assertThat(outcomes.keySet()).contains("Reply", "BUSY").isSubsetOf("Reply", "BUSY", "Unknown");
        // A client needs several slow answers to tell an overload from a stall, and sends commands meanwhile.
        assertThat(outcomes.getOrDefault("Unknown", 0L)).isLessThanOrEqualTo(commands.size() / 100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void oneSlowCommandGetsNoOtherCommandRefused(String protocol) {
        int pooledGroup = 5;
        start(protocol, pooledGroup);
        List<CompletableFuture<Outcome>> commands = new ArrayList<>();
        for (int i = 0; i < 140; i++) {
            if (i == 40) {
                cluster.stallMachine(pooledGroup, 6_000);
            } else if (i == 110) {
                assertThat(commands.get(40)).as("the stall lasts").isNotDone();
            }
            commands.add(session.submit(ZEROS.slice(0, 20_000), TIMEOUT));
            cluster.pass(50);
        }

        assertThat(outcomes(commands)).containsOnlyKeys("Reply");
    }
}
