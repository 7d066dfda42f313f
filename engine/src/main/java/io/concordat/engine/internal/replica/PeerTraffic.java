package io.concordat.engine.internal.replica;

import io.concordat.bytes.MalformedException;
import io.concordat.crypto.Envelope;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.replica.ReplicaContext.EnrolledKeys;
import io.concordat.engine.internal.replica.VerificationLane.SenderGuard;
import io.concordat.engine.internal.replica.VerificationLane.SerialExecutor;
import io.concordat.engine.internal.snapshot.SnapshotMessage.SnapshotCodec;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Message;
import io.concordat.protocol.Message.Relevance;
import io.concordat.protocol.ProtocolFactory.SignatureContext;
import io.concordat.runtime.Budget;
import io.concordat.runtime.MpscQueue;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerReceiver.Flow;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One group's messages from and to its peers.
 *
 * <p>Received frames are verified off the loop, in order per peer and lane.
 *
 * <p>Sent messages wait in two queues per peer and lane: free ones leave at once, held ones after the write they depend
 * on is synced. Order is kept within a queue only, so that a heartbeat never waits for a sync. Messages are signed on
 * the connection's I/O thread, or in the pool under backlog; held ones are signed while the disk is still busy.
 */
public final class PeerTraffic {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTraffic.class);

    private final ReplicaContext context;
    private final EnrolledKeys keys;
    private final MessageSink taker;
    private final Executor pool;

    private final Envelope.Opener gate;
    private final long laneBytes;
    private final ConcurrentMap<Integer, VerificationLane> lanes = new ConcurrentHashMap<>();
    private final ConcurrentMap<Integer, SenderGuard> guards = new ConcurrentHashMap<>();
    private final TreeMap<Integer, Long> byzantineReports = new TreeMap<>(); // the loop's
    private final TreeMap<Integer, Long> drops = new TreeMap<>(); // the loop's

    private final @Nullable Signer signer;
    private final TreeMap<Integer, SendQueue> queues = new TreeMap<>(); // the loop's
    private final List<SendQueue> allQueues = new CopyOnWriteArrayList<>();
    private volatile long durable;
    private volatile boolean stopped;

    /** Takes verified messages; {@code taken} must run when the loop has the message. */
    interface MessageSink {
        void take(int sender, Message message, Runnable taken);
    }

    PeerTraffic(ReplicaContext context, EnrolledKeys keys, Relevance relevance, MessageSink taker) {
        this.context = context;
        this.keys = keys;
        this.taker = taker;
        this.pool = context.pool();
        HostSetup setup = context.setup();
        SignatureContext signatureContext = new SignatureContext(
                context.groupContext(),
                keys.cachingVerifier(),
                keys::memberKey,
                keys::maySend,
                setup.signing(),
                setup.genesis(),
                setup.settings());
        this.gate = new Envelope.Opener(
                setup.signing(),
                keys.verifier(),
                new SnapshotCodec(setup.protocol().codec(signatureContext)),
                setup.limits(),
                relevance);
        this.laneBytes =
                Math.max(setup.limits().peerWindowBytes(), 2L * setup.limits().peerFrameBytes());
        this.signer = setup.signing() ? context.counters().counting(setup.signer()) : null;
    }

    /** On an I/O thread. */
    public void received(int node, Lane lane, Frame frame, Flow flow) {
        if (keys.memberKey(node) == null || guard(node).cutOff(context.clock().monotonicNanos())) {
            context.setup().facts().refused(node, "cut off or not enrolled");
            return;
        }
        VerificationLane checks = lanes.computeIfAbsent(
                key(node, lane), k -> new VerificationLane(pool, context.clock(), new Budget(laneBytes), laneBytes));
        int bytes = frame.length();
        checks.submit(bytes, flow, () -> open(node, frame, () -> checks.settled(bytes)));
    }

    private void open(int node, Frame frame, Runnable settled) {
        boolean handedOver = false;
        try {
            PeerIncarnations incarnations = context.incarnations();
            Envelope.Route route = new Envelope.Route(
                    context.groupContext(),
                    node,
                    incarnations.incarnationOf(node),
                    context.self(),
                    incarnations.incarnation());
            Message message = gate.open(frame, route, keys.memberKey(node));
            if (message != null) {
                taker.take(node, message, settled);
                handedOver = true;
            }
        } catch (MalformedException e) {
            context.setup().facts().refused(node, "malformed");
            if (guard(node).notable()) {
                LOG.warn("node {} sent a malformed message, which no correct node sends: {}", node, e.getMessage());
            }
        } catch (BadSignatureException e) {
            context.setup().facts().refused(node, "bad signature");
            if (guard(node).notable()) {
                LOG.warn("node {} sent a message with a wrong signature: {}", node, e.getMessage());
            }
            if (guard(node).bad(context.clock().monotonicNanos())) {
                LOG.warn("node {} is cut off after too many bad signatures, the last: {}", node, e.getMessage());
            }
        } finally {
            if (!handedOver) {
                settled.run();
            }
        }
    }

    private SenderGuard guard(int node) {
        return guards.computeIfAbsent(node, n -> new SenderGuard());
    }

    private static int key(int node, Lane lane) {
        return node * Lane.values().length + lane.ordinal();
    }

    /** Logs evidence against a member: the first time, the second, fourth, eighth and so on. On the loop. */
    void byzantine(Effect.ReportByzantine effect) {
        context.counters().byzantineReports.increment();
        long count = byzantineReports.merge(effect.member(), 1L, Long::sum);
        if (Long.bitCount(count) == 1) {
            LOG.error(
                    "node {} {}; its message is dropped ({} such). No correct member does this: inspect that node",
                    effect.member(),
                    effect.reason(),
                    count);
        }
    }

    /** As {@link #byzantine}, without an alarm: late messages of correct members are dropped too. On the loop. */
    void dropped(Effect.Dropped effect) {
        long count = drops.merge(effect.member(), 1L, Long::sum);
        if (Long.bitCount(count) == 1) {
            LOG.info("a message of node {} was dropped ({} such): {}", effect.member(), count, effect.why());
        }
    }

    /** Sends {@code message} once write {@code afterSeq} is synced. On the loop. */
    void send(int to, Message message, long afterSeq) {
        long receiver = context.incarnations().incarnationOf(to);
        if (receiver == 0 || stopped) {
            // Never connected. Protocols retransmit.
            return;
        }
        Envelope.Route route = new Envelope.Route(
                context.groupContext(), context.self(), context.incarnations().incarnation(), to, receiver);
        Lane lane = message.lane();
        Signer by = message.signed() ? signer : null;
        queue(to, lane, afterSeq > durable).add(afterSeq, () -> Envelope.seal(route, message, by), by != null);
    }

    private SendQueue queue(int to, Lane lane, boolean held) {
        return queues.computeIfAbsent(2 * key(to, lane) + (held ? 1 : 0), k -> {
            SendQueue fresh = new SendQueue(to, lane);
            allQueues.add(fresh);
            return fresh;
        });
    }

    /** This write and all before it are synced. On the log writer's loop: held messages leave from there. */
    void durable(long ioSeq) {
        durable = ioSeq;
        allQueues.forEach(SendQueue::pump);
    }

    /**
     * Drops everything that waits, and sends nothing more: after a failed write nothing may be promised. Any thread.
     */
    void stop() {
        stopped = true;
        allQueues.forEach(SendQueue::pump);
    }

    /** Messages to one peer on one lane, in order. Each leaves after it is signed and its write is synced. */
    private final class SendQueue {
        private final int to;
        private final Lane lane;
        private final SerialExecutor signing;
        private final MpscQueue<Sealed> queue = new MpscQueue<>();
        private final AtomicInteger pumping = new AtomicInteger();

        private record Sealed(long afterSeq, Frame frame) {}

        /** The I/O thread has to be woken for the frame anyway: signed there, it costs no second wake-up. */
        SendQueue(int to, Lane lane) {
            this.to = to;
            this.lane = lane;
            this.signing =
                    new SerialExecutor(task -> context.setup().transport().prepare(to, lane, pool, task), pool);
        }

        void add(long afterSeq, Supplier<Frame> seal, boolean signed) {
            Runnable task = () -> {
                queue.offer(new Sealed(afterSeq, seal.get()));
                pump();
            };
            if (signed) {
                signing.execute(task);
            } else {
                signing.executeHereWhenIdle(task);
            }
        }

        /** Sends everything that may leave. Any thread; of several callers one works, for all of them. */
        void pump() {
            if (pumping.getAndIncrement() != 0) {
                return;
            }
            int seen = 1;
            do {
                Sealed head = queue.peek();
                while (head != null && (stopped || head.afterSeq <= durable)) {
                    queue.poll();
                    if (!stopped) {
                        context.setup().transport().send(to, lane, head.frame);
                    }
                    head = queue.peek();
                }
                seen = pumping.addAndGet(-seen);
            } while (seen != 0);
        }
    }
}
