package io.concordat.engine.internal.replica;

import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.text.internal.Logs;
import org.slf4j.Logger;

/**
 * Whether a replica has lost promises that it made. The disk stores a loss, so that a restart does not hide it, and
 * the operator is warned, because a second loss may be one too many. Confined to the replica's loop.
 */
final class StateLossMonitor {
    private static final Logger LOG = Logs.of(StateLossMonitor.class);

    private final ReplicaEpoch epoch;
    private final LogWriter writer;
    private final PeerIncarnations incarnations;
    private final Protocol protocol;
    private boolean lost;

    /** Whether the disk says that promises are missing. */
    private boolean stored;

    /**
     * The end of the log when the protocol had recovered, or -1. The lost disk may have voted in the next epoch, so the
     * loss ends only when this much is executed and the epoch goes on.
     */
    private long recoveredAt = -1;

    /** Begins with a loss that the log or the protocol has detected at the start. */
    StateLossMonitor(ReplicaEpoch epoch, LogWriter writer, PeerIncarnations incarnations, Protocol protocol) {
        this.epoch = epoch;
        this.writer = writer;
        this.incarnations = incarnations;
        this.protocol = protocol;
        this.stored = epoch.opened().recovery() instanceof Recovery.StateLoss;
        if (protocol.status().stateLost() && !stored) {
            suspected();
        }
        settle();
    }

    /** Stores a loss on disk. A rollback is stored before the protocol learns of it. */
    void suspected() {
        stored = true;
        recoveredAt = -1;
        writer.stateLost(epoch.opened().log());
    }

    /** The protocol has taken the suspicion, or has stopped. */
    void settle() {
        if (!lost && !whole()) {
            begin();
        }
    }

    /** The protocol has detected the loss from a message. */
    void noticed() {
        if (!lost) {
            suspected();
            begin();
        }
    }

    boolean promisesMissing() {
        return stored;
    }

    /** After each step. {@code executed}: the last executed entry that has not ended the epoch. */
    void stepped(long executed) {
        noteRecovery();
        if (recoveredAt >= 0
                && executed >= Math.min(recoveredAt, protocol.status().lastIndex())) {
            recoveredAt = -1;
            stored = false;
            writer.recovered(epoch.opened().log(), incarnations.recovered());
        }
    }

    private void noteRecovery() {
        if (lost && whole()) {
            lost = false;
            recoveredAt = protocol.status().lastIndex();
            LOG.info(
                    "group {}: this replica has recovered its state and takes part again",
                    epoch.group().name());
        }
    }

    private void begin() {
        lost = true;
        if (epoch.setup().genesis().members().size() == 1) {
            LOG.error(
                    "group {}: its only member lost its disk state ({}), and there is no other member to"
                            + " recover from. Mount its volume, restore a backup, or create a new group",
                    epoch.group().name(),
                    protocol.status().recovery());
            return;
        }
        LOG.warn(
                "group {}: this replica lost its disk state ({}). It does not count towards the quorum until the"
                        + " other members have confirmed its recovery. Avoid taking another disk offline",
                epoch.group().name(),
                protocol.status().recovery());
    }

    private boolean whole() {
        return protocol.status().recovery().isEmpty();
    }
}
