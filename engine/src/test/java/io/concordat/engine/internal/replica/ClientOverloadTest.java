package io.concordat.engine.internal.replica;

import static io.concordat.engine.internal.replica.ContractNode.CLIENT;
import static io.concordat.engine.internal.replica.ContractNode.OTHER_CLIENT;
import static io.concordat.engine.internal.replica.ContractNode.commands;
import static io.concordat.engine.internal.replica.ContractNode.open;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Protocol.Role;
import io.concordat.transport.Frame;
import io.concordat.transport.wire.ClientWire.StatusReply;
import io.concordat.transport.wire.ClientWire.StatusRequest;
import io.concordat.transport.wire.ClientWire.Submission;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a node answers when it is asked for more than it can hold, and what it holds then. */
class ClientOverloadTest extends ClientTraffic {
    /** A flood of requests for the status once filled the loop's queue, and the leader lost its office. */
    @Test
    void X1_aConnectionHasFewRequestsForTheStatusOpenAndIsNotReadBeyondThem() throws Exception {
        lead();
        Frame request = Frame.of(
                Frame.Kind.STATUS,
                0,
                Bytes.wrap(StatusRequest.newBuilder().setId(1).build().toByteArray()),
                Bytes.EMPTY);
        int sent = 0;
        for (; sent < 1_000 && !client.paused(); sent++) {
            node.transport.clients().received(client, request);
        }
        assertThat(sent).isBetween(10, 20);
        stage.settle();
        assertThat(status()).hasSize(sent);
        assertThat(client.paused()).isFalse();
    }

    @Test
    void X1_requestsThatWaitForAnIndexDoNotKeepOthersFromTheStateHash() throws Exception {
        lead();
        for (int i = 0; i < 300; i++) {
            FakeClient patient = new FakeClient(OTHER_CLIENT);
            node.status(
                    patient,
                    StatusRequest.newBuilder()
                            .setAtIndex(99)
                            .setWaitMillis(60_000)
                            .build());
        }
        node.status(client, StatusRequest.newBuilder().setId(1).build());
        assertThat(status().get(0).getStateHash().isEmpty()).isFalse();
    }

    @Test
    void aClosedConnectionWaitsForNoIndex() throws Exception {
        lead();
        FakeClient patient = new FakeClient(OTHER_CLIENT);
        node.status(
                patient,
                StatusRequest.newBuilder().setAtIndex(99).setWaitMillis(60_000).build());
        node.status(client, StatusRequest.newBuilder().setId(1).build());
        node.transport.clients().closed(patient);
        stage.settle();
        node.status(client, StatusRequest.newBuilder().setId(2).build());
        assertThat(status().get(0).getPendingBytes()).isPositive();
        assertThat(status().get(1).getPendingBytes()).isZero();
    }

    /** Each session once kept its slot until the connection was closed, and a long-lived client was locked out. */
    @Test
    void aClientMayOpenAnyNumberOfSessionsOneAfterTheOther() throws Exception {
        restart(limits(1 << 20, 1 << 20, 4));
        lead();
        for (int i = 1; i <= 30; i++) {
            Bytes nonce = Bundle.nonce(0, i);
            Bytes id = Bundle.sessionId(CLIENT.publicKey(), nonce);
            Bundle.Identity identity = new Bundle.Identity(ContractNode.CLUSTER, 0, id, CLIENT.publicKey());
            node.submit(client, Bundle.open(identity, nonce, 1_000_000, CLIENT::sign));
            commit();
            if (i % 2 == 0) {
                node.submit(client, Bundle.close(identity, CLIENT::sign));
                commit();
            }
        }
        assertThat(client.replies()).noneMatch(reply -> reply.contains("BUSY"));
        node.submit(client, commands(CLIENT, 1, "a"));
        assertThat(client.replies()).as("while another one waits").noneMatch(reply -> reply.contains("BUSY"));
    }

    /** A session that moves to another connection must not count as room on the first one. */
    @Test
    void aClientWithTwoConnectionsDoesNotTakeTheCapacityOfOthers() throws Exception {
        restart(limits(1 << 20, 1 << 20, 4));
        lead();
        FakeClient second = new FakeClient(CLIENT);
        for (int i = 1; i <= 40; i++) {
            Bytes id = Bundle.sessionId(CLIENT.publicKey(), Bundle.nonce(0, i));
            Bundle.Identity session = new Bundle.Identity(ContractNode.CLUSTER, 0, id, CLIENT.publicKey());
            for (FakeClient connection : List.of(client, second)) {
                node.submit(connection, Bundle.keepAlive(session, 1, 0, 0, CLIENT::sign));
                commit();
            }
        }
        FakeClient other = new FakeClient(OTHER_CLIENT);
        node.submit(other, open(OTHER_CLIENT));
        commit();
        assertThat(other.replies()).isNotEmpty().noneMatch(reply -> reply.contains("BUSY"));
    }

    @Test
    void X11_afterBusyLaterNumbersWaitForTheRefusedOne() throws Exception {
        int one = commands(CLIENT, 1, "a").encoded().length();
        restart(limits(1 << 20, 2 * one + one / 2));
        lead();
        node.submit(client, commands(CLIENT, 1, "a"));
        node.submit(client, commands(CLIENT, 2, "b"));
        node.submit(client, commands(CLIENT, 3, "c"));
        assertThat(client.replies()).containsExactly("3+1 BUSY");
        commit();
        node.submit(client, commands(CLIENT, 4, "d"));
        assertThat(client.replies()).last().isEqualTo("4+1 BUSY");
        node.submit(client, commands(CLIENT, 3, "c"));
        node.submit(client, commands(CLIENT, 4, "d"));
        assertThat(client.replies()).as("both are in progress now").last().isEqualTo("4+1 BUSY");
        assertThat(proposedNumbers()).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void whatWasRefusedHereAndAgreedOnThroughOthersIsWaitedForNoMore() throws Exception {
        int one = commands(CLIENT, 1, "a").encoded().length();
        restart(limits(1 << 20, 2 * one + one / 2));
        lead();
        node.submit(client, commands(CLIENT, 1, "a"));
        node.submit(client, commands(CLIENT, 2, "b"));
        node.submit(client, commands(CLIENT, 3, "c"));
        assertThat(client.replies()).containsExactly("3+1 BUSY");
        agree(commands(CLIENT, 3, "c"));
        node.submit(client, commands(CLIENT, 4, "d"));
        assertThat(proposedNumbers()).containsExactly(1L, 2L, 4L);
    }

    @Test
    void theGroupsBoundHoldsForAllSessionsTogetherAndIsGivenBack() throws Exception {
        int one = commands(CLIENT, 1, "a").encoded().length();
        // What a key holds counts twice, by itself and in the whole.
        restart(limits(4 * one + one / 2, 1 << 20));
        lead();
        FakeClient other = new FakeClient(OTHER_CLIENT);
        node.submit(client, commands(CLIENT, 1, "a"));
        node.submit(client, commands(CLIENT, 2, "b"));
        node.submit(other, commands(OTHER_CLIENT, 1, "x"));
        node.submit(other, commands(OTHER_CLIENT, 2, "y"));
        assertThat(other.replies()).containsExactly("2+1 BUSY");
        commit();
        for (int round = 0; round < 20; round++) {
            node.submit(other, commands(OTHER_CLIENT, 1, "x" + round));
            commit();
        }
        assertThat(other.replies().subList(2, 22)).as("never busy again").allMatch(r -> r.contains("SESSION_UNKNOWN"));
    }

    @Test
    void aGreedyKeyLeavesRoomForAnother() throws Exception {
        int one = commands(CLIENT, 1, "a").encoded().length();
        restart(limits(12 * one, 1 << 20));
        lead();
        FakeClient small = new FakeClient(OTHER_CLIENT);
        for (int number = 1; number <= 20; number++) {
            node.submit(client, commands(CLIENT, number, "a"));
        }
        assertThat(client.replies())
                .as("its one session has a third of what there is")
                .hasSize(16)
                .allMatch(r -> r.contains("BUSY"));
        node.submit(small, commands(OTHER_CLIENT, 1, "x"));
        node.submit(small, commands(OTHER_CLIENT, 2, "y"));
        assertThat(small.replies()).as("nothing is refused").isEmpty();
    }

    @Test
    void busySaysWhenToComeAgain() {
        restart(limits(100, 1 << 20));
        lead();
        node.submit(client, commands(CLIENT, 1, "a"));
        Frame busy = client.frames(Frame.Kind.REPLIES).get(0);
        assertThat(FakeClient.parse(busy).getError()).isEqualTo("BUSY");
        assertThat(FakeClient.parse(busy).getRetryAfterMillis()).isBetween(5, 1_000);
    }

    @Test
    void afterBusyAKeepAliveDoesNotLetLaterNumbersIn() throws Exception {
        int one = commands(CLIENT, 1, "a").encoded().length();
        restart(limits(1 << 20, 2 * one + one / 2));
        lead();
        node.submit(client, commands(CLIENT, 1, "a"));
        node.submit(client, commands(CLIENT, 2, "b"));
        node.submit(client, commands(CLIENT, 3, "c"));
        commit();
        node.submit(client, Bundle.keepAlive(ContractNode.identity(CLIENT), 1, 0, 0, CLIENT::sign));
        node.submit(client, commands(CLIENT, 4, "d"));
        assertThat(client.replies()).last().isEqualTo("4+1 BUSY");
    }

    @Test
    void expiredCommandsAreRefusedWithThoseThatFollowThem() throws Exception {
        lead();
        node.disk.hold();
        node.submit(client, commands(CLIENT, 1, "a"));
        node.submit(client, commands(CLIENT, 2, "b"));
        submitWaiting(1, commands(CLIENT, 3, "c"));
        submitWaiting(60_000, commands(CLIENT, 4, "d"));
        FakeClient patient = new FakeClient(OTHER_CLIENT);
        node.submit(patient, commands(OTHER_CLIENT, 1, "x"));
        stage.advance(Duration.ofMillis(50));
        assertThat(client.replies()).containsExactly("3+1 BUSY", "4+1 BUSY");
        assertThat(patient.replies()).isEmpty();
        node.status(client, StatusRequest.newBuilder().setId(1).build());
        assertThat(status().get(0).getExpired()).isPositive();
        submitWaiting(60_000, commands(CLIENT, 5, "e"));
        assertThat(client.replies()).last().as("3 has to come first").isEqualTo("5+1 BUSY");
    }

    /** A client does not send a command again whose result it has. */
    @Test
    void aRefusedLateCopyDoesNotBlockAClientThatHasItsResult() throws Exception {
        refuseLateCopyOfFirstCommand();
        Bundle next =
                Bundle.commands(ContractNode.identity(CLIENT), 2, List.of(Bytes.utf8("next")), 1, 0, CLIENT::sign);
        node.submit(client, next);
        assertThat(client.replies()).as("it is in progress").hasSize(2);
    }

    /** These bundles were signed before the result arrived, so they never acknowledge it. */
    @Test
    void aRefusedLateCopyDoesNotBlockAClientThatRepeatsItsBundlesUnchanged() throws Exception {
        refuseLateCopyOfFirstCommand();
        for (int attempt = 0; attempt < 2; attempt++) {
            node.submit(client, commands(CLIENT, 2, "b"));
            node.submit(client, commands(CLIENT, 3, "c"));
        }
        assertThat(client.replies()).as("the repeats are in progress").endsWith("1+1 BUSY", "2+1 BUSY", "3+1 BUSY");
    }

    private void refuseLateCopyOfFirstCommand() throws Exception {
        lead();
        node.submit(client, commands(CLIENT, 1, "a"));
        commit();
        node.disk.hold();
        FakeClient other = new FakeClient(OTHER_CLIENT);
        node.submit(other, commands(OTHER_CLIENT, 1, "x"));
        node.submit(other, commands(OTHER_CLIENT, 2, "y"));
        submitWaiting(1, commands(CLIENT, 1, "a"));
        stage.advance(Duration.ofMillis(50));
        assertThat(client.replies()).last().isEqualTo("1+1 BUSY");
    }

    private void submitWaiting(int millis, Bundle bundle) {
        Bytes header = Bytes.wrap(
                Submission.newBuilder().setTimeoutMillis(millis).build().toByteArray());
        node.transport.clients().received(client, Frame.of(Frame.Kind.BUNDLE, 0, header, bundle.encoded()));
        stage.settle();
    }

    @Test
    void atRestTheAccountsAreEmpty() throws Exception {
        int one = commands(CLIENT, 1, "a").encoded().length();
        restart(limits(1 << 20, 2 * one + one / 2));
        lead();
        FakeClient again = new FakeClient(CLIENT);
        node.submit(client, open(CLIENT));
        commit();
        node.submit(client, commands(CLIENT, 1, "a"));
        node.submit(again, commands(CLIENT, 1, "a"));
        node.submit(client, commands(CLIENT, 2, "b"));
        node.submit(client, commands(CLIENT, 3, "c"));
        node.submit(
                client,
                Bundle.commands(ContractNode.identity(CLIENT), 4, List.of(Bytes.utf8("d")), 0, 0, OTHER_CLIENT::sign));
        node.query(client, 1, "?");
        node.query(client, 2, "?");
        node.query(client, 3, "?");
        assertThat(pendingBytes()).isPositive();
        commit();
        commit();
        node.emit(node.main(), new Effect.ServeRead(1, 1));
        node.emit(node.main(), new Effect.RefuseRead(2));
        assertThat(pendingBytes()).isZero();
        node.submit(client, commands(CLIENT, 3, "c"));
        node.query(client, 4, "?");
        assertThat(pendingBytes()).isPositive();
        node.emit(node.main(), new Effect.RoleChanged(Role.FOLLOWER, 2, 3));
        assertThat(pendingBytes()).as("also when leadership is lost").isZero();
    }

    private long pendingBytes() throws Exception {
        node.status(client, StatusRequest.newBuilder().setId(9).build());
        List<StatusReply> all = status();
        return all.get(all.size() - 1).getPendingBytes();
    }

    @Test
    void sixteenBadSignaturesEndAConnectionAndGarbageDoesAtOnce() {
        lead();
        for (int i = 0; i < 16; i++) {
            assertThat(client.closedBecause()).isNull();
            node.submit(
                    client,
                    Bundle.commands(
                            ContractNode.identity(CLIENT), 1, List.of(Bytes.utf8("a")), 0, 0, OTHER_CLIENT::sign));
        }
        assertThat(client.closedBecause()).contains("BAD_SIGNATURE");
        FakeClient garbage = new FakeClient(CLIENT);
        node.transport
                .clients()
                .received(garbage, Frame.of(Frame.Kind.BUNDLE, 0, Bytes.EMPTY, Bytes.fromHex("ffffffff00")));
        assertThat(garbage.closedBecause()).contains("MALFORMED");
    }
}
