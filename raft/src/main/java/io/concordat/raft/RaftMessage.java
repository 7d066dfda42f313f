package io.concordat.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Message;
import io.concordat.protocol.SnapshotMark;
import io.concordat.raft.wire.RaftWire.AppendEntriesBody;
import io.concordat.raft.wire.RaftWire.AppendReplyBody;
import io.concordat.raft.wire.RaftWire.HeartbeatBody;
import io.concordat.raft.wire.RaftWire.HeartbeatReplyBody;
import io.concordat.raft.wire.RaftWire.InstallSnapshotBody;
import io.concordat.raft.wire.RaftWire.PreVoteBody;
import io.concordat.raft.wire.RaftWire.PreVoteReplyBody;
import io.concordat.raft.wire.RaftWire.ReadIndexBody;
import io.concordat.raft.wire.RaftWire.ReadIndexReplyBody;
import io.concordat.raft.wire.RaftWire.RequestVoteBody;
import io.concordat.raft.wire.RaftWire.StateReplyBody;
import io.concordat.raft.wire.RaftWire.StateRequestBody;
import io.concordat.raft.wire.RaftWire.TimeoutNowBody;
import io.concordat.raft.wire.RaftWire.VoteReplyBody;
import io.concordat.transport.Transport.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The messages between Raft replicas; {@code raft/README.md} tabulates who sends what when. A message is
 * signed when another replica may have to prove it, or rely on it after the connection has ended. All others rely on
 * the connection.
 */
public sealed interface RaftMessage extends Message {
    /** Larger terms are malformed. Far below overflow, so that arithmetic on a Byzantine replica's term is harmless. */
    long MAX_TERM = 1L << 62;

    @Override
    default int kind() {
        return RaftCodec.kindOf(getClass());
    }

    @Override
    default long index() {
        return 0;
    }

    @Override
    default Lane lane() {
        return Lane.CONTROL;
    }

    @Override
    default boolean signed() {
        return false;
    }

    @Override
    default Bytes body() {
        return RaftCodec.KINDS.get(kind() - 1).encode(this);
    }

    /** Whether only the leader of a term sends this. */
    static boolean ofLeader(RaftMessage message) {
        return message instanceof AppendEntries || message instanceof InstallSnapshot || message instanceof Heartbeat;
    }

    /** A message whose envelope bears the sender's signature. */
    sealed interface Signed extends RaftMessage {
        @Override
        default boolean signed() {
            return true;
        }
    }

    /** An index of the log with the term and the chain hash of its entry. */
    record Position(long index, long term, Hash hash) {
        static Position of(LogTail end) {
            return new Position(end.index(), end.term(), end.hash());
        }

        static Position of(LogEntry entry) {
            return new Position(entry.index(), entry.term(), entry.hash());
        }
    }

    /** Asks whether the receiver would vote for the sender in {@code term + 1}; changes nothing there (thesis §9.6). */
    record PreVote(long term, long round, long lastTerm, long index) implements RaftMessage {
        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /** {@code term} is the voter's own, higher or lower. */
    record PreVoteReply(long term, long round, boolean granted) implements RaftMessage {
        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /**
     * A promise: the candidate has voted for itself in {@code term}. {@code transfer}: the leader of the previous term
     * requested this election, which releases voters from the lease of that leader.
     */
    record RequestVote(long term, long lastTerm, long index, boolean transfer) implements Signed {
        RequestVote(long term, long lastTerm, long index) {
            this(term, lastTerm, index, false);
        }

        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /** A promise when granted: no other candidate gets this vote in {@code term}. */
    record VoteReply(long term, int candidate, boolean granted) implements Signed {
        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /**
     * Entries after {@code previous}. The signature covers the first and the last hash of the chain, and these cover
     * the payload.
     *
     * @param session the leader's replication session with this follower; replies to an older one are void
     * @param acknowledged the highest index that this follower ever acknowledged to this leader
     */
    record AppendEntries(
            long term, Position previous, List<LogEntry> entries, long commit, long session, long acknowledged)
            implements Signed {
        @Override
        public long index() {
            return previous.index();
        }

        /** The position after the entries. */
        Position last() {
            return entries.isEmpty() ? previous : Position.of(entries.get(entries.size() - 1));
        }

        @Override
        public Lane lane() {
            return Lane.REPLICATION;
        }

        @Override
        public List<Bytes> payload() {
            List<Bytes> parts = new ArrayList<>(2 * entries.size());
            for (LogEntry entry : entries) {
                parts.add(new ByteWriter(12).u64(entry.term()).u32(entry.size()).toBytes());
                parts.add(entry.batch().encoded());
            }
            return parts;
        }

        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /** How an {@link AppendReply} answers. */
    enum Verdict {
        /** A promise: everything up to the position is synced here. */
        ACCEPTED,
        /** The logs differ at the position; the hint is where to look next. */
        REFUSED,
        /** Stored by a replica that recovers from a state loss: the stream continues, but this counts for no quorum. */
        RECOVERING
    }

    /**
     * @param at the last matching position; REFUSED: the previous index, which did not match, and the hint's term
     * @param hint REFUSED: the last index whose term does not exceed the refused one's
     */
    record AppendReply(long term, Verdict verdict, Position at, long hint, long session) implements Signed {
        @Override
        public long index() {
            return at.index();
        }

        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /** The leader works. {@code index} is its commit index, limited to what the follower is known to hold. */
    record Heartbeat(long term, long index, long round, long acknowledged) implements RaftMessage {
        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /** The sender had seen no term after {@code term} when {@code round} arrived. {@code full}: its disk is full. */
    record HeartbeatReply(long term, long round, boolean full) implements RaftMessage {
        HeartbeatReply(long term, long round) {
            this(term, round, false);
        }

        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /** A replica that lost its state asks every member what it may have promised. */
    record StateRequest(long term, long nonce) implements RaftMessage {
        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /** {@code index} is the sender's last one; {@code stateLost}: the sender cannot answer the question itself. */
    record StateReply(long term, long index, long nonce, boolean leads, boolean stateLost) implements RaftMessage {
        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /**
     * The leader's log no longer holds what the follower lacks: the follower fetches this snapshot from any member,
     * then asks for the entries after it. The signature covers the hash of the mark, and the mark the content of the
     * snapshot. Uses the lane of the entries, so that sessions arrive in order.
     */
    record InstallSnapshot(long term, SnapshotMark mark, long session, long acknowledged) implements Signed {
        @Override
        public long index() {
            return mark.index();
        }

        @Override
        public Lane lane() {
            return Lane.REPLICATION;
        }

        @Override
        public List<Bytes> payload() {
            return List.of(mark.encode(new ByteWriter(1_024)).toBytes());
        }

        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /**
     * The last message of a leadership transfer: the receiver starts an election at once (thesis §3.10). Valid only for
     * exactly the log that it names, which the receiver has acknowledged.
     */
    record TimeoutNow(long term, long lastTerm, long index) implements Signed {
        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /** A follower asks for the index at which it may answer a read. An incarnation never repeats a {@code nonce}. */
    record ReadIndex(long term, long nonce) implements RaftMessage {
        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    /** {@code index} covers all that was committed when the question {@code nonce} was sent. */
    record ReadIndexReply(long term, long index, long nonce, boolean granted) implements RaftMessage {
        @Override
        public void accept(int sender, Visitor visitor) {
            visitor.on(sender, this);
        }
    }

    void accept(int sender, Visitor visitor);

    /** Has no default methods, so that a new message does not compile until it is handled. */
    interface Visitor {
        void on(int sender, PreVote message);

        void on(int sender, PreVoteReply message);

        void on(int sender, RequestVote message);

        void on(int sender, VoteReply message);

        void on(int sender, AppendEntries message);

        void on(int sender, AppendReply message);

        void on(int sender, Heartbeat message);

        void on(int sender, HeartbeatReply message);

        void on(int sender, StateRequest message);

        void on(int sender, StateReply message);

        void on(int sender, InstallSnapshot message);

        void on(int sender, TimeoutNow message);

        void on(int sender, ReadIndex message);

        void on(int sender, ReadIndexReply message);
    }

    /**
     * Decodes messages outside the replica's loop. Recomputes the hash chain of every AppendEntries, so that the loop
     * can trust each entry's hash given the previous one. Stateless, thread-safe.
     */
    static final class RaftCodec implements Message.Codec {
        private static final int MAX_BODY_BYTES = 1_024;

        /** All messages; the number of each on the wire is its position here, counted from 1. */
        private static final List<Kind<?, ?>> KINDS = List.of(
                new Kind<>(
                        PreVote.class,
                        PreVoteBody.parser(),
                        m -> PreVoteBody.newBuilder().setRound(m.round()).setLastTerm(m.lastTerm()),
                        (in, b) -> new PreVote(in.term(), b.getRound(), entryTerm(in, b.getLastTerm()), in.index())),
                new Kind<>(
                        PreVoteReply.class,
                        PreVoteReplyBody.parser(),
                        m -> PreVoteReplyBody.newBuilder().setRound(m.round()).setGranted(m.granted()),
                        (in, b) -> new PreVoteReply(in.term(), b.getRound(), b.getGranted())),
                new Kind<>(
                        RequestVote.class,
                        RequestVoteBody.parser(),
                        m -> RequestVoteBody.newBuilder()
                                .setLastTerm(m.lastTerm())
                                .setTransfer(m.transfer()),
                        (in, b) -> new RequestVote(
                                in.term(), entryTerm(in, b.getLastTerm()), in.index(), b.getTransfer())),
                new Kind<>(
                        VoteReply.class,
                        VoteReplyBody.parser(),
                        m -> VoteReplyBody.newBuilder()
                                .setCandidate(m.candidate())
                                .setGranted(m.granted()),
                        (in, b) -> new VoteReply(in.term(), b.getCandidate(), b.getGranted())),
                new Kind<>(AppendEntries.class, AppendEntriesBody.parser(), RaftCodec::body, RaftCodec::appendEntries),
                new Kind<>(AppendReply.class, AppendReplyBody.parser(), RaftCodec::body, RaftCodec::appendReply),
                new Kind<>(
                        Heartbeat.class,
                        HeartbeatBody.parser(),
                        m -> HeartbeatBody.newBuilder().setRound(m.round()).setAcknowledged(m.acknowledged()),
                        (in, b) -> new Heartbeat(
                                in.term(), in.index(), positive(b.getRound()), positive(b.getAcknowledged()))),
                new Kind<>(
                        HeartbeatReply.class,
                        HeartbeatReplyBody.parser(),
                        m -> HeartbeatReplyBody.newBuilder().setRound(m.round()).setFull(m.full()),
                        (in, b) -> new HeartbeatReply(in.term(), positive(b.getRound()), b.getFull())),
                new Kind<>(
                        StateRequest.class,
                        StateRequestBody.parser(),
                        m -> StateRequestBody.newBuilder().setNonce(m.nonce()),
                        (in, b) -> new StateRequest(in.term(), b.getNonce())),
                new Kind<>(
                        StateReply.class,
                        StateReplyBody.parser(),
                        m -> StateReplyBody.newBuilder()
                                .setNonce(m.nonce())
                                .setLeads(m.leads())
                                .setStateLost(m.stateLost()),
                        (in, b) -> new StateReply(in.term(), in.index(), b.getNonce(), b.getLeads(), b.getStateLost())),
                new Kind<>(
                        InstallSnapshot.class,
                        InstallSnapshotBody.parser(),
                        RaftCodec::body,
                        RaftCodec::installSnapshot),
                new Kind<>(
                        TimeoutNow.class,
                        TimeoutNowBody.parser(),
                        m -> TimeoutNowBody.newBuilder().setLastTerm(m.lastTerm()),
                        (in, b) -> new TimeoutNow(in.term(), entryTerm(in, b.getLastTerm()), in.index())),
                new Kind<>(
                        ReadIndex.class,
                        ReadIndexBody.parser(),
                        m -> ReadIndexBody.newBuilder().setNonce(m.nonce()),
                        (in, b) -> new ReadIndex(in.term(), b.getNonce())),
                new Kind<>(
                        ReadIndexReply.class,
                        ReadIndexReplyBody.parser(),
                        m -> ReadIndexReplyBody.newBuilder().setNonce(m.nonce()).setGranted(m.granted()),
                        (in, b) -> new ReadIndexReply(in.term(), in.index(), b.getNonce(), b.getGranted())));

        private interface Decoder<B> {
            RaftMessage decode(Input input, B body) throws MalformedException;
        }

        private record Kind<M extends RaftMessage, B extends com.google.protobuf.Message>(
                Class<M> type, Parser<B> parser, Function<M, MessageLite.Builder> encoder, Decoder<B> decoder) {
            Bytes encode(RaftMessage message) {
                return Protobuf.encode(encoder.apply(type.cast(message)));
            }

            RaftMessage decode(Input input) throws MalformedException {
                return decoder.decode(input, Protobuf.decode(parser, input.body()));
            }
        }

        static int kindOf(Class<?> type) {
            int i = 0;
            while (KINDS.get(i).type() != type) {
                i++;
            }
            return i + 1;
        }

        @Override
        public RaftMessage decode(Input input) throws MalformedException {
            require(input.kind() >= 1 && input.kind() <= KINDS.size(), "a kind of Raft message, not ", input.kind());
            require(input.term() >= 0 && input.term() <= MAX_TERM, "a term in 0..2^62, not ", input.term());
            require(input.index() >= 0 && input.index() < MAX_TERM, "an index in 0..2^62, not ", input.index());
            require(
                    input.body().length() <= MAX_BODY_BYTES,
                    "a short body, not one of bytes: ",
                    input.body().length());
            Kind<?, ?> found = KINDS.get(input.kind() - 1);
            boolean hasPayload = found.type() == AppendEntries.class || found.type() == InstallSnapshot.class;
            require(hasPayload || input.payload().isEmpty(), "no payload with kind ", input.kind());
            return found.decode(input);
        }

        private static MessageLite.Builder body(AppendEntries m) {
            return AppendEntriesBody.newBuilder()
                    .setPrevTerm(m.previous().term())
                    .setPrevHash(wire(m.previous().hash()))
                    .setLastHash(wire(m.last().hash()))
                    .setCommit(m.commit())
                    .setSession(m.session())
                    .setAcknowledged(m.acknowledged());
        }

        private static AppendEntries appendEntries(Input input, AppendEntriesBody body) throws MalformedException {
            long at = input.index();
            long lastTerm = entryTerm(input, body.getPrevTerm());
            Hash last = hash(body.getPrevHash());
            Position previous = new Position(at, lastTerm, last);
            List<LogEntry> entries = new ArrayList<>();
            ByteReader in = new ByteReader(input.payload());
            while (in.remaining() > 0) {
                long term = in.u64();
                require(term >= lastTerm && term <= input.term(), "terms that never decrease, not ", term);
                // Room for a configuration or a batch of full bundles with their headers.
                Batch batch = Batch.decode(in.sized(Math.max(in.remaining() - 4, 0)), input.limits());
                require(batch.index() == at + 1, "the entry after ", at);
                require(batch.intact(), "payload that matches its digest in entry ", batch.index());
                last = LogChain.link(last, term, batch.digest(input.context()));
                entries.add(new LogEntry(term, last, batch));
                lastTerm = term;
                at++;
            }
            require(last.equals(hash(body.getLastHash())), "entries that end in the announced chain hash, after ", at);
            return new AppendEntries(
                    input.term(),
                    previous,
                    List.copyOf(entries),
                    positive(body.getCommit()),
                    positive(body.getSession()),
                    positive(body.getAcknowledged()));
        }

        private static MessageLite.Builder body(AppendReply m) {
            AppendReplyBody.Builder body =
                    AppendReplyBody.newBuilder().setHintIndex(m.hint()).setSession(m.session());
            if (m.verdict() == Verdict.REFUSED) {
                return body.setHintTerm(m.at().term());
            }
            return body.setAccepted(true)
                    .setRecovering(m.verdict() == Verdict.RECOVERING)
                    .setEntryTerm(m.at().term())
                    .setHash(wire(m.at().hash()));
        }

        private static AppendReply appendReply(Input input, AppendReplyBody body) throws MalformedException {
            long session = positive(body.getSession());
            if (!body.getAccepted()) {
                Position at = new Position(input.index(), term(body.getHintTerm(), MAX_TERM), Hash.ZERO);
                return new AppendReply(input.term(), Verdict.REFUSED, at, positive(body.getHintIndex()), session);
            }
            Position at = new Position(input.index(), entryTerm(input, body.getEntryTerm()), hash(body.getHash()));
            Verdict verdict = body.getRecovering() ? Verdict.RECOVERING : Verdict.ACCEPTED;
            return new AppendReply(input.term(), verdict, at, 0, session);
        }

        private static MessageLite.Builder body(InstallSnapshot m) {
            return InstallSnapshotBody.newBuilder()
                    .setMarkHash(wire(Hash.of(m.payload().get(0))))
                    .setSession(m.session())
                    .setAcknowledged(m.acknowledged());
        }

        private static InstallSnapshot installSnapshot(Input input, InstallSnapshotBody body)
                throws MalformedException {
            long index = input.index();
            require(
                    Hash.of(input.payload()).equals(hash(body.getMarkHash())),
                    "a mark with the announced hash at ",
                    index);
            SnapshotMark mark = ByteReader.all(input.payload(), SnapshotMark::decode);
            require(mark.index() == index, "a snapshot at the message's index, not ", mark.index());
            entryTerm(input, mark.id().term());
            positive(mark.clusterNanos());
            return new InstallSnapshot(
                    input.term(), mark, positive(body.getSession()), positive(body.getAcknowledged()));
        }

        private static long entryTerm(Input input, long value) throws MalformedException {
            return term(value, input.term());
        }

        private static long term(long value, long max) throws MalformedException {
            require(value >= 0 && value <= max, "an entry's term not above the message's, not ", value);
            return value;
        }

        private static long positive(long value) throws MalformedException {
            require(value >= 0, "a number that is not negative, not ", value);
            return value;
        }

        private static ByteString wire(Hash hash) {
            return Protobuf.string(hash.bytes());
        }

        private static Hash hash(ByteString wire) throws MalformedException {
            require(wire.size() == Hash.LENGTH, "a hash of 32 bytes, not ", wire.size());
            return new Hash(Protobuf.bytes(wire));
        }

        /** Formats the text only on failure: every message passes here a dozen times. */
        private static void require(boolean holds, String expected, long found) throws MalformedException {
            if (!holds) {
                throw new MalformedException("expected " + expected + found);
            }
        }
    }
}
