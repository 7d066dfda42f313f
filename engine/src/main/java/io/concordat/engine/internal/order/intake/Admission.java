package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.crypto.Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.intake.Backpressure.ClientShare;
import io.concordat.engine.internal.order.peers.SenderGuard;
import io.concordat.engine.internal.order.peers.VerificationLane;
import io.concordat.error.ErrorCode;
import io.concordat.pacing.internal.Budget;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.internal.OwnClient;
import io.concordat.transport.wire.ClientWire;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a client's request its room, and checks its signature. Called on I/O threads, in order per connection. Each
 * connection has a {@link VerificationLane}, in which the next stage gets the requests in the same order.
 */
public final class Admission {
    /** The weight of a refusal in a lane; it has no payload. */
    private static final int REFUSAL_BYTES = 512;
    /** Status requests that a connection may have open. */
    private static final int OPEN_STATUS = 16;

    private final HostSetup setup;
    private final ReplicaLoop replica;
    private final ClientFrames frames;
    private final Backpressure backpressure;
    private final Verifier verifier;
    private final Clock clock;
    private final boolean everyMember;
    private final ConcurrentMap<ClientConnection, Connection> connections = new ConcurrentHashMap<>();

    private record Connection(
            VerificationLane lane, ClientShare share, SenderGuard guard, QueryCaller caller, LateReads lateReads) {}

    public Admission(
            HostSetup setup, ReplicaLoop replica, ClientFrames frames, Backpressure backpressure, Verifier verifier) {
        this.setup = setup;
        this.replica = replica;
        this.frames = frames;
        this.backpressure = backpressure;
        this.verifier = verifier;
        this.clock = setup.runtime().clock();
        this.everyMember = setup.protocol().replies().everyMember();
    }

    private Connection connection(ClientConnection client) {
        return connections.computeIfAbsent(client, this::open);
    }

    private Connection open(ClientConnection client) {
        ClientShare share = backpressure.enter(client.clientKey());
        VerificationLane lane = new VerificationLane(
                setup.runtime().pool(),
                replica.inlineTime,
                share.receiving.part(),
                2L * setup.limits().clientFrameBytes(),
                false);
        QueryCaller caller = new QueryCaller(client, share);
        LateReads lateReads = new LateReads(caller, replica.loop, clock, this::reportLate);
        return new Connection(lane, share, new SenderGuard(), caller, lateReads);
    }

    /** The read counts as expired only when it leaves its queue. */
    private void reportLate(PendingReads.Read read) {
        read.from().send(read.refusal(frames, backpressure.late(0)));
    }

    /** {@code then} runs after what is still being verified, so that nothing arrives after the connection's end. */
    public void closed(ClientConnection client, Runnable then) {
        Connection connection = connections.remove(client);
        if (connection != null) {
            connection.caller.connectionClosed();
            connection.lane.after(() -> {
                backpressure.leave(connection.share);
                then.run();
            });
        }
    }

    /** The open requests for proofs of the client's key. */
    public Budget proofs(ClientConnection client) {
        return connection(client).share.proofs;
    }

    /**
     * Each open request counts as a large frame, so that a connection with {@link #OPEN_STATUS} is not read. {@code
     * then} gets a task that must run once, when the answer is known.
     */
    public void status(ClientConnection client, Consumer<Runnable> then) {
        Connection connection = connection(client);
        connection.lateReads.watch();
        int weight = setup.limits().clientFrameBytes() / (OPEN_STATUS / 2);
        connection.lane.submit(weight, client, () -> then.accept(() -> connection.lane.settled(weight)));
    }

    /** {@code then} gets the bundle unless it is forged or damaged. Its frame had {@code size} bytes. */
    public void bundle(ClientConnection client, Bundle bundle, int size, int timeoutMillis, Consumer<Arrival> then)
            throws MalformedException {
        Connection connection = connection(client);
        // Where every member takes bundles, another one may propose a dropped bundle: then none is dropped. Even a
        // query whose caller has given up gets its slot, because the backups would otherwise suspect the primary.
        long deadline = everyMember ? RequestDeadlines.NEVER : deadline(timeoutMillis);
        OrderedQuery query = bundle.kind() == Bundle.Kind.QUERY
                ? new OrderedQuery(connection.caller, endOfQuery(timeoutMillis))
                : null;
        if (!connection.share.pending.take(bundle.encoded().length())) {
            // It is refused in its turn, so that replies keep their order, but its payload is dropped at once.
            Bundle claim = bundle.withoutPayload();
            connection.lane.submit(
                    REFUSAL_BYTES,
                    client,
                    () -> then.accept(new Arrival(
                            client, claim, null, deadline, () -> connection.lane.settled(REFUSAL_BYTES), query)));
            return;
        }
        Arrival arrival = new Arrival(
                client, bundle, connection.share.pending, deadline, () -> connection.lane.settled(size), query);
        connection.lane.submit(size, client, () -> check(connection, arrival, then));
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

    /** In the verification lane. A bundle that has waited too long is refused in its turn without a check. */
    private void check(Connection connection, Arrival arrival, Consumer<Arrival> then) {
        Bundle bundle = arrival.bundle();
        if (arrival.expired(clock.monotonicNanos())) {
            connection.share.pending.giveBack(bundle.encoded().length());
            then.accept(
                    new Arrival(arrival.from(), bundle, null, arrival.deadline(), arrival.taken(), arrival.query()));
        } else if (sound(arrival.from(), connection, bundle)) {
            then.accept(arrival);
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
        boolean signed = !setup.signing()
                || client instanceof OwnClient
                || verifier.verify(bundle.clientKey(), bundle.signedBytes(), bundle.signature());
        if (signed && bundle.payloadIntact()) {
            return true;
        }
        ClientFrames.Refusal why = signed
                ? new ClientFrames.Refusal(ErrorCode.MALFORMED, "the payload is not what the header promises")
                : new ClientFrames.Refusal(ErrorCode.BAD_SIGNATURE, "the client's signature is wrong");
        client.send(frames.refused(bundle, why));
        if (connection.guard.bad(clock.monotonicNanos())) {
            client.close(ErrorCode.BAD_SIGNATURE + ": too many within a second");
        }
        return false;
    }

    /** Returns the query, which holds its share of {@link Backpressure}; null if it was refused. */
    public PendingReads.@Nullable Read query(ClientConnection client, ClientWire.Query header, Bytes query) {
        Connection connection = connection(client);
        ClientFrames.Refusal refusal = takeRoom(connection.share, query.length());
        if (refusal != null) {
            client.send(frames.noAnswer(header.getId(), refusal));
            return null;
        }
        long deadline = deadline(header.getTimeoutMillis());
        PendingReads.Read read = new PendingReads.Read(
                connection.caller, header.getId(), Bytes.EMPTY, query, deadline, endOfQuery(header.getTimeoutMillis()));
        if (header.getAnywhere()) {
            connection.lateReads.add(read);
        }
        return read;
    }

    /** The client has sent queries in a shared frame, so its answers may share one too. */
    public void sharesFrames(ClientConnection client) {
        connection(client).caller.sharesFrames = true;
    }

    /** Null if a query of so many bytes has got its room. */
    private ClientFrames.@Nullable Refusal takeRoom(ClientShare share, int bytes) {
        if (bytes > share.pending.mostAtOnce()) {
            return new ClientFrames.Refusal(
                    ErrorCode.MALFORMED,
                    "a query of " + bytes + " bytes never fits limits.pending-bytes; raise limits.command-bytes");
        }
        if (!share.reads.take(1)) {
            return backpressure.busy("too many reads are waiting");
        }
        if (!share.pending.take(bytes)) {
            share.reads.giveBack(1);
            return backpressure.busy("too many bytes of requests are pending");
        }
        return null;
    }
}
