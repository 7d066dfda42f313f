package io.concordat.protocol;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.List;

/** What a protocol asks its replica to do. Plain data. */
public sealed interface Effect {
    record Write(LogWrite write) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** {@code afterSeq}: the write that must be durable before the message leaves; 0 if it promises nothing. */
    record Send(int to, Message message, long afterSeq) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** Reads entries {@code from..to} inclusive: at most {@code maxBytes}, but at least one entry if there is one. */
    record ReadLog(long token, long from, long to, int maxBytes) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /**
     * Reads records {@code from..to} of {@code kind}, which is not {@link RecordKind#BATCH}: at most {@code maxBytes}.
     */
    record ReadRecords(long token, RecordKind kind, long from, long to, int maxBytes) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** Computes the root hash of the state at {@code index}. Comes before the {@link Apply} that reaches this index. */
    record ReadRoot(long index) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /**
     * Executes committed entries in order. With {@link PromiseRules#logsPrecedeCommitment} they are durable here;
     * otherwise a quorum has them on disk.
     */
    record Apply(List<LogEntry> entries) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /**
     * The read is linearizable once {@code index} is applied. Where every member replies, that holds only for equal
     * answers of a quorum.
     */
    record ServeRead(long readId, long index) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** This replica cannot confirm the read; the client should ask another one. */
    record RefuseRead(long readId) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** The proposal is in the log at this index; its outcome is decided there. */
    record Accepted(long proposalId, long index, long term) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** At a leader: {@code member} has forwarded a bundle, which should wait for a batch like those of clients. */
    record Forwarded(int member, Bundle bundle) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** The proposal was rejected. Nothing of it is in the log. */
    record Refused(long proposalId) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /**
     * {@code leader} is 0 while unknown. Proposals of earlier terms that have no result yet have an unknown outcome.
     *
     * @param reason why this member gave up its last leader, for the log; empty when another member caused the change
     */
    record RoleChanged(Role role, long term, int leader, String reason) implements Effect {
        public RoleChanged(Role role, long term, int leader) {
            this(role, term, leader, "");
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /**
     * Fetches snapshot {@code id} from any of {@code sources}, verifies every chunk and the root, and syncs it. Neither
     * log nor state change. {@link Event.SnapshotReady} or {@link Event.SnapshotFailed} follows. At most one install
     * runs: a later one replaces it and reuses what was fetched for the same id.
     */
    record InstallSnapshot(SnapshotId id, List<Integer> sources) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** The snapshot of {@link InstallSnapshot} is no longer needed, because log entries have arrived instead. */
    record AbandonInstall(SnapshotId id) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /**
     * Replaces the state machine's state by this snapshot, after write {@code afterSeq} is synced and all earlier
     * entries are executed; then {@link Event.SnapshotInstalled} follows. The write moves the start of the log behind
     * the snapshot, so a crash at any moment restarts with the new state.
     */
    record SwapState(SnapshotMark mark, long afterSeq) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /**
     * The write of this step deletes the log up to {@code index} and marks the newest snapshot. Older snapshots may be
     * deleted when no transfer uses them.
     */
    record Compact(long index) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /**
     * Writes a snapshot when all entries so far are executed. {@link Event.SnapshotReady} follows, for the newest
     * snapshot if it is still current, or {@link Event.SnapshotRefused}.
     */
    record TakeSnapshot() implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** As {@link TakeSnapshot}, of the state right after {@code index}, which comes with a later {@link Apply}. */
    record TakeSnapshotAt(long index) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    record AdminDone(long requestId, AdminRequest.Outcome outcome) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /**
     * How to treat proposals until the next such effect or the end of this leadership. Each leadership begins with
     * {@link Proposals#TAKEN}.
     *
     * @param successor with {@link Proposals#HELD}: the member that is about to lead, else 0
     */
    record Intake(Proposals proposals, int successor) implements Effect {
        public static final Intake OPEN = new Intake(Proposals.TAKEN, 0);

        public boolean taken() {
            return proposals == Proposals.TAKEN;
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** Whether a leader accepts proposals. */
    enum Proposals {
        TAKEN,
        /** The replica queues them during a leadership transfer. */
        HELD,
        /** Rejected: the free disk space of this member, or of a majority, has fallen to the reserve. */
        NO_SPACE
    }

    /**
     * A member's message contradicts what it or another member has promised, and was dropped. A correct member never
     * sends such messages, so the operator is notified. One member's messages never stop another member.
     */
    record ReportByzantine(int member, String reason) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /**
     * A message from {@code member} was dropped without effect; {@code why} names the rule. Late and repeated messages
     * are dropped too, so this is no sign of a Byzantine member.
     */
    record Dropped(int member, String why) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** This replica has refused a proposal of {@code primary} for its date, {@code wallMillis}. */
    record Misdated(int primary, long wallMillis) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    /** A fatal error: all groups of the node stop. */
    record Fatal(String reason) implements Effect {
        @Override
        public void accept(Visitor visitor) {
            visitor.on(this);
        }
    }

    void accept(Visitor visitor);

    /** Has no default methods, so that a new effect does not compile until it is handled. */
    interface Visitor {
        void on(Write effect);

        void on(Send effect);

        void on(ReadLog effect);

        void on(ReadRecords effect);

        void on(ReadRoot effect);

        void on(Apply effect);

        void on(ServeRead effect);

        void on(RefuseRead effect);

        void on(Accepted effect);

        void on(Forwarded effect);

        void on(Refused effect);

        void on(RoleChanged effect);

        void on(InstallSnapshot effect);

        void on(AbandonInstall effect);

        void on(SwapState effect);

        void on(Compact effect);

        void on(TakeSnapshot effect);

        void on(TakeSnapshotAt effect);

        void on(AdminDone effect);

        void on(Intake effect);

        void on(ReportByzantine effect);

        void on(Dropped effect);

        void on(Misdated effect);

        void on(Fatal effect);
    }
}
