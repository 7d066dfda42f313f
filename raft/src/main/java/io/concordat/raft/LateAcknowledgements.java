package io.concordat.raft;

import io.concordat.bytes.Bytes;
import io.concordat.protocol.Message.Relevance;
import io.concordat.raft.RaftMessage.AppendReply;
import io.concordat.raft.RaftMessage.RaftCodec;

/**
 * Spares the check of an acknowledgement that the majority no longer needs. An answer about a committed index cannot
 * commit anything. It only tells the leader what to send next, and like the answer to a heartbeat it rests on the
 * connection. {@link #committed} is called on the loop, the rest on any thread.
 */
final class LateAcknowledgements implements Relevance {
    private static final int APPEND_REPLY = RaftCodec.kindOf(AppendReply.class);

    private volatile long commit;

    void committed(long index) {
        commit = index;
    }

    @Override
    public boolean matters(int kind, long term, long index, Bytes body) {
        return true;
    }

    @Override
    public boolean decidesNothing(int kind, long term, long index, Bytes body) {
        return kind == APPEND_REPLY && index > 0 && index <= commit;
    }
}
