package io.concordat.engine.internal.order.intake;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.Charters;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.engine.internal.execution.Sessions.SessionEvents;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire;
import io.concordat.transport.wire.ClientWire.AdminReply;
import io.concordat.transport.wire.ClientWire.Events;
import io.concordat.transport.wire.ClientWire.QueryReply;
import io.concordat.transport.wire.ClientWire.Replies;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The frames that one group sends to clients in one epoch. Thread-safe. */
public final class ClientFrames {
    /** In place of an answer that {@link #sendIfRoom} has not sent. Thousands of these must fit. */
    public static final Refusal NO_ROOM_FOR_ANSWER = new Refusal(ErrorCode.BUSY, "too many answers wait to be sent");

    private final int group;
    private final long epoch;
    private final Supplier<@Nullable Configuration> newest;
    private volatile long refusingIn;
    private volatile @Nullable SessionShares shares;
    private volatile int backlogMillis;

    public ClientFrames(int group, long epoch) {
        this(group, epoch, () -> null);
    }

    /** {@code newest}: the configuration of the cluster, as far as the node has verified it. */
    public ClientFrames(int group, long epoch, Supplier<@Nullable Configuration> newest) {
        this.newest = newest;
        this.group = group;
        this.epoch = epoch;
        this.refusingIn = epoch;
    }

    /** The epoch that results and events name now. */
    public long namedEpoch() {
        return named(epoch);
    }

    private long named(long own) {
        return Charters.named(newest.get(), group, own);
    }

    /** Refusals name the epoch in which to try again. Results still name the one that has executed them. */
    public void leftFor(long next) {
        refusingIn = next;
    }

    /** From now on, each answer to a bundle names the share of its session, and the backlog of the links. */
    public void offer(SessionShares present, long backlogNanos) {
        shares = present;
        backlogMillis = (int) Math.min(Integer.MAX_VALUE, backlogNanos / 1_000_000);
    }

    /** {@code leader}: 0 while unknown. */
    public Frame replies(BundleResult result, long index, int leader) {
        Replies.Builder header = withShare(
                        header(result.session(), result.kind(), epoch), result.clientKey(), result.count())
                .setFirstNumber(result.firstNumber())
                .setCount(result.count())
                .setLeader(leader)
                .setIndex(index);
        ErrorCode error = result.error();
        if (error != null) {
            header.setError(error.name()).setMessage(result.message());
        }
        return Frame.of(Frame.Kind.REPLIES, group, bytes(header.build()), result.results());
    }

    private Replies.Builder withShare(Replies.Builder header, Bytes key, int commands) {
        SessionShares present = shares;
        return present == null
                ? header
                : header.setShare(present.after(key, commands)).setBacklogMillis(backlogMillis);
    }

    private Replies.Builder header(Bytes session, Bundle.Kind kind, long own) {
        long named = named(own);
        return Replies.newBuilder()
                .setSession(wrap(session))
                .setKind(kind.ordinal())
                .setEpoch(named)
                .setSkipped(named - own);
    }

    private QueryReply.Builder queryHeader(long id, long own) {
        long named = named(own);
        return QueryReply.newBuilder()
                .setId(id)
                .setEpoch(named)
                .setSkipped(named - own)
                .setTakesShared(true);
    }

    /** Why a bundle has no results. */
    public record Refusal(ErrorCode error, String message, int leader, boolean nothingHappened, int retryAfterMillis) {
        /** Nothing happened, and the leader is not to blame. */
        public Refusal(ErrorCode error, String message) {
            this(error, message, 0, true, 0);
        }

        /** Without a hint when to retry. */
        public Refusal(ErrorCode error, String message, int leader, boolean nothingHappened) {
            this(error, message, leader, nothingHappened, 0);
        }
    }

    public Frame refused(Bundle bundle, Refusal why) {
        Replies header = withShare(
                        header(bundle.session(), bundle.kind(), refusingIn), bundle.clientKey(), bundle.count())
                .setFirstNumber(bundle.firstNumber())
                .setCount(bundle.count())
                .setError(why.error().name())
                .setMessage(why.message())
                .setLeader(why.leader())
                .setNothingHappened(why.nothingHappened())
                .setRetryAfterMillis(why.retryAfterMillis())
                .build();
        return Frame.of(Frame.Kind.REPLIES, group, bytes(header), Bytes.EMPTY);
    }

    /** For a session that may wait for events: only a leader sends them, and this node does not lead any longer. */
    public Frame notLeader(Bytes session, int leader) {
        Replies header = header(session, Bundle.Kind.KEEP_ALIVE, refusingIn)
                .setError(ErrorCode.NOT_LEADER.name())
                .setLeader(leader)
                .setNothingHappened(true)
                .build();
        return Frame.of(Frame.Kind.REPLIES, group, bytes(header), Bytes.EMPTY);
    }

    public Frame sessionEnded(Bytes session) {
        Replies header = header(session, Bundle.Kind.KEEP_ALIVE, epoch)
                .setError(ErrorCode.SESSION_UNKNOWN.name())
                .setMessage("the session has ended")
                .build();
        return Frame.of(Frame.Kind.REPLIES, group, bytes(header), Bytes.EMPTY);
    }

    public Frame answer(long id, long index, Bytes answer) {
        QueryReply header = queryHeader(id, epoch).setIndex(index).build();

        return Frame.of(Frame.Kind.QUERY_REPLY, group, bytes(header), answer);
    }

    /** {@code shared} comes from {@link io.concordat.transport.internal.QueryFrames#encode}. */
    public Frame answers(long index, Bytes shared) {
        QueryReply header =
                queryHeader(0, epoch).setIndex(index).setShared(true).build();
        return Frame.of(Frame.Kind.QUERY_REPLY, group, bytes(header), shared);
    }

    /** Returns whether the answer to a read was sent. It always is if a refusal would be no shorter. */
    public static boolean sendIfRoom(ClientConnection to, Frame answer) {
        if (answer.payloadLength() > NO_ROOM_FOR_ANSWER.message().length()) {
            return to.offer(answer);
        }
        to.send(answer);
        return true;
    }

    /** For a query that was ordered in the log. */
    public Frame answer(Bytes session, long index, Bytes answer) {
        Replies header =
                header(session, Bundle.Kind.QUERY, epoch).setIndex(index).build();
        return Frame.of(Frame.Kind.REPLIES, group, bytes(header), answer);
    }

    /** For a query that was ordered in the log. */
    public Frame noAnswer(Bytes session, Refusal why) {
        Replies header = header(session, Bundle.Kind.QUERY, refusingIn)
                .setError(why.error().name())
                .setMessage(why.message())
                .build();
        return Frame.of(Frame.Kind.REPLIES, group, bytes(header), Bytes.EMPTY);
    }

    public Frame noAnswer(long id, Refusal why) {
        QueryReply header = queryHeader(id, refusingIn)
                .setError(why.error().name())
                .setMessage(why.message())
                .setLeader(why.leader())
                .setRetryAfterMillis(why.retryAfterMillis())
                .build();
        return Frame.of(Frame.Kind.QUERY_REPLY, group, bytes(header), Bytes.EMPTY);
    }

    /** Decodes an administrator's request. */
    public static AdminRequest adminRequest(ClientWire.AdminRequest asked) throws MalformedException {
        return switch (asked.getOperation()) {
            case 1 -> new AdminRequest.TransferLeadership(asked.getNode());
            case 2 -> new AdminRequest.TakeSnapshot();
            default -> throw new MalformedException("unknown operation " + asked.getOperation());
        };
    }

    public Frame adminReply(long id, int leader, AdminRequest.Outcome outcome) {
        AdminReply.Builder header = AdminReply.newBuilder().setId(id).setEpoch(refusingIn);
        if (outcome instanceof AdminRequest.Outcome.Leads leads) {
            header.setLeader(leads.leader()).setTerm(leads.term());
        } else if (outcome instanceof AdminRequest.Outcome.SnapshotTaken taken) {
            header.setIndex(taken.index());
        } else if (outcome instanceof AdminRequest.Outcome.Refused refused) {
            header.setError(refused.code().name()).setMessage(refused.message()).setLeader(leader);
        } else {
            throw new IllegalArgumentException("unknown kind: " + outcome.getClass());
        }
        return Frame.of(Frame.Kind.ADMIN_REPLY, group, bytes(header.build()), Bytes.EMPTY);
    }

    public Frame events(SessionEvents events) {
        List<Bytes> list = events.events();
        ByteWriter payload =
                new ByteWriter(list.stream().mapToInt(e -> 4 + e.length()).sum());
        list.forEach(payload::sized);
        long named = namedEpoch();
        Events header = Events.newBuilder()
                .setEpoch(named)
                .setSkipped(named - epoch)
                .setSession(wrap(events.session()))
                .setFirstNumber(events.firstNumber())
                .setCount(list.size())
                .build();
        return Frame.of(Frame.Kind.EVENTS, group, bytes(header), payload.toBytes());
    }

    public static ByteString wrap(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.backingArray(), bytes.backingOffset(), bytes.length());
    }

    public static Bytes bytes(MessageLite message) {
        return Bytes.wrap(message.toByteArray());
    }
}
