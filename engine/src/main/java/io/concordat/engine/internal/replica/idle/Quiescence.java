package io.concordat.engine.internal.replica.idle;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Hash;
import io.concordat.config.Membership;
import io.concordat.config.internal.FaultModel;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.intake.NodeBuffers;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.protocol.Protocol;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a replica could sleep: get no ticks, and so send no heartbeats. Other voters must
 * report the same state in their {@link SharedHeartbeats}. Confined to the loop.
 */
public final class Quiescence {

    final ReplicaEpoch epoch;
    private final PeerIncarnations incarnations;
    private final NodeBuffers buffers;
    private final Protocol protocol;
    private final BooleanSupplier unoccupied;
    private final Loop loop;
    private final Runnable wake;
    private final SharedHeartbeats heartbeats;

    private List<Long> state = List.of();
    private @Nullable QuiescentGroup announced;
    private boolean ticksSkipped;

    /**
     * Announces nothing yet.
     *
     * @param unoccupied whether the engine has no work for this replica
     */
    public Quiescence(
            ReplicaEpoch epoch, IdleGroups groups, Protocol protocol, BooleanSupplier unoccupied, ReplicaLoop replica) {
        this.epoch = epoch;
        this.incarnations = groups.incarnations;
        this.buffers = groups.buffers;
        this.protocol = protocol;
        this.unoccupied = unoccupied;
        this.loop = replica.loop;
        this.wake = () -> replica.post(() -> {});
        this.heartbeats = groups.heartbeats();
    }

    /** Before a step: gives the protocol the shared heartbeats that it has missed. Returns whether it has slept. */
    public boolean beforeStep(long now, boolean tick) {
        if (announced == null || !(tick || ticksSkipped)) {
            return false;
        }
        QuiescentGroup.Missed missed = heartbeats.missed(announced);
        missed.reports().forEach((node, at) -> protocol.heardFrom(node, Math.min(at, now)));
        if (ticksSkipped) {
            protocol.sleptUntil(Math.min(missed.watchedUntil(), now));
        }
        return ticksSkipped;
    }

    /** After a tick. {@code restNanos}: how late the next one may come, 0 for a busy replica. */
    void ticked(long restNanos) {
        ticksSkipped = false;
        List<Long> present = restNanos == 0 ? List.of() : present();
        if (!present.equals(state)) {
            withdraw();
            state = present;
        }
        if (announced == null && !state.isEmpty()) {
            announced = new QuiescentGroup(epoch.groupId(), hash(), wake);
            heartbeats.announce(announced, loop, restNanos);
        }
    }

    /** As of the last tick. */
    boolean hasQuiescentState() {
        return !state.isEmpty();
    }

    /** The replica stays awake for a while, or has stopped. The peers wake too. */
    public void withdraw() {
        state = List.of();
        if (announced != null) {
            heartbeats.withdraw(announced);
            announced = null;
        }
    }

    /** It may change with each event. */
    AgreeingVoters agreement() {
        Set<Integer> agreeing = announced == null ? null : heartbeats.agreeing(announced);
        return agreeing != null && present().equals(state) ? agreementOf(agreeing) : AgreeingVoters.TOO_FEW;
    }

    /** The replica skips its ticks from now on. */
    void asleep() {
        ticksSkipped = true;
    }

    private List<Long> present() {
        boolean free = buffers.shares().groups() <= SharedHeartbeat.MOST_STATES && unoccupied.getAsBoolean();
        return free ? protocol.quiescentState() : List.of();
    }

    private AgreeingVoters agreementOf(Set<Integer> agreeing) {
        int leader = protocol.status().leader();
        int voters = 0;
        int equal = 0;
        boolean oneDiffers = false;
        for (Membership.Member voter : epoch.setup().genesis().members()) {
            int node = voter.node();
            voters++;
            if (node == epoch.self() || agreeing.contains(node)) {
                equal++;
            } else if (node == leader) {
                return AgreeingVoters.TOO_FEW;
            } else {
                oneDiffers |= incarnations.connection(node) != null && !doesWithout(node);
            }
        }
        boolean quorum = voters - equal <= FaultModel.of(epoch.everyMember()).tolerated(voters);
        if (!quorum) {
            return AgreeingVoters.TOO_FEW;
        }
        return oneDiffers ? AgreeingVoters.QUORUM : AgreeingVoters.ALL;
    }

    /**
     * Under PBFT, groups that stayed awake for a frozen voter would use up the turns, which the groups need that have
     * it as their primary. Under Raft, those come first anyway.
     */
    private boolean doesWithout(int node) {
        return epoch.everyMember() && heartbeats.doWithout(node);
    }

    private long hash() {
        ByteWriter all = new ByteWriter(64).raw(epoch.groupContext().prefix());
        state.forEach(all::u64);
        return Hash.of(all.toBytes()).bytes().u64(0);
    }
}
