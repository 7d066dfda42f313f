package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Condition;
import io.concordat.api.KeyedState;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.pbft.PbftMessage;
import io.concordat.simulation.CrowdedCluster.Member;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.Envelope;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command has failed, and the members restart with code that would execute it. No member can repair another here. */
@Tag("slow")
class ChangedCodeTest {
    private static final String TOLD = "carl";
    private static final String REWRITTEN = "bob";

    /** The owners that a machine was allowed to show to other threads. */
    private final Set<String> published = new TreeSet<>();

    private boolean fixed;
    private boolean deterministic = true;
    private int revision = Revisions.NEWEST;
    private int groups = 1;
    private CrowdedCluster cluster;

    private void sell(String protocol, Map<String, String> settings) {
        cluster = new CrowdedCluster(protocol, groups, settings, new CrowdedCluster.Hosting() {
            @Override
            public StateMachine machine(int node, int group, StateMachine usual) {
                return new Seat(fixed, deterministic ? "" : " at " + node);
            }

            @Override
            public int revision() {
                return revision;
            }
        });
        cluster.millisUntilReady();
        for (int group = 0; group < groups; group++) {
            assertThat(cluster.await(cluster.submit(group, REWRITTEN))).isInstanceOf(Outcome.Refused.class);
            cluster.await(cluster.submit(group, TOLD)).orThrow();
        }
    }

    private void crashAndDeploy(boolean fix) {
        cluster.pass(3_000);
        cluster.members.forEach(Member::crash);
        deploy(fix);
    }

    private void deploy(boolean fix) {
        fixed = fix;
        cluster.members.forEach(Member::start);
    }

    private long stop(Member member) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        member.host.stop(() -> stopped.complete(null));
        long millis = cluster.millisUntil("it has stopped", stopped::isDone);
        member.crash();
        return millis;
    }

    private CompletableFuture<Outcome> read(Member member, int group) {
        // Position 3 is on the way through the log, so the read waits at the start.
        return member.host.queryStale(group, Bytes.EMPTY, 3, CrowdedCluster.LONG.toNanos(), Runnable::run);
    }

    private void allServe(String owner) {
        cluster.millisUntilReady();
        for (int group = 0; group < groups; group++) {
            cluster.await(cluster.submit(group, "dora")).orThrow();
            for (Member member : cluster.members) {
                assertThat(cluster.await(read(member, group)).orThrow().toUtf8())
                        .isEqualTo(owner);
            }
        }
        assertThat(cluster.mostNotReady(3, 1, 2, 3)).isZero();
    }

    private void allReport(String words) {
        cluster.millisUntil(words, () -> cluster.members.stream().allMatch(member -> member.host.conditions().stream()
                .anyMatch(each -> each.code().equals(Condition.STATES_DIFFER)
                        && each.message().contains(words))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void afterOrderlyStopsABugFixKeepsTheOldResultsEvenOverACrash(String protocol) {
        groups = 2;
        sell(protocol, Map.of());

        cluster.members.forEach(this::stop);
        deploy(true);

        allServe(TOLD);
        crashAndDeploy(true);
        allServe(TOLD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void afterACrashChangedCodeServesNothingAndThePreviousCodeIsACure(String protocol) {
        sell(protocol, Map.of());

        crashAndDeploy(true);
        CompletableFuture<Outcome> early = read(cluster.member(1), 0);

        allReport("version()");
        assertThat(cluster.await(early)).isInstanceOf(Outcome.Refused.class);
        assertThat(published).contains(TOLD).doesNotContain(REWRITTEN);
        ClientCore caller = cluster.client(0);
        CompletableFuture<String> error = caller.openSession(Duration.ofSeconds(60), Duration.ofSeconds(3))
                .handle((session, failure) -> String.valueOf(failure));
        assertThat(cluster.await(error))
                .contains("node 1", "reported states-differ", "acknowledged results would change", "concordat status")
                .doesNotContain("replay.accept");
        assertThat(cluster.await(caller.query(Bytes.EMPTY, Duration.ofSeconds(8)))
                        .toString())
                .contains("reported states-differ");
        caller.close();
        crashAndDeploy(false);
        allServe(TOLD);
    }

    /** Requests move the log past checkpoints and due snapshots, although no client is answered. */
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aRewrittenStateGetsNoSnapshotAndNoSignature(String protocol) {
        sell(protocol, Map.of("snapshot.every-bytes", "16KiB", "pbft.checkpoint-interval", "16"));
        crashAndDeploy(true);
        allReport("version()");
        Set<Integer> signers = protocol.equals("pbft") ? watchWhoSignsCheckpoints() : Set.of();

        for (int client = 0; client < 80; client++) {
            CompletableFuture<Outcome> unanswered = cluster.submit(0, "eve");
            cluster.pass(20);
            assertThat(unanswered).isNotDone();
        }
        assertThat(signers).isEmpty();
        cluster.members.forEach(this::stop);
        deploy(false);

        allServe(TOLD);
        assertThat(signers).hasSize(protocol.equals("pbft") ? cluster.members.size() : 0);
    }

    private Set<Integer> watchWhoSignsCheckpoints() {
        int checkpoint = new PbftMessage.Checkpoint(null, null, null, 0).kind();
        Set<Integer> signers = new TreeSet<>();
        cluster.world.network.observe((from, to, frame) -> {
            boolean ofGroup = frame.kind() == Frame.Kind.PEER && frame.group() == 0;
            if (ofGroup && assertDoesNotThrow(() -> Envelope.parse(frame)).kind() == checkpoint) {
                signers.add(from);
            }
        });
        return signers;
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void theOperatorCanAcceptTheNewResults(String protocol) {
        sell(protocol, Map.of("replay.accept", "all"));

        crashAndDeploy(true);

        allServe(REWRITTEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void membersAcceptTheSameResultsWhereverTheyHaveStoppedBefore(String protocol) {
        sell(protocol, Map.of("replay.accept", "all"));
        for (Member member : cluster.members.subList(0, 2)) {
            stop(member);
            member.start();
            cluster.millisUntilReady();
        }
        cluster.await(cluster.submit(0, "eve")).orThrow();

        crashAndDeploy(true);

        allServe(REWRITTEN);
    }

    @Test
    void statusShowsNoHashOfAStateThatTheSavedOneWillReplace() {
        sell("raft", Map.of());
        cluster.pass(1_000);
        ClientCore operator = cluster.client(0);
        StatusReply before = cluster.await(operator.status(1, 0, CrowdedCluster.LONG));
        cluster.members.forEach(this::stop);
        fixed = true;
        cluster.member(1).start();
        cluster.pass(3_000);
        // Without a quorum the replay cannot begin, so these wait for their indexes.
        List<CompletableFuture<StatusReply>> onTheWay = LongStream.range(2, before.getStateIndex())
                .mapToObj(index -> operator.status(1, index, CrowdedCluster.LONG))
                .toList();
        CompletableFuture<StatusReply> after = operator.status(1, before.getStateIndex(), CrowdedCluster.LONG);
        cluster.pass(1_000);

        cluster.member(2).start();

        assertThat(cluster.await(after).getStateHash()).isNotEmpty().isEqualTo(before.getStateHash());
        assertThat(onTheWay).isNotEmpty().allSatisfy(each -> assertThat(
                        cluster.await(each).getStateHash())
                .isEmpty());
    }

    @Test
    void beforeRevisionSevenNothingIsRefused() {
        revision = 6;
        sell("raft", Map.of());

        crashAndDeploy(true);

        allServe(REWRITTEN);
    }

    @Test
    void aDifferenceThatAStopHasSavedIsStillCuredByARestart() {
        deterministic = false;
        sell("pbft", Map.of());
        cluster.members.forEach(this::stop);
        deterministic = true;
        deploy(false);
        allReport("restart the ones that you trust");
        cluster.pass(1_500);

        cluster.members.forEach(this::stop);
        deploy(false);

        allServe(TOLD);
    }

    @Test
    void aStopNeedsNoQuorumAndSlowGroupsShareOneDeadline() {
        groups = 11;
        sell("pbft", Map.of());
        List.of(1, 2).forEach(node -> cluster.member(node).crash());

        assertThat(stop(cluster.member(3))).isLessThanOrEqualTo(200);

        for (int group = 5; group < groups; group++) {
            cluster.slowMachine(group, 60_000);
        }
        assertThat(stop(cluster.member(4))).isBetween(20_000L, 20_300L);
    }

    /** The first buyer gets it. Before the fix, one name makes the machine throw. */
    private final class Seat implements StateMachine {
        private final boolean fixed;
        private final String suffix;
        private StateMap<String> values;

        Seat(boolean fixed, String suffix) {
            this.fixed = fixed;
            this.suffix = suffix;
        }

        @Override
        public void open(KeyedState state) {
            values = new StateMap<>(state, "values", Codec.UTF8);
        }

        @Override
        public Bytes apply(Command command) {
            String buyer = command.bytes().toUtf8();
            if (!fixed && buyer.equals(REWRITTEN)) {
                throw new IllegalStateException("a bug");
            }
            values.put("owner", values.getOrDefault("owner", buyer + suffix));
            return Bytes.EMPTY;
        }

        @Override
        public void settled(long index, long clusterNanos) {
            published.add(values.getOrDefault("owner", ""));
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.utf8(values.getOrDefault("owner", ""));
        }
    }
}
