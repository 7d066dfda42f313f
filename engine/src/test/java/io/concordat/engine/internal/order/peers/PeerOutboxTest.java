package io.concordat.engine.internal.order.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.protocol.Message;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.internal.Envelope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class PeerOutboxTest {
    private final Ed25519Signer signer = new Ed25519Signer(Bytes.wrap(new byte[32]));
    private final Ed25519Verifier verifier = new Ed25519Verifier();
    private final SharedSeals seals = new SharedSeals();
    private final Queue<Runnable> ioThread = new ArrayDeque<>();
    private final List<Frame> sent = new ArrayList<>();
    private boolean active = true;
    private final PeerOutbox.Origin replica = new PeerOutbox.Origin(signer, true, () -> active);

    @Test
    void theWaitingMessagesOfManyGroupsShareSignaturesAndChecks() throws Exception {
        for (int group = 0; group < 40; group++) {
            outbox().send(List.of(vote(replica, group, 0)));
        }
        runIoThread();

        Verifier receiver = new Verifier.CachingVerifier(verifier);
        for (int group = 0; group < 40; group++) {
            Envelope envelope = Envelope.parse(sent.get(group));
            assertThat(envelope.cameAlong(route(group))).isTrue();
            assertThat(envelope.verifiedBy(receiver, signer.publicKey())).isTrue();
        }
        assertThat(signer.signatures()).isEqualTo(3);
        assertThat(verifier.verifications()).isEqualTo(3);
    }

    @Test
    void noSignatureVouchesForAPromiseBeforeItIsSynced() {
        PeerOutbox outbox = outbox();
        outbox.send(List.of(vote(replica, 1, 2), vote(replica, 1, 1), vote(replica, 1, 0)));

        for (int write = 0; write <= 2; write++) {
            outbox.durable(write);
            runIoThread();
            assertThat(sent).hasSize(write + 1);
            assertThat(sent.get(write).header()).isEqualTo(signedAlone(vote(replica, 1, write)));
        }
    }

    @Test
    void eachGroupSignsWithTheKeyOfItsOwnEpoch() throws Exception {
        Ed25519Signer rotated = new Ed25519Signer(Bytes.utf8("k".repeat(32)));
        outbox().send(List.of(vote(replica, 1, 0)));
        outbox().send(List.of(vote(new PeerOutbox.Origin(rotated, true, () -> true), 2, 0)));
        runIoThread();

        assertThat(Envelope.parse(sent.get(0)).verifiedBy(verifier, signer.publicKey()))
                .isTrue();
        assertThat(Envelope.parse(sent.get(1)).verifiedBy(verifier, rotated.publicKey()))
                .isTrue();
    }

    @Test
    void aMessageOfTheEngineIsSignedAlone() {
        PeerOutbox.Outgoing ofEngine = vote(new PeerOutbox.Origin(signer, false, () -> true), 2, 0);
        outbox().send(List.of(vote(replica, 1, 0)));
        outbox().send(List.of(ofEngine));
        runIoThread();

        assertThat(sent.get(1).header()).isEqualTo(signedAlone(ofEngine));
    }

    @Test
    void aReplicaThatHasLeftItsEpochSendsNothing() {
        PeerOutbox outbox = outbox();
        outbox.send(List.of(vote(replica, 1, 0), vote(replica, 1, 1)));
        active = false;
        outbox.durable(1);
        runIoThread();

        assertThat(sent).isEmpty();
    }

    @Test
    void nothingLeavesAfterAFailedWrite() {
        PeerOutbox outbox = outbox();
        outbox.send(List.of(vote(replica, 1, 0), vote(replica, 1, 1)));
        outbox.stop();
        outbox.durable(1);
        outbox.send(List.of(vote(replica, 1, 0)));
        runIoThread();

        assertThat(sent).isEmpty();
    }

    private void runIoThread() {
        while (!ioThread.isEmpty()) {
            ioThread.remove().run();
        }
    }

    private Bytes signedAlone(PeerOutbox.Outgoing out) {
        return Envelope.seal(out.route(), out.message(), signer).header();
    }

    private static Envelope.Route route(int group) {
        return new Envelope.Route(new GroupContext(Bytes.wrap(new byte[16]), group, 0), 1, 11, 2, 22);
    }

    private static PeerOutbox.Outgoing vote(PeerOutbox.Origin origin, int group, long afterSeq) {
        return new PeerOutbox.Outgoing(
                origin, route(group), new Vote(1, 1, afterSeq, Lane.CONTROL, true, Bytes.EMPTY), afterSeq);
    }

    private record Vote(int kind, long term, long index, Lane lane, boolean signed, Bytes body) implements Message {}

    private PeerOutbox outbox() {
        Transport transport = new Transport() {
            @Override
            public void start(PeerReceiver peers, ClientReceiver clients) {}

            @Override
            public void send(int node, Lane lane, Frame frame) {
                sent.add(frame);
            }

            @Override
            public void close() {}
        };
        return new PeerOutbox(transport, ioThread::add, seals);
    }
}
