package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.PreparedCertificate;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Checkpoint;
import io.concordat.pbft.PbftMessage.Fetch;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.StateRequest;
import io.concordat.pbft.PbftMessage.ViewChange;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.pbft.UnguardedSigner;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Message;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Behaviours that send old, useless or too many messages. */
final class ExcessMessages {
    private ExcessMessages() {}

    /** B16: sends messages for views and slots in the far future. A receiver must not store them all. */
    static final class FarFuture extends Behaviour {
        private static final int PERCENT = 20;
        private static final long FAR = 1L << 40;

        @Override
        void tick(ByzantineReplica replica) {
            for (int to : replica.others()) {
                if (replica.chance(PERCENT)) {
                    replica.send(to, next(replica));
                }
            }
        }

        private static Message next(ByzantineReplica replica) {
            UnguardedSigner signer = replica.signer;
            long slot = replica.executed() + 129 + (replica.anyNumber() & (replica.chance(50) ? 0xFF : FAR - 1));
            long view = replica.view() + 1 + (replica.anyNumber() & (replica.chance(50) ? 3 : FAR - 1));
            return switch (replica.below(6)) {
                case 0 -> new Vote(signer.sign(Phase.PREPARE, replica.view(), slot, replica.anyHash()));
                case 1 -> new Vote(signer.sign(Phase.COMMIT, view, slot, replica.anyHash()));
                case 2 -> signer.change(view, 1, null, List.of());
                case 3 -> signer.newView(view, List.of(signer.change(view, 1, null, List.of())));
                case 4 -> {
                    long at = slot / 64 * 64;
                    Hash hash = replica.anyHash();
                    yield new Checkpoint(
                            signer.sign(Phase.CHECKPOINT, 0, at, CheckpointCertificate.digest(at, hash, hash, 1)),
                            hash,
                            hash,
                            1);
                }
                default -> signer.proposal(replica.chance(50) ? replica.view() : view, Batch.of(slot, 0, 0, List.of()));
            };
        }
    }

    /**
     * B15: sends as many valid messages as it may: new votes, which each cost a signature check, and requests, which
     * each cost a reply.
     */
    static final class Flood extends Behaviour {
        private static final int KEPT = 64;
        private static final int SLOTS = 100;

        private final Sample<Message> own = new Sample<>(KEPT, 100);
        private final Sample<Message> requests = new Sample<>(KEPT, 100);
        private final Pace pace = new Pace();

        @Override
        void send(Effect.Send send, ByzantineReplica replica) {
            replica.pass(send);
            own.add(send.message(), replica);
        }

        @Override
        Event receive(Event event, ByzantineReplica replica) {
            if (event instanceof Event.Received received && received.message() instanceof PrePrepare proposal) {
                requests.add(new Fetch(proposal.index(), proposal.statement().digest()), replica);
            }
            return event;
        }

        @Override
        void tick(ByzantineReplica replica) {
            for (long due = pace.due(replica, 1); due > 0; due--) {
                replica.sendAll(next(replica));
            }
        }

        private Message next(ByzantineReplica replica) {
            int which = replica.below(6);
            if (which == 0 && !own.isEmpty()) {
                return own.any(replica);
            }
            if (which == 1 && !requests.isEmpty()) {
                return requests.any(replica);
            }
            if (which == 2) {
                return new Beat(replica.view(), replica.below(100), 1, true, true, true, true, replica.below(100));
            }
            if (which == 3) {
                return new StateRequest(replica.anyNumber());
            }
            if (which == 4) {
                return new Beat(replica.view(), replica.executed(), 1, true, false, false, false, 0);
            }
            long slot = Math.max(1, replica.executed() - SLOTS + replica.below(2 * SLOTS));
            return new Vote(replica.signer.sign(Phase.COMMIT, replica.view(), slot, replica.anyHash()));
        }
    }

    /**
     * B25: proposes and forwards bundles that clients signed long ago: opened, renewed and closed sessions, and their
     * commands.
     */
    static final class OldBundles extends Behaviour {
        private static final int KEPT = 256;
        private static final int KEEP_PERCENT = 10;
        private static final int PERCENT = 10;

        private static final int BURST_TICKS = 50;
        private static final int PERIOD_TICKS = 300;

        private final Sample<Bundle> old = new Sample<>(KEPT, KEEP_PERCENT);
        /** By session. They are too rare for the sample, and must be repeated before the session expires. */
        private final SortedMap<Bytes, Bundle> keepAlives = new TreeMap<>();

        private @Nullable Bundle burst;
        private long ticks;

        @Override
        Event receive(Event event, ByzantineReplica replica) {
            if (event instanceof Event.Received received && received.message() instanceof PrePrepare proposal) {
                proposal.batch().bundles().forEach(b -> keep(b, replica));
            } else if (event instanceof Event.Proposed proposed) {
                proposed.bundles().forEach(b -> keep(b, replica));
                return again(proposed, replica);
            }
            return event;
        }

        private void keep(Bundle bundle, ByzantineReplica replica) {
            old.add(bundle, replica);
            if (bundle.kind() == Bundle.Kind.KEEP_ALIVE && keepAlives.size() < KEPT) {
                keepAlives.putIfAbsent(bundle.session(), bundle);
            }
        }

        private Event again(Event.Proposed proposed, ByzantineReplica replica) {
            Bundle first = old.isEmpty() ? null : old.any(replica);
            if (first == null || proposed.bundles().contains(first) || !replica.chance(PERCENT)) {
                return proposed;
            }
            return replica.withBundles(proposed, List.of(first));
        }

        @Override
        void tick(ByzantineReplica replica) {
            if (!old.isEmpty() && replica.chance(PERCENT)) {
                replica.sendAll(replica.forward(old.any(replica)));
            }
            long phase = ++ticks % PERIOD_TICKS;
            if (phase == 0 && !old.isEmpty()) {
                burst = old.any(replica);
                keepAlives.values().forEach(bundle -> replica.sendAll(replica.forward(bundle)));
            }
            if (phase < BURST_TICKS && burst != null) {
                // As copies that a slow link has held back. With a false slot, only the allowance would limit them.
                replica.sendAll(new Forward(burst, 1));
            }
        }
    }

    /** B9: repeats old messages of all members, and its votes as if signed for another cluster, group or epoch. */
    static final class Replay extends Behaviour {
        private static final int KEPT = 256;
        private static final int KEEP_PERCENT = 10;
        private static final int PERCENT = 10;

        private final Sample<Message> old = new Sample<>(KEPT, KEEP_PERCENT);

        @Override
        Event receive(Event event, ByzantineReplica replica) {
            if (event instanceof Event.Received received) {
                old.add(received.message(), replica);
            }
            return event;
        }

        @Override
        void send(Effect.Send send, ByzantineReplica replica) {
            replica.pass(send);
            old.add(send.message(), replica);
            if (send.message() instanceof Vote vote && replica.chance(PERCENT)) {
                Statement own = vote.statement();
                replica.replace(
                        send,
                        new Vote(replica.signer.signFor(
                                elsewhere(replica), own.phase(), own.view(), own.index(), own.digest())));
            }
        }

        private static GroupContext elsewhere(ByzantineReplica replica) {
            GroupContext here = replica.signer.context();
            return switch (replica.below(3)) {
                case 0 ->
                    new GroupContext(
                            replica.anyHash().bytes().slice(0, here.cluster().length()), here.group(), here.epoch());
                case 1 -> new GroupContext(here.cluster(), here.group() + 1, here.epoch());
                default -> new GroupContext(here.cluster(), here.group(), here.epoch() + 1);
            };
        }

        @Override
        void tick(ByzantineReplica replica) {
            for (int to : replica.others()) {
                if (!old.isEmpty() && replica.chance(PERCENT)) {
                    replica.send(to, old.any(replica));
                }
            }
        }
    }

    /**
     * B27: sends long VIEW-CHANGE messages. All signatures are valid, but they prove nothing because all are its own.
     */
    static final class UselessProofs extends Behaviour {
        private static final int PERCENT = 1;
        /** With three signatures each, more than a replica may verify for one message. */
        private static final int SLOTS = 600;

        private static final int FIRST_SLOT = 2;

        @Override
        void tick(ByzantineReplica replica) {
            if (!replica.chance(PERCENT)) {
                return;
            }
            UnguardedSigner signer = replica.signer;
            Hash digest = replica.anyHash();
            List<PreparedCertificate> prepared = new ArrayList<>();
            for (int slot = FIRST_SLOT; slot < FIRST_SLOT + SLOTS; slot++) {
                Statement proposal = signer.sign(Phase.PRE_PREPARE, replica.view(), slot, digest);
                Statement prepare = signer.sign(Phase.PREPARE, replica.view(), slot, digest);
                Statement other = signer.sign(Phase.PREPARE, replica.view() + 1, slot, digest);
                prepared.add(new PreparedCertificate(proposal, List.of(prepare, other)));
            }
            ViewChange change = signer.change(replica.view() + 1, 1, null, prepared);
            replica.sendAll(change);
        }
    }
}
