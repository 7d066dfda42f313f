package io.concordat.engine.internal.idle;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Hash;
import io.concordat.config.Membership;
import io.concordat.config.internal.FaultModel;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.protocol.Protocol;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a replica may sleep: get no ticks, and so send no heartbeats. Its state must have stayed for a
 * while, and all connected voters must report the same one in their {@link SharedHeartbeats}. A voter that lags, or
 * whose release has no shared heartbeats, therefore keeps the group awake. Confined to the loop.
 */
public final class Quiescence {
    /** A group that is used every second does not change the shared heartbeats each time. */
    private static final long STEADY_NANOS = 2_000_000_000L;

    private final ReplicaContext context;
    private final Protocol protocol;
    private final BooleanSupplier unoccupied;
    private final Runnable wake;
    private final SharedHeartbeats heartbeats;

    private List<Long> state = List.of();
    private long since;
    private @Nullable QuiescentGroup announced;
    private boolean ticksSkipped;
    /** 0 until the first sleep: after a start, other groups wait for the turn that this one holds until then. */
    private long steadyNanos;

    /**
     * Announces nothing yet.
     *
     * @param unoccupied whether the engine has no work for this replica
     * @param wake must lead to a call of {@link #permitsSleep} on the loop; any thread
     */
    public Quiescence(
            ReplicaContext context,
            SharedHeartbeats heartbeats,
            Protocol protocol,
            BooleanSupplier unoccupied,
            Runnable wake) {
        this.context = context;
        this.protocol = protocol;
        this.unoccupied = unoccupied;
        this.wake = wake;
        this.heartbeats = heartbeats;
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
    void ticked(long now, long restNanos) {
        ticksSkipped = false;
        List<Long> present = restNanos == 0 ? List.of() : present();
        if (!present.equals(state)) {
            withdraw();
            state = present;
            since = now;
        }
        if (announced == null && !state.isEmpty() && now - since >= steadyNanos) {
            announced = new QuiescentGroup(context.groupId(), hash(), wake);
            heartbeats.announce(announced, context.parts().loop, restNanos);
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

    /** If it does, the caller skips ticks, and asks again after each event. */
    boolean permitsSleep() {
        Set<Integer> agreeing = announced == null ? null : heartbeats.agreeing(announced);
        boolean permits = agreeing != null && present().equals(state) && suffice(agreeing);
        ticksSkipped |= permits;
        steadyNanos = permits ? STEADY_NANOS : steadyNanos;
        return permits;
    }

    private List<Long> present() {
        boolean free = context.groupId() < SharedHeartbeat.MOST_STATES && unoccupied.getAsBoolean();
        return free ? protocol.quiescentState() : List.of();
    }

    /** With a quorum that includes the leader, the group would serve a request now. */
    private boolean suffice(Set<Integer> agreeing) {
        int leader = protocol.status().leader();
        int voters = 0;
        int equal = 0;
        for (Membership.Member voter : context.setup().genesis().members()) {
            int node = voter.node();
            voters++;
            if (node == context.self() || agreeing.contains(node)) {
                equal++;
            } else if (node == leader || context.incarnations().connection(node) != null) {
                return false;
            }
        }
        return voters - equal <= FaultModel.of(context.everyMember()).tolerated(voters);
    }

    private long hash() {
        ByteWriter all = new ByteWriter(64).raw(context.groupContext().prefix());
        state.forEach(all::u64);
        return Hash.of(all.toBytes()).bytes().u64(0);
    }
}
