package io.concordat.engine.internal.host;

import io.concordat.api.Condition;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.config.internal.FaultModel;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.clocks.ClockMessage;
import io.concordat.engine.internal.clocks.ClockMessage.ClockAnswer;
import io.concordat.engine.internal.clocks.ClockMessage.ClockQuestion;
import io.concordat.engine.internal.clocks.ClockWarnings;
import io.concordat.engine.internal.clocks.ClusterClock;
import io.concordat.engine.internal.clocks.ClusterClock.Standing;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.protocol.Message;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.Envelope;

/**
 * Feeds the {@link ClusterClock}: asks each peer for its clock when it connects, and then once a second. It does so in
 * every revision, so that an upgrade finds the readings ready. No group takes part, so none is woken. Thread-safe.
 */
public final class ClockExchange {
    private static final long PERIOD_NANOS = 1_000_000_000;

    private final HostedGroups groups;
    private final HostSetup setup;
    private final PeerIncarnations peers;
    private final ClusterClock clock;
    private final GroupContext context;
    private final Loop loop;
    private final ClockWarnings warnings = new ClockWarnings(Logs.of(ClusterClock.class)::warn);
    private volatile long aheadMillis;
    private volatile boolean stopped;

    /** @param loop one whose tasks never block */
    public ClockExchange(HostedGroups groups, PeerIncarnations peers, ClusterClock clock, Loop loop) {
        this.groups = groups;
        this.setup = groups.storage().setup;
        this.peers = peers;
        this.clock = clock;
        this.context = new GroupContext(setup.cluster(), ClockMessage.GROUP, 0);
        this.loop = loop;
    }

    public void start() {
        clock.askWith(() -> loop.execute(this::askAll));
        loop.schedule(PERIOD_NANOS, this::round);
    }

    public void stop() {
        stopped = true;
    }

    /** See {@link Standing#aheadMillis}. */
    public long aheadMillis() {
        return aheadMillis;
    }

    private void round() {
        if (!stopped) {
            warnings.reviewed(review(), clock.now());
            askAll();
            loop.schedule(PERIOD_NANOS, this::round);
        }
    }

    private void askAll() {
        peers.connected().forEach(this::ask);
    }

    public void connected(int node) {
        clock.reconnected(node);
        ask(node);
    }

    private void ask(int node) {
        send(node, peers.incarnationOf(node), new ClockQuestion(clock.now()));
    }

    private void send(int node, long incarnation, ClockMessage message) {
        Envelope.Route route = new Envelope.Route(context, setup.self(), peers.incarnation(), node, incarnation);
        setup.transport().send(node, message.lane(), Envelope.seal(route, message, null));
    }

    /** On an I/O thread, because a queue would widen the reading. Returns false if the frame is not about clocks. */
    public boolean received(int node, Frame frame) {
        if (frame.group() != ClockMessage.GROUP) {
            return false;
        }
        // Each start has another monotonic clock, so an answer must reach the start that has asked.
        long incarnation = peers.incarnationOf(node);
        try {
            Envelope envelope = Envelope.parse(frame);
            if (envelope.cameAlong(new Envelope.Route(context, node, incarnation, setup.self(), peers.incarnation()))) {
                Message message = envelope.decode(ClockMessage::decode, setup.limits());
                if (message instanceof ClockQuestion question) {
                    long wallMillis = setup.runtime().clock().wallMillis();
                    send(node, incarnation, new ClockAnswer(question.askedAt(), wallMillis, clock.agreedMillis()));
                } else if (message instanceof ClockAnswer answer) {
                    clock.answered(node, answer.askedAt(), answer.wallMillis(), answer.agreedMillis());
                    review();
                }
            }
        } catch (MalformedException | BadSignatureException e) {
            setup.facts().refused(node, "malformed");
        }
        return true;
    }

    private synchronized Standing review() {
        Roster roster = groups.history().roster();
        Standing standing = clock.review(
                roster.voters().stream().map(ClusterMember::node).toList(), FaultModel.of(roster.byzantine()));
        aheadMillis = standing.aheadMillis();
        GroupHost main = groups.get(0);
        if (main != null) {
            main.conditions().warn(Condition.CLOCKS_DIFFER, ClockWarnings.condition(standing));
        }
        return standing;
    }
}
