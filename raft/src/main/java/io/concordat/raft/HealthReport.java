package io.concordat.raft;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.protocol.Message;
import io.concordat.raft.RaftMessage.Heartbeat;
import io.concordat.raft.RaftMessage.HeartbeatReply;
import io.concordat.raft.RaftMessage.RaftCodec;
import io.concordat.raft.wire.RaftWire.HeartbeatBody;
import io.concordat.raft.wire.RaftWire.HeartbeatReplyBody;
import io.concordat.transport.Transport.Lane;

/**
 * A heartbeat or its reply with one more field, for which the exported records have no room. On the wire it is the same
 * kind of message, so a release that does not know the field reads the {@link #plain} one.
 */
sealed interface HealthReport extends Message {
    RaftMessage plain();

    @Override
    default int kind() {
        return plain().kind();
    }

    @Override
    default long term() {
        return plain().term();
    }

    @Override
    default long index() {
        return plain().index();
    }

    @Override
    default Lane lane() {
        return plain().lane();
    }

    @Override
    default boolean signed() {
        return plain().signed();
    }

    /** The group has committed {@code commit}, which the follower is not known to hold. It commits nothing there. */
    record Behind(Heartbeat plain, long commit) implements HealthReport {
        @Override
        public Bytes body() {
            return Protobuf.encode(HeartbeatBody.newBuilder()
                    .setRound(plain.round())
                    .setAcknowledged(plain.acknowledged())
                    .setCommit(commit));
        }
    }

    /** The sender should not lead: see {@link Fitness}. */
    record Unfit(HeartbeatReply plain) implements HealthReport {
        @Override
        public Bytes body() {
            return Protobuf.encode(HeartbeatReplyBody.newBuilder()
                    .setRound(plain.round())
                    .setFull(plain.full())
                    .setUnfit(true));
        }
    }

    /** Decodes any Raft message, with its report if it has one. */
    static Message decode(Codec.Input input) throws MalformedException {
        RaftMessage message = new RaftCodec().decode(input);
        if (message instanceof Heartbeat beat) {
            long commit = Protobuf.decode(HeartbeatBody.parser(), input.body()).getCommit();
            if (commit < 0 || commit >= RaftMessage.MAX_TERM) {
                throw new MalformedException("expected a commit index in 0..2^62, not " + commit);
            }
            return commit == 0 ? beat : new Behind(beat, commit);
        }
        if (message instanceof HeartbeatReply reply
                && Protobuf.decode(HeartbeatReplyBody.parser(), input.body()).getUnfit()) {
            return new Unfit(reply);
        }
        return message;
    }
}
