package io.concordat.simulation;

import static io.concordat.simulation.CrowdedCluster.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateOutbox;
import io.concordat.api.internal.OutboxName;
import io.concordat.api.internal.OutboxPage;
import io.concordat.api.internal.OutboxRequest;
import io.concordat.api.internal.OutboxRequest.Acknowledge;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.internal.session.ClientSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which messages a member gives to its relay, and when. */
class ConfirmedOutboxTest {
    /** The first group never sleeps. */
    private static final int GROUP = 1;

    private static final OutboxName OUT = new OutboxName("out", null);

    private CrowdedCluster cluster;

    /** This member executes the next command wrongly. */
    private int wrongMember;

    private final class Sender implements StateMachine {
        private final int node;
        private StateOutbox<String> outbox;

        Sender(int node) {
            this.node = node;
        }

        @Override
        public void open(KeyedState state) {
            outbox = new StateOutbox<>(state, "out", Codec.UTF8).trustingMembers();
        }

        @Override
        public Bytes apply(Command command) {
            if (node == wrongMember) {
                wrongMember = 0;
                outbox.add("wrong", command);
            }
            outbox.add(command.bytes().toUtf8(), command);
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** Returns the leader. */
    private int start(String protocol) {
        cluster = new CrowdedCluster(protocol, 2, Map.of(), new CrowdedCluster.Hosting() {
            @Override
            public StateMachine machine(int node, int group, StateMachine usual) {
                return new Sender(node);
            }
        });
        cluster.millisUntilReady();
        return cluster.member(1).host.status(GROUP).leader();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aMessageOfASleepingGroupIsConfirmedOnRequestEvenWithAMemberDown(String protocol) {
        int leader = start(protocol);
        for (int i = 0; i < 6; i++) {
            if (i == 3) {
                cluster.member(leader % 3 + 1).crash();
            }
            cluster.pass(10_000);
            assertThat(IntStream.range(0, 10)
                            .anyMatch(each -> !cluster.groupsThatSend(1_150).contains(GROUP)))
                    .as("the group skips a round of fingerprints")
                    .isTrue();
            String message = "message " + i;
            cluster.await(cluster.submit(GROUP, message)).orThrow();
            assertThat(cluster.millisUntil("it is confirmed", () -> read(leader).contains(message)))
                    .isLessThanOrEqualTo(400);
        }
    }

    @Test
    void aVoterThatIsBehindConfirmsAMessageWithoutASecondRequest() {
        int leader = start("raft");
        ClientSession session = cluster.await(cluster.client(GROUP).openSession(Duration.ofMinutes(1), LONG));
        for (int i = 0; i < 5; i++) {
            CompletableFuture<Outcome> submitted = session.submit(Bytes.utf8("message " + i), LONG);
            // The followers learn of the commit later than the client.
            while (!submitted.isDone()) {
                cluster.pass(1);
            }
            CompletableFuture<Outcome> unused = beginRead(leader, 0);
            cluster.pass(50);
            assertThat(read(leader)).hasSize(i + 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aWrongMessageNeverLeaves(String protocol) {
        int leader = start(protocol);
        cluster.pass(2_000);
        wrongMember = leader;

        CompletableFuture<Outcome> submitted = cluster.submit(GROUP, "a");

        cluster.millisUntil("the member is outvoted", () -> {
            assertThat(read(leader)).isEmpty();
            return submitted.isDone() && cluster.member(leader).notReady() > 0;
        });
        cluster.millisUntil(
                "another has the right message", () -> read(leader % 3 + 1).equals(List.of("a")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aRightMessageWaitsUntilAQuorumHasIt(String protocol) {
        int leader = start(protocol);
        CrowdedCluster.Member absent = cluster.member(leader % 3 + 1);
        absent.crash();
        wrongMember = absent.number % 3 + 1;
        cluster.await(cluster.submit(GROUP, "a")).orThrow();
        for (int i = 0; i < 30; i++) {
            assertThat(read(leader)).isEmpty();
            cluster.pass(100);
        }

        absent.start();

        cluster.millisUntil("it is confirmed", () -> read(leader).equals(List.of("a")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aRelayThatHasCaughtUpAsksNobody(String protocol) {
        int leader = start(protocol);
        cluster.await(cluster.submit(GROUP, "a")).orThrow();
        cluster.millisUntil("it is confirmed", () -> read(leader).contains("a"));
        cluster.millisUntil("the group is silent during a read", () -> {
            CompletableFuture<Outcome> reading = beginRead(leader, 0);
            return !cluster.groupsThatSend(1_150).contains(GROUP) && reading.isDone();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void onlyAnAcknowledgementThatAVoterHasSealedForItsHistoryRemovesAMessage(String protocol) throws Exception {
        int leader = start(protocol);
        cluster.await(cluster.submit(GROUP, "a")).orThrow();
        cluster.millisUntil("it is confirmed", () -> read(leader).contains("a"));
        Bytes history = page(leader, 0).history();
        Acknowledge sealed = sealed(leader, history, 1);

        assertThat(submit(sealed.withSeal(Bytes.EMPTY))).asString().contains("WRONG_IDENTITY");
        assertThat(submit(sealed.withSeal(sealed(leader, history, 0).seal())))
                .asString()
                .contains("WRONG_IDENTITY");
        assertThat(submit(sealed(leader, history.slice(0, 8), 1))).asString().contains("CAS_MISMATCH");
        assertThat(submit(sealed(leader, history, 2))).asString().contains("CAS_MISMATCH");
        assertThat(read(leader)).containsExactly("a");

        submit(sealed).orThrow();
        cluster.millisUntil("it has left", () -> read(leader).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aRestartOfTheMembersBeginsANewHistoryAndWaitingMessagesKeepTheirs(String protocol) throws Exception {
        int leader = start(protocol);
        cluster.await(cluster.submit(GROUP, "a")).orThrow();
        cluster.await(cluster.submit(GROUP, "b")).orThrow();
        cluster.millisUntil("both are confirmed", () -> read(leader).contains("b"));
        OutboxPage before = page(leader, 0);

        int members = protocol.equals("raft") ? 3 : 4;
        IntStream.rangeClosed(1, members).forEach(node -> cluster.member(node).crash());
        IntStream.rangeClosed(1, members).forEach(node -> cluster.member(node).start());
        cluster.millisUntilReady();
        cluster.await(cluster.submit(GROUP, "c")).orThrow();
        cluster.millisUntil("it is confirmed", () -> !page(leader, 2).messages().isEmpty());

        assertThat(page(leader, 0))
                .isEqualTo(new OutboxPage("", true, OutboxPage.Rest.MORE, before.history(), before.messages()));
        assertThat(page(leader, 2).history()).isNotEqualTo(before.history());
    }

    private Bytes ask(int node, OutboxRequest request) {
        return cluster.await(
                        cluster.member(node).host.queryStale(GROUP, request.encode(), 0, LONG.toNanos(), Runnable::run))
                .orThrow();
    }

    private OutboxPage page(int node, long after) {
        try {
            return OutboxPage.decode(ask(node, new OutboxRequest.ReadAhead(OUT, after, 0, 1 << 20)));
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    private Acknowledge sealed(int node, Bytes history, long through) throws MalformedException {
        return (Acknowledge) OutboxRequest.decode(ask(node, new OutboxRequest.Seal(OUT, history, through)));
    }

    private Outcome submit(Acknowledge request) {
        ClientSession session = cluster.await(cluster.client(GROUP).openSession(Duration.ofMinutes(1), LONG));
        return cluster.await(session.submit(request.encode(), LONG));
    }

    private CompletableFuture<Outcome> beginRead(int node, long after) {
        Bytes request = new OutboxRequest.ReadAhead(OUT, after, 0, 1 << 20).encode();
        return cluster.member(node).host.queryStale(GROUP, request, 0, LONG.toNanos(), Runnable::run);
    }

    /** Empty if the member refuses. */
    private List<String> read(int node) {
        List<String> messages = new ArrayList<>();
        try {
            for (boolean more = true;
                    more && cluster.await(beginRead(node, messages.size())) instanceof Outcome.Reply reply; ) {
                OutboxPage page = OutboxPage.decode(reply.bytes());
                for (ByteReader in = new ByteReader(page.messages()); in.remaining() > 0; ) {
                    assertThat(in.u64()).isEqualTo(messages.size() + 1);
                    messages.add(in.sized(in.remaining()).toUtf8());
                }
                more = page.rest() == OutboxPage.Rest.MORE;
            }
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
        return messages;
    }
}
