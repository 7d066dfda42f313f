package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.handover.EpochMessage.Ended;
import io.concordat.engine.internal.handover.EpochMessage.Entries;
import io.concordat.engine.internal.handover.EpochMessage.Epochs;
import io.concordat.engine.internal.handover.EpochMessage.Known;
import io.concordat.protocol.Message;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import io.concordat.simulation.internal.byzantine.TamperingTransport.Changes;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * B30: forges what proves a handover, and the entries that it serves to learners and to members that have missed the
 * end of an epoch. Random changes of fields seldom get that far: a forgery must be well-formed, and must arrive before
 * the truth.
 */
final class ForgedHandover extends Behaviour {
    @Override
    Changes changes(HostSetup correct, ByzantineContext context, Runnable deviated) {
        return new Forger(correct, new SeededRandom(context.attacks().below(Integer.MAX_VALUE)), deviated);
    }

    private static final class Forger implements Changes {
        /** A receiver ignores the certificates of a forger for a second. */
        private static final long BETWEEN_INVENTIONS_NANOS = 1_100_000_000;

        private final HostSetup setup;
        private final RandomSource random;
        private final Runnable deviated;
        private final ForgedCertificates certificates;
        private final ForgedEntries entries;

        /** Each start uses some of the forgeries, because a member that is caught is not heard for a while. */
        private final boolean invents;

        private final boolean signsWrongly;
        private final double forgedUpdates;

        private final TreeMap<Integer, Long> inventedAt = new TreeMap<>();

        Forger(HostSetup setup, RandomSource random, Runnable deviated) {
            this.setup = setup;
            this.random = random;
            this.deviated = deviated;
            this.certificates = new ForgedCertificates(setup, random);
            this.entries = new ForgedEntries(random);
            this.invents = random.chance(0.4);
            this.signsWrongly = random.chance(0.7);
            this.forgedUpdates = random.below(3) * 0.4;
        }

        @Override
        public synchronized List<Frame> toNode(int node, Frame frame) {
            EngineMessages route = EngineMessages.along(frame, setup.signer());
            if (route == null) {
                return List.of(frame);
            }
            GroupContext context = route.route().context();
            Message correct = EngineMessages.read(frame);
            List<Frame> frames = new ArrayList<>();
            // A tail is fetched from the member whose certificate came first, so it does not wait to be asked.
            EpochUpdate newest = correct instanceof Known ? certificates.newest(context.group()) : null;
            if (newest != null) {
                frames.add(route.write(update(newest, context)));
            }
            Message other = correct == null ? null : instead(correct, node, context);
            frames.add(other == null ? frame : route.write(other));
            if (invents && inventionIsDue(node)) {
                frames.add(route.write(new Epochs(certificates.invented(context))));
                frames.add(route.write(wrongSignature(context.epoch())));
            }
            if (frames.size() > 1 || other != null) {
                deviated.run();
            }
            return frames;
        }

        /** Null if the message stays as it is. */
        private @Nullable Message instead(Message correct, int node, GroupContext context) {
            if (correct instanceof Epochs epochs) {
                certificates.remember(context.group(), epochs.update());
                return update(epochs.update(), context);
            } else if (correct instanceof Ended ended && signsWrongly) {
                return wrongSignature(ended.epoch());
            }
            if (correct instanceof EpochMessage.ReadIndex named) {
                // Too old for a linearizable read, or never reached.
                return new EpochMessage.ReadIndex(named.nonce(), random.chance(0.5) ? Long.MAX_VALUE : 0);
            }
            return correct instanceof Entries answer ? entries.forged(answer, node, context) : null;
        }

        private Epochs update(EpochUpdate real, GroupContext context) {
            return new Epochs(random.chance(forgedUpdates) ? certificates.forged(real, context.group()) : real);
        }

        private Ended wrongSignature(long epoch) {
            return new Ended(epoch, setup.signer().sign(Bytes.utf8("another end of epoch " + epoch)));
        }

        private boolean inventionIsDue(int node) {
            long now = setup.runtime().clock().monotonicNanos();
            Long last = inventedAt.get(node);
            if (last != null && now - last < BETWEEN_INVENTIONS_NANOS) {
                return false;
            }
            inventedAt.put(node, now);
            return true;
        }
    }
}
