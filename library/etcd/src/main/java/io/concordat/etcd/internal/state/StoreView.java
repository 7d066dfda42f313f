package io.concordat.etcd.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.Cursor;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RangeResponse;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Store.Rules;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;
import java.util.ArrayList;
import java.util.List;

/** The store after one batch. Immutable and thread-safe. Responses from here lack their outer header. */
public final class StoreView {
    private final long index;
    private final Figures figures;
    private final History history;
    private final Tree<LeaseTerm> leases;
    private final Tree<Boolean> leased;

    /**
     * Where the store stands.
     *
     * @param compacted clients can read from this revision on; -1 before the first compaction
     * @param whole the history is still there from this revision on, which is at most {@code compacted}
     * @param bytes heap by estimate, as the quota counts it
     * @param outdatedBytes the part of it that a compaction can free
     * @param wantedBytes as {@link SpaceAlarm#wanted}
     */
    public record Figures(
            long revision,
            long compacted,
            long whole,
            long bytes,
            long outdatedBytes,
            Rules rules,
            long wantedBytes,
            Accounts accounts) {
        /** Negative after large deletes, and under a lowered quota. */
        public long room() {
            return rules.getQuotaBytes() - bytes;
        }

        /** Whether a write that was refused still has no room, or not even a small put has. */
        public boolean isFull() {
            return room() < Math.max(wantedBytes, 4 * StoredEvent.OVERHEAD);
        }
    }

    StoreView(long index, Figures figures, History history, Tree<LeaseTerm> leases, Tree<Boolean> leased) {
        this.index = index;
        this.figures = figures;
        this.history = history;
        this.leases = leases;
        this.leased = leased;
    }

    public long index() {
        return index;
    }

    public long revision() {
        return figures.revision();
    }

    public Figures figures() {
        return figures;
    }

    public Accounts accounts() {
        return figures.accounts();
    }

    /** Throws unless authentication is disabled or {@code sender} names a user. */
    public Permit permit(Sender sender) {
        return new Permit(accounts(), leased, sender);
    }

    public History history() {
        return history;
    }

    /** Throws unless clients can read at this revision. */
    public void checkRevision(long revision) {
        Ranges.checkRevision(revision, figures.compacted(), revision());
    }

    public Answer answer(RangeRequest request) {
        checkRevision(request.getRevision());
        return Ranges.answer(request, history, Place.after(revision()));
    }

    /** Builds the whole response, so the request needs a limit. */
    public RangeResponse range(RangeRequest request) {
        return (RangeResponse) answer(request).whole();
    }

    /** Executes a transaction that has no put and no delete. */
    public Answer read(TxnRequest txn) {
        TxnPath path = TxnPath.of(txn, history, revision());
        path.checkRanges(figures.compacted(), revision());
        return answer(
                txn,
                StoreReply.newBuilder()
                        .setRevision(revision())
                        .addAllBranches(path.branches())
                        .build());
    }

    /** The response to an executed transaction. If it has ranges or asks for old values, this view must contain it. */
    public Answer answer(TxnRequest txn, StoreReply reply) {
        return new TxnAnswer(reply, history, figures.whole()).answer(txn);
    }

    /** The response to an executed put that this view contains. */
    public Answer answer(PutRequest put, StoreReply reply) {
        return new TxnAnswer(reply.toBuilder().addWrites(1).build(), history, figures.whole()).put(put);
    }

    /** The response to a delete that was executed as a transaction of its own. As for a transaction. */
    public Answer answer(DeleteRangeRequest delete, StoreReply reply) {
        return new TxnAnswer(reply, history, figures.whole()).delete(delete);
    }

    /** The next to end comes first, as in etcd. */
    public List<LeaseTerm> leases() {
        List<LeaseTerm> all = new ArrayList<>();
        leases.scan(KeyRange.ALL, (key, term) -> all.add(term));
        all.sort(LeaseTerm.BY_DEADLINE);
        return all;
    }

    /** In the order of the bytes of their ids. */
    public Cursor<LeaseTerm> leasesById() {
        return leases.cursor(KeyRange.ALL, (key, term) -> term);
    }

    public Cursor<Bytes> keysOf(long lease) {
        return Leases.keys(leased, lease);
    }
}
