package io.concordat.raft;

import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Settings;
import io.concordat.protocol.Message;
import io.concordat.protocol.PromiseRules;
import io.concordat.protocol.PromiseRules.DurableImage;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.raft.RaftMessage.AppendReply;
import io.concordat.raft.RaftMessage.RaftCodec;
import io.concordat.raft.RaftMessage.RequestVote;
import io.concordat.raft.RaftMessage.Verdict;
import io.concordat.raft.RaftMessage.VoteReply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates Raft replicas. Thread-safe. */
public final class RaftFactory implements ProtocolFactory {
    @Override
    public String name() {
        return "raft";
    }

    @Override
    public Protocol start(ProtocolStart start) {
        return new RaftProtocol(start);
    }

    @Override
    public Message.Codec codec() {
        return HealthReport::decode;
    }

    @Override
    public PromiseRules promises() {
        return new RaftPromises();
    }

    @Override
    public boolean commitsOnlyWithMajority() {
        return true;
    }

    @Override
    public boolean compacts() {
        return true;
    }

    @Override
    public void check(Membership members, Settings settings, Limits limits, int revision) {
        RaftConfig unused = RaftConfig.of(settings, limits);
    }

    /**
     * What must be synced before a message may leave. A later term on disk supports any older promise: the replica can
     * neither vote nor acknowledge in an older term again.
     */
    static final class RaftPromises implements PromiseRules {
        private static final List<Integer> PROMISES = List.of(
                RaftCodec.kindOf(RequestVote.class),
                RaftCodec.kindOf(VoteReply.class),
                RaftCodec.kindOf(AppendReply.class));

        @Override
        public boolean concerns(int kind) {
            return PROMISES.contains(kind);
        }

        @Override
        public @Nullable String violation(int sender, Message message, DurableImage image) {
            if (message instanceof RequestVote m) {
                return vote(m.term(), sender, image);
            }
            if (message instanceof VoteReply m && m.granted()) {
                return vote(m.term(), m.candidate(), image);
            }
            if (message instanceof AppendReply m && m.verdict() == Verdict.ACCEPTED) {
                return acknowledgement(m, image);
            }
            return null;
        }

        private static @Nullable String vote(long term, int candidate, DurableImage image) {
            long synced = image.hardState().term();
            if (synced > term || (synced == term && image.hardState().vote() == candidate)) {
                return null;
            }
            return "a vote for " + candidate + " in term " + term + " rests on " + image.hardState();
        }

        private static @Nullable String acknowledgement(AppendReply m, DurableImage image) {
            if (image.hardState().term() > m.term()) {
                return null;
            }
            if (image.hardState().term() < m.term()) {
                return "an acknowledgement in term " + m.term() + " rests on " + image.hardState();
            }
            if (m.index() <= image.compactedTo()) {
                return null; // a snapshot contains only committed entries, so it contains what was acknowledged
            }
            boolean held = m.at().hash().equals(image.hashAt(m.index())) && image.termAt(m.index()) == m.at().term();
            return held ? null : "entry " + m.index() + " of term " + m.at().term() + " is acknowledged but not synced";
        }
    }
}
