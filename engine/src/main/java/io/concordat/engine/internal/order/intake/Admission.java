package io.concordat.engine.internal.order.intake;

import io.concordat.api.Condition;
import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.Protobuf;
import io.concordat.change.internal.Dismissal;
import io.concordat.config.Limits;
import io.concordat.crypto.Verifier;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.context.Conditions;
import io.concordat.engine.internal.context.EnrolledKeys;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.context.SenderGuard;
import io.concordat.engine.internal.context.VerificationLane;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.order.intake.Backpressure.ClientShare;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Protocol.Role;
import io.concordat.runtime.Budget;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.internal.OwnClient;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks the requests of clients before they reach a replica's loop: role, room, form and signature, the cheapest check
 * first. Called on I/O threads, in order per connection.
 */
public final class Admission {
    /** The weight of a refusal in a lane; it has no payload. */
    private static final int REFUSAL_BYTES = 512;
    /** The headers of correct clients have less than 40 bytes. */
    private static final int HEADER_BYTES = 128;
    /** Status requests that a connection may have open. */
    private static final int OPEN_STATUS = 16;

    private final ReplicaContext context;
    private final Limits limits;
    private final Clock clock;
    private final EnrolledKeys keys;
    private final Verifier verifier;
    private final Backpressure backpressure;
    private final Owner owner;
    private final ConcurrentMap<ClientConnection, Connection> connections = new ConcurrentHashMap<>();
    /** Whether an administrator has asked for a snapshot, and no command has arrived since. */
    private volatile boolean saved;

    /** The replica. */
    public interface Owner {
        Effect.RoleChanged role();

        void bundle(Arrival arrival);

        /** The query holds its share of {@link Backpressure}. */
        void query(PendingReads.Read query);

        /** As {@link #query}, but any state at {@code position} or later may answer. */
        void staleQuery(PendingReads.Read query, long position);

        /** {@code answered} must run once, when the answer is known. */
        void status(ClientConnection from, ClientWire.StatusRequest request, Runnable answered);

        void proof(ClientConnection from, Frame request, Budget share) throws MalformedException;

        /** From an administrator. */
        void admin(ClientConnection from, long id, AdminRequest request);

        /** From an administrator. */
        void dismiss(ClientConnection from, long id, Dismissal dismissal);

        /** A client has sent something while the group has no leader, or something that only the leader serves. */
        void missed();

        void closed(ClientConnection connection);
    }

    private record Connection(
            VerificationLane lane, ClientShare share, SenderGuard guard, QueryCaller caller, LateReads lateReads) {}

    public Admission(ReplicaContext context, EnrolledKeys keys, Backpressure backpressure, Owner owner) {
        this.context = context;
        this.limits = context.limits();
        this.clock = context.clock();
        this.keys = keys;
        // A bundle comes from its client and again with the primary's proposal where every member takes bundles.
        this.verifier = context.everyMember() ? context.cachingVerifier() : context.verifier();
        this.backpressure = backpressure;
        this.owner = owner;
    }

    public void received(ClientConnection client, Frame frame) {
        try {
            rejectPadding(frame);
            if (owner.role().leader() == 0) {
                owner.missed();
            }
            switch (frame.kind()) {
                case BUNDLE -> bundle(client, frame);
                case QUERY -> query(client, frame);
                case STATUS -> status(client, Protobuf.decode(ClientWire.StatusRequest.parser(), frame.header()));
                case PROOF -> owner.proof(client, frame, connections.computeIfAbsent(client, this::open).share.proofs);
                case ADMIN -> admin(client, frame);
                default -> throw new MalformedException("a client does not send " + frame.kind());
            }
        } catch (MalformedException e) {
            client.close(ErrorCode.MALFORMED + ": " + e.getMessage());
        }
    }

    /** A waiting request keeps its whole frame in memory, but only a bundle or a query counts as pending. */
    private static void rejectPadding(Frame frame) throws MalformedException {
        boolean counted = frame.kind() == Frame.Kind.BUNDLE || frame.kind() == Frame.Kind.QUERY;
        int rest = frame.header().length() + (counted ? 0 : frame.payloadLength());
        if (rest > HEADER_BYTES) {
            throw new MalformedException(
                    rest + " bytes in addition to a bundle or query, the limit is " + HEADER_BYTES);
        }
    }

    public void closed(ClientConnection client) {
        Connection connection = connections.remove(client);
        if (connection != null) {
            connection.caller.connectionClosed();
            // After what is still being verified, so that nothing of this connection arrives after its end.
            connection.lane.after(() -> {
                backpressure.leave(connection.share);
                owner.closed(client);
            });
        }
    }

    private Connection open(ClientConnection client) {
        ClientShare share = backpressure.enter(client.clientKey());
        VerificationLane lane = new VerificationLane(
                context.pool(),
                context.parts().node.inlineTime(),
                share.receiving.part(),
                2L * limits.clientFrameBytes(),
                false);
        QueryCaller caller = new QueryCaller(client, share);
        LateReads lateReads = new LateReads(caller, context.parts().loop, clock, this::reportLate);
        return new Connection(lane, share, new SenderGuard(), caller, lateReads);
    }

    /** The read counts as expired only when it leaves its queue. */
    private void reportLate(PendingReads.Read read) {
        read.from().send(read.refusal(context.frames(), backpressure.late(0)));
    }

    /** Each open request counts as a large frame, so that a connection with {@link #OPEN_STATUS} is not read. */
    private void status(ClientConnection client, ClientWire.StatusRequest request) {
        if (request.getWakes() && !owner.role().role().leads()) {
            owner.missed();
        }
        Connection connection = connections.computeIfAbsent(client, this::open);
        connection.lateReads.watch();
        int weight = limits.clientFrameBytes() / (OPEN_STATUS / 2);
        connection.lane.submit(
                weight, client, () -> owner.status(client, request, () -> connection.lane.settled(weight)));
    }

    private void bundle(ClientConnection client, Frame frame) throws MalformedException {
        // A client may still use the higher limits of an earlier epoch. A refusal tells it of the new epoch, while a
        // closed connection would end its other sessions too.
        boolean changed = context.groupContext().epoch() > 0;
        Bundle bundle = Bundle.decode(frame.joinedPayload(), changed ? EpochRecords.ANY_SIZE : limits);
        ClientFrames.Refusal refusal = unacceptable(client, bundle);
        if (refusal != null) {
            client.send(context.frames().refused(bundle, refusal));
            return;
        }
        Connection connection = connections.computeIfAbsent(client, this::open);
        ClientWire.Submission header = Protobuf.decode(ClientWire.Submission.parser(), frame.header());
        if (saved && header.getUnlessSaved()) {
            ClientFrames.Refusal why =
                    new ClientFrames.Refusal(ErrorCode.SESSION_UNKNOWN, "the session is left to expire");
            client.send(context.frames().refused(bundle, why));
            return;
        }
        if (saved && (bundle.kind() == Bundle.Kind.COMMANDS || bundle.kind() == Bundle.Kind.OPEN)) {
            saved = false;
        }
        // Where every member takes bundles, another one may propose a dropped bundle: then none is dropped. Even a
        // query whose caller has given up gets its slot, because the backups would otherwise suspect the primary.
        long deadline = context.everyMember() ? RequestDeadlines.NEVER : deadline(header.getTimeoutMillis());
        OrderedQuery query = bundle.kind() == Bundle.Kind.QUERY
                ? new OrderedQuery(connection.caller, endOfQuery(header.getTimeoutMillis()))
                : null;
        if (!connection.share.pending.take(bundle.encoded().length())) {
            // It is refused in its turn, so that replies keep their order, but its payload is dropped at once.
            Bundle claim = bundle.withoutPayload();
            connection.lane.submit(
                    REFUSAL_BYTES,
                    client,
                    () -> owner.bundle(new Arrival(
                            client, claim, null, deadline, () -> connection.lane.settled(REFUSAL_BYTES), query)));
            return;
        }
        int size = frame.length();
        Arrival arrival = new Arrival(
                client, bundle, connection.share.pending, deadline, () -> connection.lane.settled(size), query);
        connection.lane.submit(size, client, () -> check(connection, arrival));
    }

    /** A request may wait for half of its time. It needs the other half for its execution and the answer. */
    private long deadline(int timeoutMillis) {
        return timeoutMillis == 0
                ? RequestDeadlines.NEVER
                : clock.monotonicNanos() + Integer.toUnsignedLong(timeoutMillis) * 1_000_000 / 2;
    }

    /** A reader pins an old state, so even the most patient client has a limit. */
    private long endOfQuery(int timeoutMillis) {
        long asked = timeoutMillis == 0 ? Long.MAX_VALUE : Integer.toUnsignedLong(timeoutMillis) * 1_000_000;
        return clock.monotonicNanos() + Math.min(asked, TimeUnit.HOURS.toNanos(1));
    }

    private ClientFrames.Refusal notLeader(Effect.RoleChanged now) {
        owner.missed();
        return new ClientFrames.Refusal(ErrorCode.NOT_LEADER, "", now.leader(), true);
    }

    /** Checks that need the header alone; null when it passes. */
    private ClientFrames.@Nullable Refusal unacceptable(ClientConnection client, Bundle bundle) {
        Effect.RoleChanged now = owner.role();
        if (!context.votes() || (!now.role().leads() && !context.everyMember())) {
            return notLeader(now);
        }
        if (!bundle.cluster().equals(context.groupContext().cluster()) || bundle.group() != context.groupId()) {
            return new ClientFrames.Refusal(ErrorCode.WRONG_CLUSTER, "signed for another cluster or group");
        }
        if (!bundle.clientKey().equals(client.clientKey())) {
            return new ClientFrames.Refusal(
                    ErrorCode.WRONG_IDENTITY, "the bundle is signed with a different key than this connection uses");
        }
        boolean allowed = bundle.kind() != Bundle.Kind.END || client.admin() || keys.isInvitedTo(bundle);
        if (!allowed || (provesKeys() && !keys.maySend(bundle))) {
            return new ClientFrames.Refusal(ErrorCode.WRONG_IDENTITY, notEnrolled(" for this kind of request"));
        }
        if (bundle.payload().length() > limits.bundleBytes() || bundle.count() > limits.bundleCommands()) {
            return new ClientFrames.Refusal(
                    ErrorCode.MALFORMED, "the bundle exceeds limits.bundle-bytes or limits.bundle-commands");
        }
        return null;
    }

    /** A charter names only the keys with a right in its group. */
    private String notEnrolled(String purpose) {
        return "the key is not enrolled" + purpose + (context.groupId() == 0 ? "" : ", or has no right in this group");
    }

    /**
     * A connection outlives an epoch, and an epoch has no rights for a key that it does not enrol. So each request is
     * checked: otherwise a restricted key would be unrestricted just before its enrolment and after its revocation.
     */
    private boolean provesKeys() {
        return context.setup().signing() || context.setup().facts().tls();
    }

    /** In the verification lane. A bundle that has waited too long is refused in its turn without a check. */
    private void check(Connection connection, Arrival arrival) {
        Bundle bundle = arrival.bundle();
        if (arrival.expired(clock.monotonicNanos())) {
            connection.share.pending.giveBack(bundle.encoded().length());
            owner.bundle(
                    new Arrival(arrival.from(), bundle, null, arrival.deadline(), arrival.taken(), arrival.query()));
        } else if (sound(arrival.from(), connection, bundle)) {
            owner.bundle(arrival);
        } else {
            connection.share.pending.giveBack(bundle.encoded().length());
            arrival.taken().run();
        }
    }

    private boolean sound(ClientConnection client, Connection connection, Bundle bundle) {
        if (client instanceof OwnClient && bundle.kind() == Bundle.Kind.COMMANDS) {
            // The client has hashed its own copy of the commands. The array of a query may have changed since its hash.
            return true;
        }
        boolean signed = !context.setup().signing()
                || client instanceof OwnClient
                || verifier.verify(bundle.clientKey(), bundle.signedBytes(), bundle.signature());
        if (signed && bundle.payloadIntact()) {
            return true;
        }
        ClientFrames.Refusal why = signed
                ? new ClientFrames.Refusal(ErrorCode.MALFORMED, "the payload is not what the header promises")
                : new ClientFrames.Refusal(ErrorCode.BAD_SIGNATURE, "the client's signature is wrong");
        client.send(context.frames().refused(bundle, why));
        if (connection.guard.bad(clock.monotonicNanos())) {
            client.close(ErrorCode.BAD_SIGNATURE + ": too many within a second");
        }
        return false;
    }

    private void query(ClientConnection client, Frame frame) throws MalformedException {
        ClientWire.Query header = Protobuf.decode(ClientWire.Query.parser(), frame.header());
        Effect.RoleChanged now = owner.role();
        if (!answers(header, now)) {
            refuse(client, header, notLeader(now));
            return;
        }
        if (keys.isToken(client.clientKey())) {
            refuse(client, header, new ClientFrames.Refusal(ErrorCode.WRONG_IDENTITY, "the key is only for joining"));
            return;
        }
        if (provesKeys() && !keys.isClient(client.clientKey())) {
            refuse(client, header, new ClientFrames.Refusal(ErrorCode.WRONG_IDENTITY, notEnrolled("")));
            return;
        }
        Bytes query = frame.joinedPayload();
        Connection connection = connections.computeIfAbsent(client, this::open);
        if (query.length() > connection.share.pending.mostAtOnce()) {
            String why = "a query of " + query.length()
                    + " bytes never fits limits.pending-bytes; raise limits.command-bytes";
            refuse(client, header, new ClientFrames.Refusal(ErrorCode.MALFORMED, why));
            return;
        }
        if (!connection.share.reads.take(1)) {
            refuse(client, header, backpressure.busy("too many reads are waiting"));
            return;
        }
        if (!connection.share.pending.take(query.length())) {
            connection.share.reads.giveBack(1);
            refuse(client, header, backpressure.busy("too many bytes of requests are pending"));
            return;
        }
        long deadline = deadline(header.getTimeoutMillis());
        PendingReads.Read read = new PendingReads.Read(
                connection.caller, header.getId(), Bytes.EMPTY, query, deadline, endOfQuery(header.getTimeoutMillis()));
        if (header.getAnywhere()) {
            connection.lateReads.add(read);
        }
        if (header.getStale() && !context.votes()) {
            owner.staleQuery(read, header.getPosition());
        } else {
            owner.query(read);
        }
    }

    /**
     * Where every member replies, one answer may be stale, so the client must compare those of a quorum. A query has no
     * signature, and only TLS proves who asks and who answers. A client that names a learner has chosen to trust it.
     */
    private boolean answers(ClientWire.Query query, Effect.RoleChanged now) {
        if (!context.votes()) {
            // The voters answer sooner than a learner that is not ready.
            Conditions conditions = context.conditions();
            boolean current = !conditions.holds(Condition.BEHIND) && !conditions.holds(Condition.NO_QUORUM);
            boolean sound = !conditions.holds(Condition.REMOVED) && !conditions.holds(Condition.STATES_DIFFER);
            return query.getAnywhere() && sound && (current || query.getStale());
        }
        if (context.everyMember()) {
            return query.getQuorum() && context.setup().facts().tls();
        }
        return now.role().leads() || (query.getAnywhere() && now.role() == Role.FOLLOWER && now.leader() != 0);
    }

    private void refuse(ClientConnection client, ClientWire.Query query, ClientFrames.Refusal why) {
        client.send(context.frames().noAnswer(query.getId(), why));
    }

    private void admin(ClientConnection client, Frame frame) throws MalformedException {
        ClientWire.AdminRequest asked = Protobuf.decode(ClientWire.AdminRequest.parser(), frame.header());
        AdminRequest request = ClientFrames.adminRequest(asked);
        boolean dismisses = asked.getOperation() == Dismissal.OPERATION && frame.payloadLength() > 0;
        Effect.RoleChanged now = owner.role();
        // Every member can write its own snapshot, when the request names a node.
        boolean anywhere = dismisses || (request instanceof AdminRequest.TakeSnapshot && asked.getNode() != 0);
        AdminRequest.Outcome no = !client.admin()
                ? new AdminRequest.Outcome.Refused(ErrorCode.WRONG_IDENTITY, "this key is not an administrator's")
                : now.role().leads() || anywhere ? null : new AdminRequest.Outcome.Refused(ErrorCode.NOT_LEADER, "");
        if (no != null) {
            client.send(context.frames().adminReply(asked.getId(), now.leader(), no));
        } else if (dismisses) {
            owner.dismiss(client, asked.getId(), ByteReader.all(frame.joinedPayload(), Dismissal::decode));
        } else {
            if (request instanceof AdminRequest.TakeSnapshot) {
                saved = true;
            }
            owner.admin(client, asked.getId(), request);
        }
    }
}
