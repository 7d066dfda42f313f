package io.concordat.etcd.internal.port;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.Cursor;
import io.concordat.etcd.internal.answer.Piece;
import io.concordat.etcd.internal.exchange.Call;
import io.concordat.etcd.internal.exchange.Credentials;
import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.pacing.internal.PortBudget;
import io.concordat.pacing.internal.PortBudget.Use;
import io.concordat.text.internal.Logs;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One call, whichever protocol carries it. It hands requests to the call as that asks for them, sends responses as the
 * client reads them, and pays for both. The methods of {@link Responder} are for any thread, all others for the loop.
 */
abstract class Exchange implements Responder {
    private static final Logger LOG = Logs.of(Exchange.class);
    /** The objects of a call, one queued response, and a small slice. */
    private static final int CALL_BYTES = 4 << 10;

    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(60);
    /** Longer than the node waits for a leader and then for a write. */
    private static final long ABANDONED_SECONDS = 10;

    final Connection connection;
    final Call<?> call;
    final Inbox inbox;
    private final CallHeaders headers;
    private final EventLoop loop;
    private final PortBudget.Account account;
    private final Outbox outbox;
    private final AtomicBoolean pumpScheduled = new AtomicBoolean();
    private volatile boolean ended;
    private volatile @Nullable EtcdException error;
    private volatile boolean owesWritable;

    private @Nullable Receiver<Message> receiver;
    private boolean demanded = true;
    private boolean lastReceived;
    private boolean halfClosed;
    private boolean sending;
    private boolean finished;
    private boolean closed;
    private long lastProgress = System.nanoTime();

    Exchange(Connection connection, Call<?> call, CallHeaders headers) {
        this.connection = connection;
        this.call = call;
        this.headers = headers;
        this.loop = connection.channel.eventLoop();
        this.account = connection.resources.budget().open();
        this.inbox = new Inbox(account, call.request());
        this.outbox = new Outbox(account, this::frame);
    }

    /** The bytes of one response; on any thread. Throws {@link EtcdException} if the protocol cannot carry it. */
    abstract Piece frame(Answer answer);

    /** How many bytes the client accepts now. */
    abstract int window();

    abstract ChannelFuture write(ByteBuf slice);

    /** Follows the last slice. The protocol calls {@link #close} when the client has got it. */
    abstract void finish(@Nullable EtcdException failure);

    /** Whether a part of a request has arrived, and the rest has not. */
    abstract boolean isReceiving();

    /** No further request is wanted. */
    abstract void stopReceiving();

    /** The call has taken all requests that have arrived. */
    void drained() {}

    /** Ends the call at once if there is no room for it. */
    final void admit() {
        if (!account.take(call.streams() ? Use.STREAMS : Use.SMALL_CALLS, CALL_BYTES + headers.bytes())) {
            end(EtcdError.TOO_MANY_REQUESTS.exception());
        }
    }

    /** Runs a step that reads what the client has sent. An {@link EtcdException} from it ends the call. */
    final void receive(Runnable step) {
        if (ended) {
            return;
        }
        lastProgress = System.nanoTime();
        try {
            step.run();
            deliver();
        } catch (EtcdException refusal) {
            refuse(refusal);
        }
    }

    private void refuse(EtcdException refusal) {
        end(refusal);
        stopReceiving();
        inbox.discard();
    }

    /** Within a step of {@link #receive}: the client has sent all its requests. */
    final void lastReceived() {
        lastReceived = true;
    }

    /** Within a step of {@link #receive}. Not before the protocol knows that the call is well-formed. */
    final void open() {
        receiver = call.open(this);
    }

    final boolean hasEnded() {
        return ended;
    }

    final boolean isOpen() {
        return receiver != null;
    }

    /** Whether the call has asked for a request that has not come yet, or may still ask for one. */
    final boolean wantsMore() {
        return call.streams() || (demanded && inbox.isEmpty());
    }

    private void deliver() {
        Receiver<Message> open = receiver;
        Message request = open != null && demanded ? inbox.next() : null;
        if (open != null && request != null) {
            demanded = false;
            open.received(request);
        }
        if (open != null && inbox.isEmpty() && !halfClosed) {
            drained();
            if (lastReceived) {
                halfClosed = true;
                open.halfClosed();
            }
        }
    }

    @Override
    public final void demand() {
        onLoop(() -> receive(() -> {
            inbox.release();
            demanded = true;
        }));
    }

    @Override
    public final boolean needsLeader() {
        return headers.needsLeader();
    }

    @Override
    public final Credentials credentials() {
        return headers.credentials();
    }

    @Override
    public final boolean reserve(long bytes) {
        return account.take(Use.STREAMS, bytes);
    }

    @Override
    public final void release(long bytes) {
        account.give(Use.STREAMS, bytes);
    }

    @Override
    public final boolean ready() {
        if (!outbox.hasRoom()) {
            owesWritable = true;
            // The outbox may have emptied before the flag was set.
            schedulePump();
            return false;
        }
        return !ended;
    }

    /** Unlike an {@link Answer}, a message may own its bytes. Whether its request has changed the store is unknown. */
    @Override
    public final void send(Message response) {
        int length = response.getSerializedSize();
        send(new Answer(response, null, call.streams() || length <= Outbox.SMALL_SLICE ? 0 : length, true));
    }

    @Override
    public final void send(Answer answer) {
        if (answer.workspace() > 0 && !account.take(Use.LARGE_CALLS, answer.workspace())) {
            end((answer.ofWrite() ? EtcdError.TIMED_OUT : EtcdError.TOO_MANY_REQUESTS).exception());
        } else {
            queue(
                    Cursor.of(List.of(answer)),
                    answer.list() == null ? answer.head().getSerializedSize() : -1);
        }
    }

    @Override
    public final void sendAll(Cursor<Answer> answers) {
        queue(answers, -1);
    }

    private synchronized void queue(Cursor<Answer> answers, long length) {
        if (!ended) {
            outbox.add(answers, length, connection.resources.fillsAt().getAsLong());
            // So the response and the status leave together.
            ended = !call.streams();
            schedulePump();
        }
    }

    @Override
    public final synchronized void end(@Nullable EtcdException failure) {
        if (!ended) {
            error = failure;
            ended = true;
            schedulePump();
        }
    }

    private void schedulePump() {
        if (pumpScheduled.compareAndSet(false, true)) {
            onLoop(() -> {
                pumpScheduled.set(false);
                pump();
            });
        }
    }

    /** Returns false if the port has closed. */
    private boolean onLoop(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    private void pump() {
        if (closed || finished) {
            return;
        }
        if (!sending && !outbox.isEmpty()) {
            sending = true;
            int window = window();
            // While the node encodes, the client is not the one that is late.
            lastProgress = Long.MAX_VALUE;
            if (outbox.beginsLazily()) {
                connection.resources.encoders().execute(() -> encode(window, true));
            } else {
                encode(window, false);
            }
        } else if (!sending) {
            finishIfDue();
        }
        if (owesWritable && receiver != null && outbox.hasRoom()) {
            owesWritable = false;
            receiver.writable();
        }
    }

    private void encode(int window, boolean lazy) {
        ByteBuf slice = connection.channel.alloc().buffer();
        Runnable next;
        try {
            int paid = outbox.encode(slice, window, lazy);
            next = () -> sendSlice(slice, paid);
        } catch (EtcdException tooLarge) {
            error = tooLarge;
            ended = true;
            outbox.clear();
            next = () -> sendSlice(slice, 0);
        } catch (RuntimeException e) {
            LOG.error("A response to an etcd client could not be encoded. Please report this.", e);
            slice.release();
            connection.cut();
            return;
        }
        if (!lazy) {
            next.run();
        } else if (!onLoop(next)) {
            slice.release();
        }
    }

    private void sendSlice(ByteBuf slice, int paid) {
        lastProgress = System.nanoTime();
        if (closed || !slice.isReadable()) {
            slice.release();
            sliceSent(paid);
            return;
        }
        write(slice).addListener(done -> {
            // After a failure the protocol closes the call.
            if (done.isSuccess()) {
                lastProgress = System.nanoTime();
                connection.sent(lastProgress);
                sliceSent(paid);
            }
        });
        finishIfDue();
        connection.flushSoon();
    }

    private void sliceSent(int paid) {
        if (paid > 0) {
            account.give(Use.SEND_BUFFERS, paid);
        }
        sending = false;
        if (!finished) {
            schedulePump();
        }
    }

    private void finishIfDue() {
        // In this order, because nothing is added after the end.
        if (!closed && !finished && ended && outbox.isEmpty()) {
            finished = true;
            finish(error);
            connection.flushSoon();
        }
    }

    /**
     * Ends the call if it keeps memory from others.
     *
     * @param written a response whose {@link Outbox#expiry} is below this keeps too many cleared keys and values alive
     * @param tight whether the budget has just refused something
     */
    final void evictIfLate(long now, long written, boolean tight) {
        long idle = lastProgress == Long.MAX_VALUE ? 0 : now - lastProgress;
        if (outbox.expiry() < written) {
            connection.cut();
        } else if (!tight || idle < Connection.STALLED_NANOS) {
            return;
        } else if (sending) {
            // On a slow link a call may wait long for its turn.
            boolean stalled = now - connection.lastSent() >= Connection.STALLED_NANOS || idle >= OVERDUE_NANOS;
            if (stalled && (!call.streams() || !inbox.isEmpty() || account.held(Use.SEND_BUFFERS) > 0)) {
                connection.cut();
            }
        } else if (isReceiving() || (!call.streams() && demanded)) {
            refuse(EtcdError.TOO_MANY_REQUESTS.exception());
        }
    }

    /** The call is over for the protocol, in whatever way. */
    final void close() {
        if (closed) {
            return;
        }
        closed = true;
        boolean abandoned;
        synchronized (this) {
            abandoned = !ended && !demanded;
            ended = true;
        }
        outbox.clear();
        stopReceiving();
        inbox.discard();
        if (receiver != null) {
            receiver.closed();
        }
        if (abandoned && account.held(Use.LARGE_CALLS) > 0 && !loop.isShuttingDown()) {
            // The request is still on its way to the store. Otherwise sending and cancelling would cost nothing.
            Future<?> unused = loop.schedule(account::close, ABANDONED_SECONDS, TimeUnit.SECONDS);
        } else {
            account.close();
        }
    }
}
