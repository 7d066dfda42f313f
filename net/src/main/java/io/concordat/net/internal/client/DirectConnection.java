package io.concordat.net.internal.client;

import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.socket.IoLoops;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.text.internal.Logs;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.internal.OwnClient;
import io.netty.channel.EventLoop;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * A connection within one JVM, with the limits and the flow control of a socket. Requests reach the member on one of
 * its I/O threads, which has to wake up for the other members anyway. So no thread of the program runs the protocol,
 * and an interrupt cannot reach it. Answers go to the client on the thread that has them. Thread-safe.
 */
public final class DirectConnection implements OwnClient {
    private static final Logger LOG = Logs.of(DirectConnection.class);
    /** Then the I/O thread gets round to its sockets. */
    private static final int REQUESTS_AT_ONCE = 64;

    private final Endpoint endpoint;
    private final Bytes key;
    private final ClientReceiver member;
    private final ClientDialer.Listener client;
    private final EventLoop io;
    private final Queue<Frame> requests = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean reading = new AtomicBoolean();
    private final CompletableFuture<RejectReason> ended = new CompletableFuture<>();
    private volatile boolean paused;

    DirectConnection(Endpoint endpoint, Bytes key, ClientReceiver member, ClientDialer.Listener client, EventLoop io) {
        this.endpoint = endpoint;
        this.key = key;
        this.member = member;
        this.client = client;
        this.io = io;
    }

    void open() {
        onIoThread(() -> {
            member.opened(this);
            client.opened(new ClientDialer.Link() {
                @Override
                public void send(Frame frame) {
                    request(frame);
                }

                @Override
                public void close() {
                    end(new RejectReason(ErrorCode.CONNECTION_LOST, "closed by this side"));
                }
            });
        });
    }

    /** This connection is in {@code open} until it ends. */
    public void keepIn(Set<DirectConnection> open) {
        open.add(this);
        CompletableFuture<?> unused = ended.thenRun(() -> open.remove(this));
    }

    private void request(Frame frame) {
        int longest = endpoint.limits().clientFrameBytes();
        if (frame.length() > longest) {
            end(new RejectReason(
                    ErrorCode.MALFORMED, "a request of " + frame.length() + " bytes, a node takes " + longest));
        } else if (queuedBytes.getAndAdd(frame.length()) > endpoint.limits().connectionOutboundBytes()) {
            close("more is waiting to be sent than the bound allows");
        } else {
            requests.add(frame);
            readLater();
        }
    }

    private void readLater() {
        if (mayRead() && reading.compareAndSet(false, true)) {
            onIoThread(this::read);
        }
    }

    private boolean mayRead() {
        return !paused && !ended.isDone() && !requests.isEmpty();
    }

    private void read() {
        try {
            for (int i = 0; i < REQUESTS_AT_ONCE && mayRead(); i++) {
                Frame frame = requests.remove();
                queuedBytes.addAndGet(-frame.length());
                member.received(this, frame);
            }
        } catch (RuntimeException | Error e) {
            LOG.error("The connection from the member's own client has failed and is closed.", e);
            close(e.toString());
        }
        reading.set(false);
        readLater();
    }

    @Override
    public Bytes clientKey() {
        return key;
    }

    @Override
    public boolean admin() {
        return endpoint.tls() && endpoint.enrolment().admin(key);
    }

    @Override
    public void send(Frame frame) {
        if (frame.length() > endpoint.limits().peerFrameBytes()) {
            close("a " + frame.kind() + " of " + frame.length() + " bytes is longer than a client accepts");
        } else if (!ended.isDone()) {
            // A copy, as from a socket: the caller may change the array of a reply that is part of the state.
            client.received(Frame.of(
                    frame.kind(),
                    frame.group(),
                    frame.header(),
                    Bytes.wrap(frame.joinedPayload().toArray())));
        }
    }

    @Override
    public void afterReading(Runnable task) {
        IoLoops.afterReading(io, task);
    }

    @Override
    public void pause() {
        paused = true;
    }

    @Override
    public void resume() {
        paused = false;
        readLater();
    }

    @Override
    public void close(String reason) {
        end(new RejectReason(ErrorCode.CONNECTION_LOST, reason));
    }

    void end(RejectReason reason) {
        if (ended.complete(reason)) {
            Runnable tellClient = () -> client.closed(reason.code().name(), reason.message());
            if (!onIoThread(() -> {
                requests.clear();
                tellClient.run();
                member.closed(this);
            })) {
                tellClient.run();
            }
        }
    }

    /** Returns false if the member has stopped. Its port has then ended this connection, or is about to. */
    private boolean onIoThread(Runnable task) {
        try {
            io.execute(task);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }
}
