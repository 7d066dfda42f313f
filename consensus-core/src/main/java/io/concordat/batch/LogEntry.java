package io.concordat.batch;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Membership;

/**
 * A batch at its position in the log.
 *
 * @param term Raft's term of this entry; 0 under PBFT, whose certificates contain the view
 * @param hash the hash of the previous entry's hash, the term and the batch: see {@link LogChain}
 */
public record LogEntry(long term, Hash hash, Batch batch) {
    public long index() {
        return batch.index();
    }

    public int size() {
        return batch.size();
    }

    /** Links the entries: the hash of an entry covers everything before it. */
    public static final class LogChain {
        private static final Bytes DOMAIN = Bytes.utf8("concordat/chain/1\n");

        private LogChain() {}

        public static Hash link(Hash previous, long term, Hash batchDigest) {
            return Hash.of(DOMAIN, previous.bytes(), new ByteWriter(8).u64(term).toBytes(), batchDigest.bytes());
        }

        public static LogEntry append(Hash previous, long term, Batch batch, GroupContext context) {
            return new LogEntry(term, link(previous, term, batch.digest(context)), batch);
        }

        /**
         * Entry 1, term 0: the initial members. All replicas write the same bytes, so it needs no agreement. Client
         * keys are left out, because they change without the log.
         */
        public static LogEntry genesis(GroupContext context, Membership membership) {
            return append(Hash.ZERO, 0, Batch.configuration(1, 0, 0, membership.withoutClients()), context);
        }
    }
}
