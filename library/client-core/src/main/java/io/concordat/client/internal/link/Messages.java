package io.concordat.client.internal.link;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.client.ClientException;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.ProofFrames;
import io.concordat.transport.internal.QueryFrames;
import io.concordat.transport.wire.ClientWire;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Encodes the requests of a client and decodes the answers of nodes. The wire format is in {@code client.proto}. */
public final class Messages {
    private Messages() {}

    /** {@code anywhere}: a follower may answer too, after it has asked its leader for the commit index (Raft). */
    public static Frame query(int group, long id, Bytes query, int timeoutMillis, boolean anywhere) {
        ClientWire.Query.Builder header = ClientWire.Query.newBuilder().setId(id);
        return frame(
                Frame.Kind.QUERY, group, header.setTimeoutMillis(timeoutMillis).setAnywhere(anywhere), query);
    }

    /** A query that a learner may answer from any state at {@code position} or later. */
    public static Frame stale(int group, long id, Bytes query, int timeoutMillis, long position) {
        ClientWire.Query.Builder header =
                ClientWire.Query.newBuilder().setId(id).setTimeoutMillis(timeoutMillis);
        return frame(
                Frame.Kind.QUERY, group, header.setAnywhere(true).setStale(true).setPosition(position), query);
    }

    /** A query that each voter answers from its state (PBFT). */
    public static Frame unordered(int group, long id, Bytes query, int timeoutMillis) {
        ClientWire.Query.Builder header = ClientWire.Query.newBuilder().setId(id);
        return frame(
                Frame.Kind.QUERY, group, header.setTimeoutMillis(timeoutMillis).setQuorum(true), query);
    }

    /** An administrator's request. */
    public static Frame admin(int group, long id, int operation, int node) {
        ClientWire.AdminRequest.Builder header =
                ClientWire.AdminRequest.newBuilder().setId(id);
        return frame(Frame.Kind.ADMIN, group, header.setOperation(operation).setNode(node), Bytes.EMPTY);
    }

    /** One of {@link io.concordat.change.internal.NodeOperations}. */
    public static Frame operation(int group, long id, int operation, Bytes question) {
        ClientWire.AdminRequest.Builder header =
                ClientWire.AdminRequest.newBuilder().setId(id);
        return frame(Frame.Kind.ADMIN, group, header.setOperation(operation), question);
    }

    /** The command that ends an epoch. */
    public static Frame change(ClientContext context, long id, Bytes change, int timeoutMillis) {
        return bundle(context.setup.group(), Bundle.change(named(context, id), change, context::sign), timeoutMillis);
    }

    /** A query that is ordered in the log (PBFT). The session id ends with the request's id; the rest is random. */
    public static Frame ordered(ClientContext context, long id, Bytes query, int timeoutMillis) {
        Bundle bundle = Bundle.query(named(context, id), query, context::sign);
        return bundle(context.setup.group(), bundle, timeoutMillis);
    }

    /** Ends one session, or all sessions of a client key; {@code index} as in {@link Bundle#nonce}. */
    public static Frame end(ClientContext context, long id, long index, Bytes sessionOrKey, int timeoutMillis) {
        Bundle bundle = Bundle.end(named(context, id), index, sessionOrKey, context::sign);
        return bundle(context.setup.group(), bundle, timeoutMillis);
    }

    private static Bundle.Identity named(ClientContext context, long id) {
        return context.identity(
                new ByteWriter(16).u64(context.random.nextLong()).u64(id).toBytes());
    }

    /** {@code timeoutMillis}: the node may drop the bundle after this time, because its caller no longer waits. */
    public static Frame bundle(int group, Bundle bundle, int timeoutMillis) {
        ClientWire.Submission.Builder header = ClientWire.Submission.newBuilder();
        return frame(Frame.Kind.BUNDLE, group, header.setTimeoutMillis(timeoutMillis), bundle.encoded());
    }

    /** A CLOSE that nodes decline directly after an administrator's snapshot. */
    public static Frame optionalClose(int group, Bundle close) {
        return frame(
                Frame.Kind.BUNDLE, group, ClientWire.Submission.newBuilder().setUnlessSaved(true), close.encoded());
    }

    public static Frame status(int group, long id, long atIndex, int waitMillis) {
        ClientWire.StatusRequest.Builder header =
                ClientWire.StatusRequest.newBuilder().setId(id);
        return frame(Frame.Kind.STATUS, group, header.setAtIndex(atIndex).setWaitMillis(waitMillis), Bytes.EMPTY);
    }

    /** Asks for the brief status. */
    public static Frame whoLeads(int group, long id, boolean wakes) {
        ClientWire.StatusRequest.Builder header =
                ClientWire.StatusRequest.newBuilder().setId(id).setAtIndex(Long.MAX_VALUE);
        return frame(Frame.Kind.STATUS, group, header.setBrief(true).setWakes(wakes), Bytes.EMPTY);
    }

    /** The outcome of a query from its answer or failure. */
    public static Outcome outcome(@Nullable Answer answer, @Nullable Throwable failure) {
        if (failure instanceof ClientException e) {
            return e.code() == ErrorCode.TIMEOUT
                    ? new Outcome.Unknown(String.valueOf(e.getMessage()))
                    : new Outcome.Refused(e.code().name(), RequestFailures.reason(e));
        }
        if (answer instanceof Answer.QueryAnswer query) {
            return query.failure().none()
                    ? new Outcome.Reply(query.bytes())
                    : new Outcome.Refused(
                            query.failure().code(), query.failure().text());
        }
        return new Outcome.Unknown("INTERNAL: " + failure);
    }

    private static Frame frame(Frame.Kind kind, int group, MessageLite.Builder header, Bytes payload) {
        return Frame.of(kind, group, Bytes.wrap(header.build().toByteArray()), payload);
    }

    /**
     * An answer with the epoch that its sender names, and how many epochs up to that one its group has skipped.
     *
     * @param share how many commands the session may have in flight. If there is no room for one, it is 0, or below
     *     that by the milliseconds that the group's full links need for their backlog
     */
    public record Received(Answer answer, long epoch, long skipped, OptionalInt share) {
        /** Another answer under the same header. */
        Received with(Answer other) {
            return new Received(other, epoch, skipped, share);
        }

        Received(Answer answer, long epoch) {
            this(answer, epoch, 0, OptionalInt.empty());
        }
    }

    /** An answer of a node. Decoded on I/O threads; the bytes may be hostile. */
    public sealed interface Answer {
        /** Empty if it does not belong to a session. */
        default Bytes session() {
            return Bytes.EMPTY;
        }

        /** The index of a state that contains these results, or has given this answer; 0 for other answers. */
        default long position() {
            return 0;
        }

        /** How many results or events it holds. */
        default int parts() {
            return this instanceof SessionEvents several
                    ? several.events().size()
                    : this instanceof Results results ? results.outcomes().size() : 1;
        }

        /** Why the group has not served a bundle or a query; null for all other answers. */
        default @Nullable Failure refusal() {
            Failure failure = this instanceof Results results
                    ? results.failure()
                    : this instanceof Control control
                            ? control.failure()
                            : this instanceof QueryAnswer query ? query.failure() : null;
            return failure == null || failure.none() ? null : failure;
        }

        /** A request to send again what this answers; null if it answers nothing. */
        default @Nullable Answer outdated() {
            if (this instanceof Results r) {
                return new Results(
                        r.session(),
                        r.first(),
                        List.of(),
                        Failure.ofEarlierEpoch(r.failure().leader()));
            }
            if (this instanceof Control c) {
                return new Control(
                        c.session(),
                        c.kind(),
                        0,
                        Failure.ofEarlierEpoch(c.failure().leader()));
            }
            return this instanceof QueryAnswer q
                    ? new QueryAnswer(
                            q.id(),
                            Bytes.EMPTY,
                            Failure.ofEarlierEpoch(q.failure().leader()),
                            q.ordered())
                    : null;
        }

        /** The reason for a missing result; {@code leader} and {@code retryAfterMillis} are 0 if not given. */
        record Failure(String code, String message, int leader, boolean nothingHappened, int retryAfterMillis) {
            public Failure(String code, String message, int leader, boolean nothingHappened) {
                this(code, message, leader, nothingHappened, 0);
            }

            /** In place of an answer that is not believed. The request may have had its effect. */
            static Failure ofEarlierEpoch(int leader) {
                return new Failure(ErrorCode.LEADERSHIP_LOST.name(), "", leader, false);
            }

            public boolean none() {
                return code.isEmpty();
            }

            /** Whether the node asks the client to retry later. */
            public boolean isBusy() {
                ErrorCode code = error();
                return code == ErrorCode.BUSY || code == ErrorCode.NO_SPACE || code == ErrorCode.SESSION_LIMIT;
            }

            public ErrorCode error() {
                return none() ? ErrorCode.INTERNAL : ErrorCode.of(code).orElse(ErrorCode.INTERNAL);
            }

            /** Under PBFT only the code is confirmed by several members, so the message is empty. */
            public String text() {
                return message.isEmpty() ? error().meaning() : message;
            }

            public void orThrow() {
                if (!none()) {
                    throw new ClientException(error(), text());
                }
            }

            /** Whether no retry can succeed. */
            public boolean isFinal() {
                return error().outcome() == ErrorCode.Outcome.REFUSED && !error().retryable();
            }
        }

        /** The results of the commands from {@code first} on, or a failure, which has a position if it was ordered. */
        record Results(Bytes session, long first, List<Outcome> outcomes, Failure failure, long position)
                implements Answer {
            public Results(Bytes session, long first, List<Outcome> outcomes, Failure failure) {
                this(session, first, outcomes, failure, 0);
            }
        }

        /**
         * The answer to OPEN (1), CLOSE (2) or KEEP_ALIVE (3); {@code number} is {@code first_number} on the wire.
         *
         * @param timeToLive the time to live of the session that is open now, in nanoseconds; 0 if the answer names
         *     none
         */
        record Control(Bytes session, int kind, long number, long timeToLive, Failure failure) implements Answer {
            public Control(Bytes session, int kind, long number, Failure failure) {
                this(session, kind, number, 0, failure);
            }
        }

        /** An answer to the request with this id. */
        interface Named {
            long id();
        }

        /** A statement of a node about itself. It needs no confirmation by other members. */
        interface OwnStatement extends Named {}

        /** {@code ordered}: it answers a bundle, which has its place in the log. */
        record QueryAnswer(long id, Bytes bytes, Failure failure, boolean ordered, long position)
                implements Answer, Named {
            public QueryAnswer(long id, Bytes bytes, Failure failure, boolean ordered) {
                this(id, bytes, failure, ordered, 0);
            }
        }

        /** The result of an administrator's request: leader and term, a snapshot's index, or a payload. */
        record AdminAnswer(long id, int leader, long term, long index, Bytes payload, long epoch, Failure failure)
                implements Answer, OwnStatement {}

        record SessionEvents(Bytes session, long first, List<Bytes> events) implements Answer {}

        record StatusAnswer(StatusReply status) implements Answer, OwnStatement {
            @Override
            public long id() {
                return status.getId();
            }
        }

        /** A receipt or evidence from one node, or a failure. */
        record ProofAnswer(long id, Bytes proof, Failure failure) implements Answer, OwnStatement {}

        int SESSION_LENGTH = 16;

        /** An empty event counts so much towards {@code limits.session-event-bytes}. */
        int MIN_EVENT_COST = 32;

        /** Only a shared frame has several answers. */
        static List<Received> decodeAll(Frame frame, Limits limits) throws MalformedException {
            if (frame.kind() != Frame.Kind.QUERY_REPLY) {
                return List.of(decode(frame, limits));
            }
            ClientWire.QueryReply in = Protobuf.decode(ClientWire.QueryReply.parser(), frame.header());
            Failure failure =
                    new Failure(in.getError(), in.getMessage(), in.getLeader(), true, in.getRetryAfterMillis());
            List<QueryFrames.Answer> answers = in.getShared()
                    ? QueryFrames.answers(frame.joinedPayload())
                    : List.of(new QueryFrames.Answer(in.getId(), frame.joinedPayload()));
            List<Received> all = new ArrayList<>(answers.size());
            for (QueryFrames.Answer each : answers) {
                Answer answer = new QueryAnswer(each.id(), each.bytes(), failure, false, in.getIndex());
                all.add(new Received(answer, in.getEpoch(), in.getSkipped(), OptionalInt.empty()));
            }
            return all;
        }

        private static Received decode(Frame frame, Limits limits) throws MalformedException {
            Bytes header = frame.header();
            return switch (frame.kind()) {
                case REPLIES -> {
                    ClientWire.Replies in = Protobuf.decode(ClientWire.Replies.parser(), header);
                    Answer answer = replies(in, frame.joinedPayload(), limits);
                    // A renewal must not take away what the commands of its session have earned.
                    boolean counts =
                            answer instanceof Results || (answer instanceof Control opened && opened.timeToLive() > 0);
                    boolean served = in.getError().isEmpty() || in.getError().equals(ErrorCode.BUSY.name());
                    yield new Received(
                            answer,
                            in.getEpoch(),
                            in.getSkipped(),
                            counts && served ? OptionalInt.of(share(in)) : OptionalInt.empty());
                }
                case EVENTS -> {
                    ClientWire.Events in = Protobuf.decode(ClientWire.Events.parser(), header);
                    yield new Received(
                            events(in, frame.joinedPayload(), limits),
                            in.getEpoch(),
                            in.getSkipped(),
                            OptionalInt.empty());
                }
                case STATUS_REPLY -> {
                    StatusReply in = Protobuf.decode(StatusReply.parser(), header);
                    yield new Received(new StatusAnswer(in), in.getEpoch());
                }
                case PROOF_REPLY -> new Received(proof(ProofFrames.reply(frame)), 0);
                case ADMIN_REPLY -> {
                    ClientWire.AdminReply in = Protobuf.decode(ClientWire.AdminReply.parser(), header);
                    yield new Received(admin(in, frame.joinedPayload()), in.getEpoch());
                }
                default -> throw new MalformedException("a node does not send " + frame.kind() + " to a client");
            };
        }

        private static int share(ClientWire.Replies in) {
            // An answer without a share sets no limit.
            int commands = in.hasShare() && in.getShare() >= 0 ? in.getShare() : Integer.MAX_VALUE;
            return commands > 0 ? commands : -Math.max(0, in.getBacklogMillis());
        }

        private static Answer replies(ClientWire.Replies in, Bytes payload, Limits limits) throws MalformedException {
            Bytes session = session(in.getSession());
            Failure failure = new Failure(
                    in.getError(), in.getMessage(), in.getLeader(), in.getNothingHappened(), in.getRetryAfterMillis());
            if (in.getKind() < 0 || in.getKind() >= Bundle.Kind.values().length) {
                throw new MalformedException("unknown kind of reply " + Integer.toUnsignedString(in.getKind()));
            }
            if (Bundle.Kind.values()[in.getKind()].asks()) {
                ByteReader id = new ByteReader(session.slice(8, 8));
                return new QueryAnswer(id.u64(), payload, failure, true, failure.none() ? in.getIndex() : 0);
            }
            long first = in.getFirstNumber();
            if (in.getKind() != 0) {
                if (first < 0 || first == Long.MAX_VALUE) {
                    throw new MalformedException("an answer has the impossible number " + Long.toUnsignedString(first));
                }
                long timeToLive = payload.length() == Long.BYTES ? payload.u64(0) : 0;
                return new Control(session, in.getKind(), first, timeToLive, failure);
            }
            if (first < 1 || first > Long.MAX_VALUE - limits.bundleCommands()) {
                throw new MalformedException(
                        "replies begin with the impossible number " + Long.toUnsignedString(first));
            }
            if (!failure.none()) {
                return new Results(session, first, List.of(), failure, in.getIndex());
            }
            int count = in.getCount();
            if (count < 1 || count > limits.bundleCommands()) {
                throw new MalformedException(Integer.toUnsignedString(count) + " replies in one frame");
            }
            return new Results(session, first, outcomes(payload, count), failure, in.getIndex());
        }

        private static List<Outcome> outcomes(Bytes payload, int count) throws MalformedException {
            ByteReader reader = new ByteReader(payload);
            List<Outcome> outcomes = new ArrayList<>(Math.min(count, payload.length() / 5));
            for (int i = 0; i < count; i++) {
                int kind = reader.u8();
                Bytes bytes = reader.sized(payload.length());
                outcomes.add(
                        switch (kind) {
                            case 0 -> new Outcome.Reply(bytes);
                            case 1 -> refusal(bytes.toUtf8());
                            default -> throw new MalformedException("unknown outcome " + kind);
                        });
            }
            reader.end();
            return outcomes;
        }

        private static Outcome refusal(String text) {
            int space = text.indexOf(' ');
            String code = space < 0 ? text : text.substring(0, space);
            String message = space < 0 ? "" : text.substring(space + 1);
            // Refused means that the command was not executed.
            boolean refused = ErrorCode.of(code)
                    .map(known -> known.outcome() == ErrorCode.Outcome.REFUSED)
                    .orElse(true);
            return refused ? new Outcome.Refused(code, message) : new Outcome.Unknown(code + ": " + message);
        }

        private static Answer admin(ClientWire.AdminReply in, Bytes payload) {
            Failure failure = new Failure(in.getError(), in.getMessage(), in.getLeader(), true);
            return new AdminAnswer(
                    in.getId(), in.getLeader(), in.getTerm(), in.getIndex(), payload, in.getEpoch(), failure);
        }

        private static Answer proof(ProofFrames.Reply in) {
            return new ProofAnswer(in.id(), in.proof(), new Failure(in.error(), in.message(), 0, true));
        }

        private static Answer events(ClientWire.Events in, Bytes payload, Limits limits) throws MalformedException {
            ByteReader reader = new ByteReader(payload);
            int count = in.getCount();
            long first = in.getFirstNumber();
            int max = Math.min(payload.length() / 4, limits.sessionEventBytes() / MIN_EVENT_COST);
            if (count < 0 || count > max || first < 1 || first > Long.MAX_VALUE - count) {
                throw new MalformedException("events " + Long.toUnsignedString(first) + ", " + count + " of them");
            }
            List<Bytes> events = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                events.add(reader.sized(payload.length()));
            }
            reader.end();
            return new SessionEvents(session(in.getSession()), first, events);
        }

        private static Bytes session(ByteString raw) throws MalformedException {
            if (raw.size() != SESSION_LENGTH) {
                throw new MalformedException("a session id has 16 bytes, not " + raw.size());
            }
            return Bytes.wrap(raw.toByteArray());
        }
    }
}
