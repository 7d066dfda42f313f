package io.concordat.simulation.internal.byzantine;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.PreparedCertificate;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Checkpoint;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.ViewChange;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Message;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import io.concordat.transport.Transport.Lane;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Behaviours that send messages which correct replicas must reject. */
final class InvalidMessages {
    private InvalidMessages() {}

    /** B8: sends votes of other members, signed with its own key. */
    static final class ForeignKey extends Behaviour {
        private static final int PERCENT = 20;

        @Override
        void send(Effect.Send send, ByzantineReplica replica) {
            replica.pass(send);
            if (send.message() instanceof Vote vote && replica.chance(PERCENT)) {
                Statement own = vote.statement();
                List<Integer> others = replica.others();
                int name = others.get(replica.below(others.size()));
                replica.replace(
                        send,
                        new Vote(replica.signer.signAs(name, own.phase(), own.view(), own.index(), own.digest())));
            }
        }
    }

    /** B7: repeats its messages with an invalid signature. */
    static final class ForgedSignature extends Behaviour {
        private static final int PERCENT = 20;

        @Override
        void send(Effect.Send send, ByzantineReplica replica) {
            replica.pass(send);
            Message forged = forged(send.message(), replica.below(64));
            if (forged != null && replica.chance(PERCENT)) {
                replica.replace(send, forged);
            }
        }

        private static @Nullable Message forged(Message message, int offset) {
            if (message instanceof Vote m) {
                return new Vote(forged(m.statement(), offset));
            } else if (message instanceof PrePrepare m) {
                return new PrePrepare(forged(m.statement(), offset), m.batch());
            } else if (message instanceof Checkpoint m) {
                return new Checkpoint(forged(m.statement(), offset), m.chain(), m.root(), m.bytes());
            }
            return null;
        }

        private static Statement forged(Statement s, int offset) {
            byte[] bits = s.signature().toArray();
            bits[offset] ^= 4;
            return new Statement(s.phase(), s.view(), s.index(), s.digest(), s.signer(), Bytes.wrap(bits));
        }
    }

    /** B13: sends random bytes as messages of known and unknown kinds. */
    static final class Garbage extends Behaviour {
        private static final int PERCENT = 5;
        private static final int KNOWN_KINDS = 20;
        private static final int MAX_BODY = 2_000;
        private static final int MAX_PAYLOAD = 20_000;

        @Override
        void tick(ByzantineReplica replica) {
            for (int to : replica.others()) {
                if (replica.chance(PERCENT)) {
                    int kind = 1 + replica.below(replica.chance(80) ? KNOWN_KINDS : 255);
                    Lane lane = Lane.values()[replica.below(Lane.values().length)];
                    replica.send(
                            to,
                            new RawMessage(
                                    kind,
                                    replica.anyNumber() >>> replica.below(64),
                                    replica.anyNumber() >>> replica.below(64),
                                    replica.anyBytes(MAX_BODY),
                                    List.of(replica.anyBytes(MAX_PAYLOAD)),
                                    lane));
                }
            }
        }
    }

    /** B14: repeats its messages with a length or a count that is negative, huge or one too many, or cut short. */
    static final class MalformedLengths extends Behaviour {
        private static final int PERCENT = 20;
        private static final int[] LENGTHS = {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, 1 << 30, 0x00FF_FFFF, 0, 1};

        @Override
        void send(Effect.Send send, ByzantineReplica replica) {
            replica.pass(send);
            if (replica.chance(PERCENT)) {
                Message correct = send.message();
                Bytes payload = Bytes.concat(correct.payload().toArray(Bytes[]::new));
                boolean inPayload = payload.length() >= 4 && replica.chance(70);
                replica.replace(
                        send,
                        inPayload
                                ? RawMessage.like(correct, correct.body(), damaged(payload, replica))
                                : RawMessage.like(correct, damaged(correct.body(), replica), payload));
            }
        }

        private static Bytes damaged(Bytes bytes, ByzantineReplica replica) {
            if (bytes.length() < 4) {
                return replica.anyBytes(64);
            }
            if (replica.chance(20)) {
                return bytes.slice(0, replica.below(bytes.length()));
            }
            byte[] copy = bytes.toArray();
            int at = replica.below(Math.min(copy.length, 200) - 3);
            int length = LENGTHS[replica.below(LENGTHS.length)];
            for (int i = 0; i < 4; i++) {
                copy[at + i] = (byte) (length >>> (24 - 8 * i));
            }
            return Bytes.wrap(copy);
        }
    }

    /**
     * B21: repeats its messages with a small change, signed again: the next or previous view or slot, the other phase,
     * the digest of an earlier message, or one certificate less.
     */
    static final class Mutation extends Behaviour {
        private static final int PERCENT = 20;

        private Hash before = Hash.ZERO;

        @Override
        void send(Effect.Send send, ByzantineReplica replica) {
            replica.pass(send);
            if (replica.chance(PERCENT)) {
                Message other = changed(send.message(), replica);
                if (other != null) {
                    replica.replace(send, other);
                }
            }
        }

        private @Nullable Message changed(Message message, ByzantineReplica replica) {
            if (message instanceof Vote vote) {
                return new Vote(changed(vote.statement(), replica));
            }
            if (message instanceof PrePrepare proposal) {
                return new PrePrepare(changed(proposal.statement(), replica), proposal.batch());
            }
            if (message instanceof Checkpoint checkpoint) {
                return new Checkpoint(
                        changed(checkpoint.statement(), replica),
                        checkpoint.chain(),
                        checkpoint.root(),
                        checkpoint.bytes());
            }
            if (message instanceof ViewChange change) {
                return changed(change, replica);
            }
            return null;
        }

        private Statement changed(Statement own, ByzantineReplica replica) {
            long step = replica.chance(50) ? 1 : -1;
            Phase phase = own.phase();
            long view = own.view();
            long index = own.index();
            Hash digest = own.digest();
            switch (replica.below(4)) {
                case 0 -> view = Math.max(0, view + step);
                case 1 -> index = Math.max(0, index + step);
                case 2 -> phase = phase == Phase.PREPARE ? Phase.COMMIT : phase == Phase.COMMIT ? Phase.PREPARE : phase;
                default -> digest = before;
            }
            before = own.digest();
            return replica.signer.sign(phase, view, index, digest);
        }

        private static Message changed(ViewChange own, ByzantineReplica replica) {
            List<PreparedCertificate> prepared = new ArrayList<>(own.prepared());
            long view = own.statement().view();
            long index = own.statement().index();
            switch (replica.below(3)) {
                case 0 -> view = Math.max(1, view + (replica.chance(50) ? 1 : -1));
                case 1 -> index = Math.max(0, index + (replica.chance(50) ? 64 : -64));
                default -> {
                    if (!prepared.isEmpty()) {
                        prepared.remove(replica.below(prepared.size()));
                    }
                }
            }
            return replica.signer.change(view, index, own.stable(), prepared);
        }
    }

    /** Any bytes as a message. */
    record RawMessage(int kind, long term, long index, Bytes body, List<Bytes> payload, Lane lane) implements Message {
        static RawMessage like(Message message, Bytes body, Bytes payload) {
            List<Bytes> parts = payload.isEmpty() ? List.of() : List.of(payload);
            return new RawMessage(message.kind(), message.term(), message.index(), body, parts, message.lane());
        }

        @Override
        public boolean signed() {
            return false;
        }
    }

    /** B10: votes for random digests, and sends proposals with the digest of another batch. */
    static final class WrongDigest extends Behaviour {
        private static final int PERCENT = 50;

        @Override
        void send(Effect.Send send, ByzantineReplica replica) {
            if (send.message() instanceof Vote vote) {
                Statement own = vote.statement();
                replica.replace(
                        send, new Vote(replica.signer.sign(own.phase(), own.view(), own.index(), replica.anyHash())));
                // Also for the slot before it, where correct members have voted for another digest.
                Statement next =
                        replica.signer.sign(Phase.PREPARE, own.view(), Math.max(1, own.index() - 1), replica.anyHash());
                replica.replace(send, new Vote(next));
            } else if (send.message() instanceof PrePrepare proposal && replica.chance(PERCENT)) {
                Statement own = proposal.statement();
                Statement other = replica.signer.sign(Phase.PRE_PREPARE, own.view(), own.index(), replica.anyHash());
                replica.replace(send, new PrePrepare(other, proposal.batch()));
            } else {
                replica.pass(send);
            }
        }
    }
}
