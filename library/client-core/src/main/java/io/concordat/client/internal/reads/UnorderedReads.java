package io.concordat.client.internal.reads;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.NodeConnections;
import io.concordat.client.internal.link.Setups;
import io.concordat.client.internal.reads.IdempotentRequests.FirstAttempt;
import io.concordat.client.internal.reads.IdempotentRequests.FrameFactory;
import io.concordat.client.internal.reads.IdempotentRequests.Request;
import io.concordat.client.internal.routing.Router;
import io.concordat.config.internal.FaultModel;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.WakeUp;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The first attempt of a read under PBFT: every voter answers from its state, and equal answers of a quorum are the
 * result (OSDI'99 §5.1). pbft/README.md explains why that is linearizable. A read without such a quorum is
 * passed on to {@link IdempotentRequests}, which orders it in the log and reports all failures. Confined to the
 * client's loop.
 */
public final class UnorderedReads {
    /** One read in this time is ordered. Only batches advance cluster time, which a query may depend on. */
    private static final long ORDERED_EVERY_NANOS = 1_000_000_000;
    /** The least time that the last voters get after the others. */
    private static final long GRACE_NANOS = 5_000_000;

    private final ClientContext context;
    private final Router router;
    private final NodeConnections connections;
    private final IdempotentRequests ordered;
    private final WakeUp wakeUp;
    private final Map<Long, Read> open = new LinkedHashMap<>();
    /** Voters that were late, lost or unable to answer. They are asked, but not waited for until they answer again. */
    private final SortedSet<Integer> absent = new TreeSet<>();

    /** How long to wait for the answers of a quorum. It follows the network, the load and the queries. */
    private long patience;

    private long orderAt = Long.MIN_VALUE; // a monotonic clock may be negative
    private long probeAt = Long.MIN_VALUE;

    private static final class Read {
        /** Its id in {@link IdempotentRequests}. Each attempt has another one, so that no late answer counts. */
        final long call;

        final ReadTally tally;
        final long sentAt;
        final long deadline;
        long giveUpAt;

        Read(long call, ReadTally tally, long sentAt, long deadline) {
            this.call = call;
            this.tally = tally;
            this.sentAt = sentAt;
            this.deadline = deadline;
        }
    }

    public UnorderedReads(
            ClientContext context, Router router, NodeConnections connections, IdempotentRequests ordered) {
        this.context = context;
        this.router = router;
        this.connections = connections;
        this.ordered = ordered;
        this.wakeUp = new WakeUp(context.loop, context.clock, this::giveUpLate);
        this.patience = context.setup.timeouts().alone();
    }

    /** {@code request}: the same read for {@link IdempotentRequests}. */
    public void ask(Bytes query, Request request, CompletableFuture<Answer> result) {
        if (context.setup.replies().everyMember()) {
            long deadline = request.deadline();
            FrameFactory question =
                    id -> Messages.unordered(context.setup.group(), id, query, context.timeoutMillis(deadline));
            ordered.ask(request, new FirstAttempt(question, call -> begin(call, question, deadline)), result);
        } else {
            ordered.ask(request, result);
        }
    }

    private boolean begin(long call, FrameFactory question, long deadline) {
        ClientSetup setup = context.setup;
        long now = context.now();
        if (!setup.replies().everyMember()) {
            return false; // the protocol has changed while the read waited
        }
        GroupConnection voters = router.toGroup();
        if (voters == null || now >= orderAt) {
            orderAt = now + ORDERED_EVERY_NANOS;
            return false;
        }
        ReadTally tally = new ReadTally(
                setup.nodes(), FaultModel.BYZANTINE.quorum(setup.nodes().size()));
        setup.nodes().stream().filter(node -> !connections.isOpen(node)).forEach(tally::refused);
        if (tally.canAgreeWithout(absent)) {
            Read read = new Read(call, tally, now, deadline);
            // Half of the caller's time is left for the ordered read.
            read.giveUpAt = now + Math.min(patience + ordered.transferNanos(0), (deadline - now) / 2);
            open.put(send(voters, question), read);
            wakeUp.by(read.giveUpAt);
            return true;
        }
        if (now >= probeAt) {
            // Its answers only show which voters are back.
            probeAt = now + setup.timeouts().suspicion();
            send(voters, question);
        }
        return false;
    }

    private long send(GroupConnection voters, FrameFactory question) {
        long id = ordered.nextId();
        voters.send(question.frame(id));
        return id;
    }

    /** Takes the answer of a voter of the client's epoch. Returns whether it has completed a read. */
    public boolean answered(int voter, Answer.QueryAnswer answer) {
        boolean served = answer.failure().none();
        if (served) {
            absent.remove(voter);
        } else if (answer.failure().error() == ErrorCode.NOT_LEADER) {
            // It recovers, or runs without TLS.
            absent.add(voter);
        }
        Read read = open.get(answer.id());
        if (read == null) {
            return false;
        }
        boolean heardBefore = read.tally.heardQuorum();
        boolean vouchedBefore = read.tally.isVouched();
        if (!served) {
            read.tally.refused(voter);
        }
        boolean agreed = served && read.tally.answered(voter, answer.bytes(), answer.position());
        if (!vouchedBefore && read.tally.isVouched()) {
            // The refusals of the fastest voters may arrive before any read has its quorum.
            ordered.expected.add(answer.bytes().length());
        }
        if (!heardBefore && read.tally.heardQuorum()) {
            long took = context.now() - read.sentAt;
            bePatientFor(2 * took);
            // A Byzantine voter must not decide how long a read takes whose other answers differ.
            read.giveUpAt = Math.min(read.giveUpAt, context.now() + Math.max(GRACE_NANOS, took));
        }
        if (agreed) {
            context.answeredAt(read.tally.position());
            open.remove(answer.id());
            ordered.firstAttemptEnded(read.call, answer);
        } else if (read.tally.canAgreeWithout(absent)) {
            wakeUp.by(read.giveUpAt);
        } else {
            order(answer.id());
        }
        return agreed;
    }

    private void bePatientFor(long nanos) {
        ClientSetup.Timeouts timeouts = context.setup.timeouts();
        patience = Math.max(timeouts.alone(), Math.min(nanos, timeouts.attempt()));
    }

    /** The connection to {@code voter} has ended. */
    public void lost(int voter) {
        open.values().forEach(read -> read.tally.refused(voter));
        orderHopeless();
    }

    private void giveUpLate() {
        long now = context.now();
        for (Map.Entry<Long, Read> each : List.copyOf(open.entrySet())) {
            Read read = each.getValue();
            if (read.giveUpAt <= now && mayBeArriving(read, now)) {
                // The wait doubles, because answers that share a slow link do not end together.
                read.giveUpAt = now + Math.max(GRACE_NANOS, Math.min(now - read.sentAt, (read.deadline - now) / 2));
            } else if (read.giveUpAt <= now) {
                absent.addAll(read.tally.missing());
                if (!read.tally.heardQuorum()) {
                    bePatientFor(2 * (now - read.sentAt));
                }
                order(each.getKey());
            }
        }
        orderHopeless();
        open.values().forEach(read -> wakeUp.by(read.giveUpAt));
    }

    /**
     * The first answer may fill a slow link before the others have begun, so for half an attempt one voter suffices.
     * Later it takes f+1, because f can trickle bytes for ever.
     */
    private boolean mayBeArriving(Read read, long now) {
        long early = Math.min(context.setup.timeouts().attempt() / 2, (read.deadline - read.sentAt) / 4);
        int doubted = now - read.sentAt < early ? 0 : Setups.toleratedFaults(context.setup);
        long arriving = connections.of(read.tally.missing()).stream()
                .filter(GroupConnection::inTransit)
                .count();
        return arriving > doubted && now < read.deadline && !read.tally.heardQuorum();
    }

    private void orderHopeless() {
        open.entrySet().stream()
                .filter(each -> !each.getValue().tally.canAgreeWithout(absent))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::order);
    }

    /** The epoch has ended, or the client closes. Answers of different epochs never count together. */
    public void orderAll() {
        List.copyOf(open.keySet()).forEach(this::order);
        absent.clear();
        wakeUp.cancel();
    }

    private void order(long id) {
        Read read = open.remove(id);
        if (read != null) {
            ordered.firstAttemptEnded(read.call, null);
        }
    }
}
