package io.concordat.client.internal.link;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.error.ErrorCode;
import io.concordat.pacing.internal.AnswerRoom;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientDialer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a node. Answers are decoded on the I/O thread and handled on the loop; all else is confined to the
 * loop.
 */
public final class NodeConnection implements GroupConnection, ClientDialer.Listener {
    /** The heap that one decoded answer, result or event takes in addition to its bytes. */
    private static final int OVERHEAD = 64;

    /** In place of the answer to a read. The member of the client's own process has no other queue that could fill. */
    private static final Answer.Failure NO_ROOM = new Answer.Failure(
            ErrorCode.BUSY.name(), "answers arrive faster than this client can process them", 0, true);

    /** Bytes of decoded answers that wait for the loop. */
    private final AtomicLong waiting = new AtomicLong();

    private volatile boolean rejected;
    private final int node;
    private final ClientContext context;
    private final Events events;
    final long dialledAt;
    private final SharedQueries queries = new SharedQueries(this::transmit);
    private boolean collecting;
    private ClientDialer.@Nullable Link link;
    private boolean ended;

    /** Events of an epoch that was not verified yet have been discarded. Only a new connection brings them again. */
    public boolean missedEvents;
    /** The newest epoch in which the node has refused something. At its first refusal, it has dropped all routes. */
    public long refusedIn;

    /** What happens on a connection. Called on the loop. */
    public interface Events {
        void opened(NodeConnection connection);

        void answered(NodeConnection connection, Messages.Received received);

        /** Before {@link #answered}: the node lets {@code session} have so many commands in flight. */
        void offered(int node, Bytes session, int share);

        /** Called at most once for a connection, also if it never opened. */
        void lost(NodeConnection connection, String code, String message);
    }

    NodeConnection(int node, ClientContext context, Events events) {
        this.node = node;
        this.context = context;
        this.events = events;
        this.dialledAt = context.now();
    }

    @Override
    public int node() {
        return node;
    }

    @Override
    public boolean open() {
        return link != null && !ended;
    }

    @Override
    public boolean inTransit() {
        return link != null && !ended && link.inTransit();
    }

    public boolean wasOpened() {
        return link != null;
    }

    @Override
    public void send(Frame frame) {
        if (collecting && frame.kind() == Frame.Kind.QUERY) {
            queries.add(frame);
        } else {
            queries.send();
            transmit(frame);
        }
    }

    /** While it is on, queries wait for others to share their frame. */
    void collectQueries(boolean on) {
        collecting = on;
        queries.send();
    }

    private void transmit(Frame frame) {
        ClientDialer.Link standing = link;
        if (standing != null && !ended) {
            standing.send(frame);
        }
    }

    @Override
    public void drop(String code, String message) {
        if (ended) {
            return;
        }
        ended = true;
        if (link != null) {
            link.close();
        }
        events.lost(this, code, message);
    }

    @Override
    public void opened(ClientDialer.Link opened) {
        context.loop.execute(() -> {
            link = opened;
            if (ended) {
                opened.close();
            } else {
                events.opened(this);
            }
        });
    }

    @Override
    public void received(Frame frame) {
        if (rejected) {
            return;
        }
        List<Messages.Received> all;
        try {
            all = Answer.decodeAll(frame, context.setup.limits());
        } catch (MalformedException e) {
            reject(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
            return;
        }
        long bound = 4L * context.setup.limits().connectionOutboundBytes();
        if (AnswerRoom.fits(frame.length(), waiting.get(), bound)
                || !all.stream().allMatch(NodeConnection::isRead)) {
            passToLoop(all, frame.length(), bound);
        } else {
            passToLoop(all.stream().map(NodeConnection::withoutRoom).toList(), 0, bound);
        }
    }

    private static boolean isRead(Messages.Received received) {
        return received.answer() instanceof Answer.QueryAnswer;
    }

    private static Messages.Received withoutRoom(Messages.Received received) {
        return received.answer() instanceof Answer.QueryAnswer read
                ? received.with(new Answer.QueryAnswer(read.id(), Bytes.EMPTY, NO_ROOM, read.ordered()))
                : received;
    }

    private void passToLoop(List<Messages.Received> all, int bytes, long bound) {
        long parts = 0;
        for (Messages.Received each : all) {
            parts += each.answer().parts();
        }
        long weight = bytes + OVERHEAD * parts;
        if (waiting.getAndAdd(weight) > bound) {
            reject(ErrorCode.CONNECTION_LOST, "node " + node + " sends more than this client can process");
            return;
        }
        context.loop.executeHereWhenIdle(() -> {
            waiting.addAndGet(-weight);
            all.forEach(this::answered);
        });
    }

    private void answered(Messages.Received received) {
        if (!ended) {
            received.share()
                    .ifPresent(share -> events.offered(node, received.answer().session(), share));
            events.answered(this, received);
        }
    }

    /** On the I/O thread. Later frames are not even decoded. */
    private void reject(ErrorCode code, String message) {
        rejected = true;
        context.loop.execute(() -> drop(code.name(), message));
    }

    @Override
    public void closed(String code, String message) {
        context.loop.execute(() -> drop(code, message));
    }
}
