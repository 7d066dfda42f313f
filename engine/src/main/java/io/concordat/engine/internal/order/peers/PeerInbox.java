package io.concordat.engine.internal.order.peers;

import io.concordat.engine.internal.loops.SerialExecutor;
import io.concordat.pacing.internal.PeerMemory;
import io.concordat.runtime.HostRuntime;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerReceiver.Flow;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

/** The frames of one peer for one group, from the sockets to the group's loop, in order per lane. Thread-safe. */
final class PeerInbox {
    /** The objects around a waiting frame. Without them, empty frames would be almost free. */
    private static final int FRAME_OVERHEAD = 256;

    final SenderGuard guard;
    final PeerMemory.Part early;

    private final PeerMemory.Part queued;
    private final Map<Lane, Stages> byLane = new EnumMap<>(Lane.class);
    private final Check check;

    private record Stages(VerificationLane connection, SerialExecutor order, Executor results) {}

    /** Verifies a frame and passes it on. {@code taken} must run when the loop has it, or when it is dropped. */
    interface Check {
        void run(Lane lane, Frame frame, Runnable taken);

        /** Whether it is known to take too long for an I/O thread. */
        default boolean isCostly(Frame frame) {
            return false;
        }
    }

    PeerInbox(PeerResources peer, HostRuntime runtime, Check check) {
        this.guard = peer.guard;
        this.early = peer.account.early.newPart();
        this.queued = peer.account.queued.newPart();
        for (Lane lane : Lane.values()) {
            byLane.put(lane, new Stages(peer.connection(lane), peer.newQueue(lane), runtime.newResultQueue()));
        }
        this.check = check;
    }

    static int weight(Frame frame) {
        return frame.length() + FRAME_OVERHEAD;
    }

    /** On an I/O thread. */
    void received(Lane lane, Frame frame, Flow flow) {
        Stages stages = stages(lane);
        int bytes = weight(frame);
        stages.connection().submit(stages.order(), bytes, () -> check.isCostly(frame), flow, () -> {
            stages.connection().settled(bytes);
            verify(lane, frame, bytes);
        });
    }

    /** Takes a frame that has waited for its epoch, and still counts as {@link #early}. */
    void retry(Lane lane, Frame frame) {
        int bytes = weight(frame);
        stages(lane).order().execute(() -> {
            early.giveBack(bytes);
            verify(lane, frame, bytes);
        });
    }

    /** If the loop is too far behind, the frame is dropped: pausing the socket would stop all groups. */
    private void verify(Lane lane, Frame frame, int bytes) {
        if (queued.take(bytes)) {
            check.run(lane, frame, () -> queued.giveBack(bytes));
        }
    }

    /** Runs {@code delivery}, which hands a verified message to the loop. */
    void verified(Lane lane, Runnable delivery) {
        stages(lane).results().execute(delivery);
    }

    private Stages stages(Lane lane) {
        return Objects.requireNonNull(byLane.get(lane));
    }
}
