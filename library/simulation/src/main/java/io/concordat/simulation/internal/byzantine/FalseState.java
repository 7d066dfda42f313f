package io.concordat.simulation.internal.byzantine;

import com.google.protobuf.ByteString;
import io.concordat.batch.Batch;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.HostSetup;
import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.Certificates.CommitCertificate;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Body;
import io.concordat.pbft.PbftMessage.Decided;
import io.concordat.pbft.PbftMessage.Fetch;
import io.concordat.pbft.PbftMessage.Offer;
import io.concordat.pbft.PbftMessage.Stable;
import io.concordat.pbft.PbftMessage.StateReply;
import io.concordat.pbft.UnguardedSigner;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import io.concordat.simulation.internal.byzantine.TamperingTransport.Changes;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import io.concordat.transport.wire.ClientWire;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Behaviours that report a state which the replica does not have. */
final class FalseState {
    private FalseState() {}

    /** B22: reports to each peer, when it connects, a start of that peer that never happened. */
    static final class FalseHello extends Behaviour {
        private static final int AHEAD = 1_000;

        @Override
        Changes changes(HostSetup correct, ByzantineContext context, Runnable deviated) {
            return new Changes() {
                @Override
                public PeerHello hello(int node, PeerHello hello) {
                    deviated.run();
                    SignedStart seen = hello.seen();
                    Bytes signature = seen.signature().isEmpty()
                            ? Bytes.wrap(new byte[SignedStart.SIGNATURE_LENGTH])
                            : seen.signature();
                    return new PeerHello(hello.start(), new SignedStart(seen.boot() + AHEAD, 1, signature));
                }
            };
        }
    }

    /** B20: loses its promises at each restart, and votes as if it had made none. */
    static final class HiddenStateLoss extends Behaviour {
        @Override
        ProtocolStart start(ProtocolStart start, ByzantineReplica replica) {
            if (start.ownMessages().isEmpty()) {
                return start;
            }
            replica.deviated();
            return UnguardedSigner.withoutVotes(start);
        }
    }

    /** B19: changes the last byte of every result, answer and event that it sends to clients. */
    static final class FalseReplies extends Behaviour {
        @Override
        Changes changes(HostSetup correct, ByzantineContext context, Runnable deviated) {
            return new Changes() {
                @Override
                public List<Frame> toClient(Bytes key, Frame frame) {
                    boolean result = frame.kind() == Frame.Kind.REPLIES
                            || frame.kind() == Frame.Kind.QUERY_REPLY
                            || frame.kind() == Frame.Kind.EVENTS;
                    if (!result || frame.payloadLength() == 0) {
                        return List.of(frame);
                    }
                    deviated.run();
                    byte[] payload = frame.joinedPayload().toArray();
                    payload[payload.length - 1] ^= 1;
                    return List.of(Frame.of(frame.kind(), frame.group(), frame.header(), Bytes.wrap(payload)));
                }
            };
        }
    }

    /**
     * B29: replies correctly to commands, and answers each query with its previous answer. A correct replica that is
     * behind gives the same one.
     */
    static final class StaleAnswers extends Behaviour {
        private Bytes newest = Bytes.EMPTY;
        private Bytes previous = Bytes.EMPTY;

        @Override
        Changes changes(HostSetup correct, ByzantineContext context, Runnable deviated) {
            return new Changes() {
                @Override
                public List<Frame> toClient(Bytes key, Frame frame) {
                    if (frame.kind() != Frame.Kind.QUERY_REPLY || frame.payloadLength() == 0) {
                        return List.of(frame);
                    }
                    deviated.run();
                    return List.of(
                            Frame.of(frame.kind(), frame.group(), frame.header(), before(frame.joinedPayload())));
                }
            };
        }

        private synchronized Bytes before(Bytes answer) {
            if (!answer.equals(newest)) {
                previous = newest;
                newest = answer;
            }
            return previous;
        }
    }

    /** B26: sends with each message to a client the events of many sessions that do not exist. */
    static final class FalseEvents extends Behaviour {
        private static final int SESSIONS = 64;

        private long invented;

        @Override
        Changes changes(HostSetup correct, ByzantineContext context, Runnable deviated) {
            return new Changes() {
                @Override
                public List<Frame> toClient(Bytes key, Frame frame) {
                    deviated.run();
                    List<Frame> frames = new ArrayList<>();
                    for (int i = 0; i < SESSIONS; i++) {
                        Bytes session =
                                new ByteWriter(16).u64(-1).u64(++invented).toBytes();
                        Bytes header = Bytes.wrap(ClientWire.Events.newBuilder()
                                .setSession(ByteString.copyFrom(session.toArray()))
                                .setFirstNumber(1)
                                .setCount(1)
                                .build()
                                .toByteArray());
                        Bytes event = new ByteWriter(4).sized(Bytes.EMPTY).toBytes();
                        frames.add(Frame.of(Frame.Kind.EVENTS, frame.group(), header, event));
                    }
                    frames.add(frame);
                    return frames;
                }
            };
        }
    }

    /**
     * B12: reports a false height, so that others ask it for entries. It replies with wrong batches, proofs with one
     * signature, unsigned checkpoints, and the same slot again and again.
     */
    static final class FalseTransfer extends Behaviour {
        private static final int AHEAD = 1_000;
        private static final int ENDLESS = 16;

        @Override
        Event receive(Event event, ByzantineReplica replica) {
            if (event instanceof Event.Received received) {
                if (received.message() instanceof Beat beat && beat.asks()) {
                    serve(received.sender(), beat.index() + 1, replica);
                } else if (received.message() instanceof Fetch fetch) {
                    replica.send(received.sender(), new Body(batch(fetch.index(), replica), fetch.digest()));
                }
            }
            return event;
        }

        private static void serve(int to, long from, ByzantineReplica replica) {
            for (int i = 0; i < ENDLESS; i++) {
                Batch batch = batch(from, replica);
                Statement alone =
                        replica.signer.sign(Phase.COMMIT, replica.view(), from, batch.digest(replica.signer.context()));
                int repeats = replica.signer.faults() * 2 + 1;
                CommitCertificate proof =
                        new CommitCertificate(Collections.nCopies(replica.chance(50) ? repeats : 1, alone));
                replica.send(to, new Decided(proof, batch, true));
            }
            Statement claim = replica.signer.sign(Phase.CHECKPOINT, 0, checkpointAfter(from), replica.anyHash());
            replica.send(
                    to,
                    new Stable(new CheckpointCertificate(
                            claim.index(), replica.anyHash(), replica.anyHash(), 1, List.of(claim, claim, claim))));
        }

        private static CheckpointCertificate other(CheckpointCertificate own) {
            return new CheckpointCertificate(
                    own.index(), own.chain(), Hash.of(own.root().bytes()), own.bytes(), own.statements());
        }

        /** With another content, or larger than what was signed. */
        private static Offer other(Offer own, ByzantineReplica replica) {
            SnapshotId id = own.id();
            return new Offer(
                    own.certificate(),
                    new SnapshotId(
                            id.index(),
                            id.term(),
                            id.hash(),
                            id.root(),
                            replica.anyHash(),
                            replica.chance(50) ? id.bytes() : id.bytes() + replica.below(1 << 30),
                            id.chunks()));
        }

        private static long checkpointAfter(long index) {
            return (index / 64 + 1) * 64;
        }

        private static Batch batch(long index, ByzantineReplica replica) {
            return Batch.of(Math.max(1, index), replica.below(1_000_000), replica.anyNumber() >>> 20, List.of());
        }

        @Override
        void send(Effect.Send send, ByzantineReplica replica) {
            if (send.message() instanceof Beat beat) {
                long height = replica.chance(50) ? beat.index() + replica.below(AHEAD) : replica.below(AHEAD);
                replica.replace(
                        send,
                        new Beat(
                                beat.term(),
                                height,
                                beat.stable(),
                                beat.active(),
                                beat.asks(),
                                beat.waits(),
                                beat.silent(),
                                beat.time()));
            } else if (send.message() instanceof Decided decided) {
                CommitCertificate proof = decided.certificate();
                replica.replace(send, new Decided(proof, batch(proof.index() + replica.below(2), replica), true));
            } else if (send.message() instanceof Stable stable) {
                replica.replace(send, new Stable(other(stable.certificate())));
            } else if (send.message() instanceof Offer offer) {
                replica.replace(
                        send,
                        replica.chance(50) ? new Offer(other(offer.certificate()), offer.id()) : other(offer, replica));
            } else if (send.message() instanceof StateReply reply) {
                replica.replace(
                        send,
                        new StateReply(
                                reply.term() + replica.below(2),
                                reply.index() * (1 + replica.below(AHEAD)),
                                reply.nonce(),
                                reply.stable(),
                                reply.changes()));
            } else {
                replica.pass(send);
            }
        }
    }
}
