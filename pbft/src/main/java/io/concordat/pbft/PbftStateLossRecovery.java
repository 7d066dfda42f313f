package io.concordat.pbft;

import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.PbftMessage.StateReply;
import io.concordat.pbft.PbftMessage.StateRequest;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A replica that lost its state must not contradict what it signed before:
 *
 * <ul> <li>It signs nothing until a checkpoint is stable beyond every slot that it can have voted on. Meanwhile it
 * executes what others prove to be decided. <li>It votes only in views that are not below any for which it can have
 * signed a VIEW-CHANGE. With a VIEW-CHANGE it promised not to vote in earlier views, and a Byzantine primary may still
 * hold that message.
 * </ul>
 *
 * pbft/README.md explains why both bounds hold.
 */
final class PbftStateLossRecovery {
    private final PbftCore core;
    private final SlotExecution execution;
    private final Checkpoints checkpoints;
    private final ViewChanger changer;
    private final RandomSource random;
    private final SortedMap<Integer, StateReply> replies = new TreeMap<>();
    private boolean lost;
    private String reason = "";
    private long nonce;
    private long askAt = Long.MIN_VALUE; // a monotonic clock may be negative

    PbftStateLossRecovery(
            PbftCore core, SlotExecution execution, Checkpoints checkpoints, ViewChanger changer, RandomSource random) {
        this.core = core;
        this.execution = execution;
        this.checkpoints = checkpoints;
        this.changer = changer;
        this.random = random;
    }

    /**
     * Begins a recovery if records are missing. A log that lost its end may have lost own votes with it, which other
     * replicas cannot send again.
     *
     * @param viewExplained see {@link PbftRecords#explainsView}
     */
    void start(Recovery recovery, boolean viewExplained) {
        if (recovery instanceof Recovery.StateLoss loss) {
            reason = " (" + loss.reason() + ")";
        }
        if (!(recovery instanceof Recovery.Intact) || !viewExplained) {
            begin();
        }
    }

    void begin() {
        lost = true;
        nonce = random.nextLong();
        replies.clear();
        core.view.silent(true);
    }

    boolean lost() {
        return lost;
    }

    /** For the status; empty when nothing is lost. */
    String describe() {
        return lost ? "lost its state" + reason : "";
    }

    /**
     * Whether this replica waits for a stable checkpoint. Before enough others have replied, empty slots for it would
     * only move the required checkpoint further, and their number is limited.
     */
    boolean needsCheckpoint() {
        return core.view.silent() && replies.size() >= core.quorums.quorum();
    }

    /**
     * The highest slot that this replica can have voted on before the loss: it voted within a window above a
     * checkpoint, and a quorum had executed the slots up to that one.
     */
    private long barrier() {
        return smallestBound(replies.values().stream().map(StateReply::index)) + core.config.window();
    }

    /** The first view in which this replica may vote. */
    private long firstView() {
        return firstView(smallestBound(replies.values().stream().map(StateReply::term)));
    }

    /**
     * The first view in which a replica may vote that lost its state, when {@code begun} is the highest view that has
     * begun at a quorum of others. No replica leaves for a view that is further above one that has begun.
     */
    static long firstView(long begun) {
        return begun + 1;
    }

    /** The answers of any quorum are a bound, so this takes the quorum with the smallest ones. */
    private long smallestBound(Stream<Long> answers) {
        return answers.sorted().skip(core.quorums.quorum() - 1L).findFirst().orElse(Long.MAX_VALUE);
    }

    void tick() {
        if (!lost) {
            return;
        }
        if (core.view.silent() && replies.size() < core.quorums.size() - 1 && core.now() >= askAt) {
            askAt = core.now() + core.config.beatNanos();
            core.out.send(new StateRequest(nonce));
        }
        if (needsCheckpoint() && core.slots.low() > barrier()) {
            core.view.silent(false);
            changer.rejoin(firstView());
        }
        lost = core.view.silent() || !core.view.active();
    }

    /** A replica that lost its own state, or is between two views, has no bound for what another one signed. */
    void received(int sender, StateRequest message) {
        StateReply reply = new StateReply(
                core.view.number(),
                Math.max(execution.executed(), checkpoints.highestProved()),
                message.nonce(),
                checkpoints.newest(),
                changer.proofOfView());
        if (!lost && core.view.active() && validate(reply) == null) {
            core.out.send(sender, reply);
        }
    }

    void received(int sender, StateReply message) {
        if (core.view.silent() && message.nonce() == nonce && !core.drops(sender, validate(message))) {
            replies.putIfAbsent(sender, message);
        }
    }

    /** An unproved height or view would keep this replica silent for as long as a Byzantine one likes. */
    private @Nullable String validate(StateReply message) {
        CheckpointCertificate stable = message.stable();
        long proved = stable == null ? core.config.firstIndex() : stable.index();
        if (message.index() < proved || message.index() > proved + core.config.window()) {
            return "slot " + message.index() + " is not within a window above " + proved + ", which is proved";
        }
        String error = stable == null ? null : Certificates.validate(stable, core.quorums);
        return error == null ? Certificates.validate(message.term(), message.changes(), core.quorums) : error;
    }
}
