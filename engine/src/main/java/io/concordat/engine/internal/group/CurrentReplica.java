package io.concordat.engine.internal.group;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replica of a group's present epoch, for other threads. There is none at a new node before it has the state, or
 * during a {@link RollForward}. The frames of clients wait here while one replica replaces another. Thread-safe.
 */
public final class CurrentReplica {
    /** Frames beyond it go to the replica that has left, which refuses them. */
    private static final long WAITING_BYTES = 8 << 20;

    private static final int BYTES_OF_A_TASK = 128;

    private final HostSetup local;
    private final ReplicaHealth health;
    private volatile @Nullable Replica replica;
    private volatile boolean switching;
    private volatile boolean diskFull;

    /** What a retired replica has executed. The reported index must not fall. */
    private volatile long retiredAt;

    private List<Consumer<Replica>> waiting = new ArrayList<>(); // under this
    private long waitingBytes; // under this

    CurrentReplica(HostSetup local, ReplicaHealth health) {
        this.local = local;
        this.health = health;
    }

    public @Nullable Replica get() {
        return replica;
    }

    void ifPresent(Consumer<Replica> action) {
        Replica now = replica;
        if (now != null) {
            action.accept(now);
        }
    }

    void received(ClientConnection client, Frame frame) {
        Replica now = replica;
        if (now == null) {
            NoReplica.answer(client, frame, this::status);
        } else if (!switching || !waits(frame.length(), next -> next.clients().received(client, frame))) {
            Objects.requireNonNullElse(replica, now).clients().received(client, frame);
        }
    }

    void closed(ClientConnection client) {
        if (!switching || !waits(0, next -> next.clients().closed(client))) {
            ifPresent(now -> now.clients().closed(client));
        }
    }

    private synchronized boolean waits(int frameBytes, Consumer<Replica> task) {
        if (!switching || (frameBytes > 0 && waitingBytes > WAITING_BYTES)) {
            return false;
        }
        waitingBytes += frameBytes + BYTES_OF_A_TASK;
        return waiting.add(task);
    }

    /** The replica is about to leave its epoch. */
    void switching() {
        switching = replica != null;
    }

    /** {@code old} has left, and it may take long until the next replica starts. */
    void retired(Replica old) {
        retiredAt = old.applier.applied();
        replica = null;
        health.roleChanged();
    }

    /** On the group's loop. */
    void replace(Replica next) {
        replica = next;
        if (diskFull) {
            next.diskSpace(true);
        }
        for (List<Consumer<Replica>> tasks = takeWaiting(); !tasks.isEmpty(); tasks = takeWaiting()) {
            tasks.forEach(task -> task.accept(next));
        }
        health.roleChanged();
    }

    /** Later frames must not overtake those that wait, so the switch ends only when none is left. */
    private synchronized List<Consumer<Replica>> takeWaiting() {
        List<Consumer<Replica>> taken = waiting;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        switching = !taken.isEmpty();
        return taken;
    }

    void diskSpace(boolean full) {
        diskFull = full;
        ifPresent(now -> now.diskSpace(full));
    }

    /** Without the state hash. */
    StatusReply status() {
        Replica now = replica;
        return now == null
                ? NoReplica.status(local, health.name, health.conditions.all()).toBuilder()
                        .setAppliedIndex(retiredAt)
                        .putAllWarnings(health.conditions.warnings())
                        .build()
                : now.metrics();
    }
}
