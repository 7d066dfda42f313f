package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.HostSetup;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.pbft.UnguardedSigner;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Message;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolStart;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.byzantine.TamperingTransport.Changes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a behaviour can do in one incarnation of its replica. Every deviation from the protocol is counted. */
final class ByzantineReplica {
    final ProtocolStart start;
    final ByzantineContext context;
    /** Signs anything with the key of this member, and nothing with other keys. */
    final UnguardedSigner signer;

    private final RandomSource random;
    private final Runnable deviated;
    private final Consumer<Effect.Send> next;
    private final Supplier<Protocol.Status> status;
    private long now;

    /** {@code next} receives what this behaviour sends: the next behaviour, or the network. */
    ByzantineReplica(
            ProtocolStart start,
            ByzantineContext context,
            Runnable deviated,
            Consumer<Effect.Send> next,
            Supplier<Protocol.Status> status) {
        this.start = start;
        this.signer = new UnguardedSigner(start);
        this.random = start.random().split();
        this.context = context;
        this.deviated = deviated;
        this.next = next;
        this.status = status;
    }

    void at(long moment) {
        now = moment;
    }

    long now() {
        return now;
    }

    /** For reports: its role, and whether it is recovering. */
    String state() {
        Protocol.Status current = status.get();
        return current.role().name().toLowerCase(Locale.ROOT)
                + (current.recovery().isEmpty() ? "" : ", recovering");
    }

    List<Integer> others() {
        return signer.others();
    }

    long view() {
        return status.get().term();
    }

    /** 0 between two views. */
    int primary() {
        return status.get().leader();
    }

    boolean isBackup() {
        return primary() != 0 && primary() != start.self();
    }

    long executed() {
        return status.get().commitIndex();
    }

    /** Names a slot after all decisions, so that the primary cannot drop it as a late copy. */
    Forward forward(Bundle bundle) {
        return new Forward(bundle, executed() + 1);
    }

    boolean chance(int percent) {
        return random.nextLong(100) < percent;
    }

    int below(int bound) {
        return random.below(bound);
    }

    long anyNumber() {
        return random.nextLong();
    }

    /** The digest of nothing. */
    Hash anyHash() {
        return Hash.of(Bytes.wrap(new byte[] {(byte) below(256), (byte) below(256), (byte) below(256)}));
    }

    Bytes anyBytes(int most) {
        byte[] bytes = new byte[below(most + 1)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) random.nextLong();
        }
        return Bytes.wrap(bytes);
    }

    /**
     * Whether {@code member} is in the half of the others that gets different messages. The half is always the same.
     */
    boolean otherHalf(int member) {
        return others().indexOf(member) % 2 == 1;
    }

    /** Sends what a correct replica sends. */
    void pass(Effect.Send send) {
        next.accept(send);
    }

    /** Sends what a correct replica would not send. */
    void send(int to, Message message) {
        deviated();
        next.accept(new Effect.Send(to, message, 0));
    }

    void sendAll(Message message) {
        others().forEach(to -> send(to, message));
    }

    /** Sends {@code other} in place of a correct message, after the same write. */
    void replace(Effect.Send correct, Message other) {
        deviated();
        next.accept(new Effect.Send(correct.to(), other, correct.afterSeq()));
    }

    /** Adds bundles before those of a proposal, if the batch has room. */
    Event withBundles(Event.Proposed proposed, List<Bundle> first) {
        List<Bundle> all = new ArrayList<>(first);
        all.addAll(proposed.bundles());
        long size = all.stream().mapToLong(b -> b.encoded().length() + 4L).sum();
        if (size > start.limits().batchBytes()) {
            return proposed;
        }
        deviated();
        return new Event.Proposed(proposed.proposalId(), proposed.wallMillis(), all);
    }

    /** Counts a deviation that sends nothing. */
    void deviated() {
        deviated.run();
    }

    /** A random sample of everything that was added. */
    static final class Sample<T> {
        private final List<T> kept = new ArrayList<>();
        private final int most;
        private final int percent;

        /** A full sample keeps {@code percent} of the further elements, each in place of another one. */
        Sample(int most, int percent) {
            this.most = most;
            this.percent = percent;
        }

        void add(T element, ByzantineReplica replica) {
            if (kept.size() < most) {
                kept.add(element);
            } else if (percent == 100 || replica.chance(percent)) {
                kept.set(replica.below(most), element);
            }
        }

        boolean isEmpty() {
            return kept.isEmpty();
        }

        T any(ByzantineReplica replica) {
            return kept.get(replica.below(kept.size()));
        }
    }

    /**
     * One way to deviate from the protocol, around a correct replica. Methods that are not overridden change nothing.
     * All but {@link #changes} are only called on the loop of the replica.
     */
    abstract static class Behaviour {
        /** Changes what the correct replica starts with. */
        ProtocolStart start(ProtocolStart start, ByzantineReplica replica) {
            return start;
        }

        /** Changes what the clock of the correct replica shows at {@code now}. */
        long clock(long now, ByzantineReplica replica) {
            return now;
        }

        /** Changes an event for the correct replica; null drops it. */
        @Nullable
        Event receive(Event event, ByzantineReplica replica) {
            return event;
        }

        /** The correct replica sends a message. */
        void send(Effect.Send send, ByzantineReplica replica) {
            replica.pass(send);
        }

        /** About every 10 ms. */
        void tick(ByzantineReplica replica) {}

        /** What the node sends outside the protocol instead of the correct messages; null changes nothing. */
        @Nullable
        Changes changes(HostSetup correct, ByzantineContext context, Runnable deviated) {
            return null;
        }
    }
}
