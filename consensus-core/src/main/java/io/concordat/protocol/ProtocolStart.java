package io.concordat.protocol;

import io.concordat.batch.GroupContext;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state with which a protocol starts.
 *
 * @param boundary the entry before the first one in the log; {@link LogTail#EMPTY} if the log was never compacted
 * @param snapshot the newest marked snapshot, which the replica has loaded; null to execute the log from entry 1
 * @param terms the first index of each term in the log, ascending
 * @param configurations the one in force at the boundary, then those in the log, ascending; never empty
 * @param lastProposedNanos cluster time of the last entry
 * @param nextIoSeq the number of the first write
 * @param signer signs statements that other members forward as proofs. Deterministic: equal bytes get equal signatures,
 *     so that a step stays a pure function
 * @param ownMessages every {@link RecordKind#OWN_MESSAGE} record, ascending, then the {@link RecordKind#BODY} records
 *     after {@link ProtocolFactory#bodiesAfter}.
 *     Beyond an eighth of the entry cache, bodies that equal a log entry after the snapshot are left out
 * @param firstLeader after a handover, the member that should lead first. It is 0 after a restart, when an earlier
 *     incarnation may have taken part in this epoch
 */
public record ProtocolStart(
        int self,
        GroupContext context,
        HardState hardState,
        Recovery recovery,
        LogTail boundary,
        @Nullable SnapshotMark snapshot,
        LogTail tail,
        List<TermRun> terms,
        List<ConfigurationAt> configurations,
        long lastProposedNanos,
        long incarnation,
        long nextIoSeq,
        Settings settings,
        Limits limits,
        RandomSource random,
        @Nullable Signer signer,
        List<RecordOp.Put> ownMessages,
        EpochTerms epoch,
        int firstLeader,
        PeerAccounts accounts) {

    /** The configuration in force at the end of the log. */
    public Membership members() {
        return configurations.get(configurations.size() - 1).membership();
    }

    /** The last entry that the state contains. */
    public long executed() {
        return snapshot == null ? boundary.index() : snapshot.index();
    }

    /** The first entry of the epoch. It holds the configuration, is equal at all members, and needs no agreement. */
    public long firstIndex() {
        return epoch.firstIndex();
    }

    /** Entries from {@code firstIndex} up to the next run have this term. */
    public record TermRun(long firstIndex, long term) {}

    public record ConfigurationAt(long index, Membership membership) {}

    /** Whether all promises of earlier incarnations are on disk. */
    public sealed interface Recovery {
        /** Nothing is missing. */
        record Intact() implements Recovery {}

        /** The promises are known, but the log ends before the last promised entry. */
        record ShortLog(long term, long index) implements Recovery {}

        /** Promises may be missing. */
        record StateLoss(String reason) implements Recovery {}
    }
}
