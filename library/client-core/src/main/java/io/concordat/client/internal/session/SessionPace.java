package io.concordat.client.internal.session;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.concordat.client.internal.link.Backoff;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.link.SentBundle;
import io.concordat.pacing.internal.Overlap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * When a session may send, and how many commands. A command that was sent must be executed before all later ones, even
 * after its caller has given up. So a session keeps only its <em>share</em> in flight: what the members expect to
 * execute for it in about a second. Confined to the loop, except {@link #share}.
 *
 * <p>Two bundles in flight keep a cluster busy and let batches grow. {@link Overlap} decides on further ones,
 * unless they are full.
 */
final class SessionPace {

    private static final double SHARE_NANOS = 1e9;
    /** One is executed while the other travels. */
    private static final int LEAST_BUNDLES = 2;
    /** Faster answers show no crowd, however short the timeout of their callers is. */
    private static final long CROWDED_NANOS = 200_000_000;
    /** Fewer slow answers may come from an election. */
    private static final int SAMPLES = 3;
    /** A turn in a crowd takes long, and a copy would not shorten it. */
    private static final int ATTEMPTS_IN_CROWD = 5;

    /** The longest mean pause. With it, a crowd may need four timeouts to serve each session once. */
    private static final int TIMEOUTS_OF_PAUSE = 4;

    private final ClientContext context;
    private final ClientSetup.Timeouts timeouts;
    private final Backoff backoff;
    private final Overlap overlap = Overlap.ofCommands();
    /** By member, the newest last. */
    private final Map<Integer, Integer> offers = new LinkedHashMap<>();

    /** As {@link io.concordat.client.internal.link.Messages.Received#share}. */
    private volatile int share = Integer.MAX_VALUE;
    /** The part of its share that the session uses. Callers with a short timeout cannot wait behind all of it. */
    private double used = 1;

    /** Never forgotten, or a lasting overload would pass for distance and enlarge the share. */
    private long fastestNanos = Long.MAX_VALUE;

    private int answers;
    private long roundEndedAt = Long.MIN_VALUE;
    private long roundNanos;
    private long lastingNanos;
    private boolean served;
    private long pauseNanos;
    private long turnAt = Long.MIN_VALUE;
    private long retryAt = Long.MIN_VALUE;

    SessionPace(ClientContext context) {
        this.context = context;
        this.timeouts = context.setup.timeouts();
        this.backoff = new Backoff(timeouts.firstBackoff(), context.random);
    }

    /** The median of the last 2f+1 members counts, so that neither a Byzantine nor a slow one sets the pace. */
    void offered(int member, int commands) {
        int equal =
                context.setup.replies().matchingReplies(context.setup.nodes().size());
        if (equal == 1) {
            share = commands;
            return;
        }
        offers.remove(member);
        offers.put(member, commands);
        while (offers.size() >= 2 * equal) {
            offers.remove(offers.keySet().iterator().next());
        }
        List<Integer> sorted = offers.values().stream().sorted().toList();
        // Until so many have answered, too little is the lesser harm. A backlog means a pause, so it needs f+1.
        int vouched = sorted.size() < equal ? 0 : Math.min(0, sorted.get(equal - 1));
        share = Math.max(vouched, sorted.get((sorted.size() - 1) / 2));
    }

    /** How many commands may be in flight. Any thread. */
    int share() {
        return Math.max(1, share);
    }

    /** Whether the group has more active sessions than it has room for commands. */
    private boolean inCrowd() {
        return share <= 0;
    }

    /** How many commands a bundle may take now; 0 if none may be sent. {@code full}: waiting cannot enlarge it. */
    int room(List<SentBundle> inFlight, boolean full) {
        int most = (int) Math.ceil(used * share());
        // Commands that travel keep no state machine busy, so a distant session needs more than its share.
        long free = most + (answers == SAMPLES ? (long) ((most - 1) * Math.min(1, fastestNanos / SHARE_NANOS)) : 0);
        free -= commandsOf(inFlight);
        long at = nextBundleAt(full ? 0 : inFlight.size());
        return context.now() < at ? 0 : (int) Math.max(0, Math.min(free, most - most / 2));
    }

    /** {@link Long#MAX_VALUE} if only an answer makes room. */
    long nextBundleAt(int inFlight) {
        return inFlight < LEAST_BUNDLES ? turnAt : overlap.nextAt(context.now(), inFlight);
    }

    private static long commandsOf(List<SentBundle> bundles) {
        long commands = 0;
        for (SentBundle sent : bundles) {
            commands += sent.count();
        }
        return commands;
    }

    /** For how many attempts a session may fill its link. If even a lone bundle takes long, two trips need more. */
    double attemptsInFlight() {
        return answers == 0 ? 1 : Math.max(1, Math.min(2, 2.0 * fastestNanos / timeouts.attempt()));
    }

    long attemptNanos() {
        return timeouts.attempt() * (inCrowd() ? ATTEMPTS_IN_CROWD : 1);
    }

    void sent() {
        overlap.beginGap(context.now());
    }

    /** The bundle that first left at {@code sentAt} has results. Its callers wait for {@code timeoutNanos}. */
    void answered(long sentAt, long timeoutNanos, List<SentBundle> inFlight) {
        overlap.answered(context.now(), context.now() - sentAt, commandsOf(inFlight));
        fastestNanos = Math.min(fastestNanos, context.now() - sentAt);
        answers = Math.min(SAMPLES, answers + 1);
        boolean endsRound = sentAt >= roundEndedAt;
        waited(sentAt);
        if (endsRound && timeoutNanos > 0) {
            fitTimeout(Math.max(1, roundNanos), timeoutNanos);
            fitPause(timeoutNanos, inFlight.stream().allMatch(SentBundle::isSmall));
        }
    }

    /**
     * In a crowd even one command of each session is too much. Only pauses can move that wait into the clients. A
     * single late answer does not count, because a group that has just stalled names no share either. Full links are
     * no stall: a round lasts for this wait and their backlog, unless the session is small enough to overtake that.
     */
    private void fitPause(long timeoutNanos, boolean small) {
        long backlogNanos = MILLISECONDS.toNanos(Math.max(0, -share));
        long waitNanos = pauseNanos == 0 && backlogNanos > timeoutNanos / 2 ? roundNanos + backlogNanos : lastingNanos;
        // Backups see only late bundles, so a crowd that pauses seems to them to have gone.
        boolean crowded = inCrowd() || (pauseNanos > 0 && roundNanos > timeoutNanos / 4);
        pauseNanos = crowded && waitNanos > CROWDED_NANOS && !(small && backlogNanos > 0)
                ? Math.max(0, Math.min(TIMEOUTS_OF_PAUSE * timeoutNanos, pauseNanos + waitNanos - timeoutNanos / 2))
                : 0;
        if (pauseNanos > 0) {
            turnAt = context.now() + pauseNanos / 2 + context.random.nextLong(pauseNanos);
        }
    }

    /** Aims at half of the timeout, but sends less only once answers come late: the group may just be far away. */
    private void fitTimeout(long answerNanos, long timeoutNanos) {
        if (answerNanos < timeoutNanos / 2 || answerNanos > timeoutNanos / 4 * 3) {
            // If work for a third of the timeout is answered late, this session is not the cause.
            double least = timeoutNanos / (3 * SHARE_NANOS);
            used = Math.min(1, Math.max(least, used * timeoutNanos / 2 / answerNanos));
        }
    }

    /** A stall delays all bundles in flight alike, so only one of each round trip is timed. */
    void waited(long sentAt) {
        served = true;
        if (sentAt >= roundEndedAt) {
            roundEndedAt = context.now();
            lastingNanos = Math.min(roundNanos, roundEndedAt - sentAt);
            roundNanos = roundEndedAt - sentAt;
        }
    }

    /** How long an answer has taken in two round trips in a row; 0 while the group may be down. */
    long lastingNanos() {
        return served ? lastingNanos : 0;
    }

    /** A request has succeeded. Before the first round trip of commands, only that shows that the group works. */
    void succeeded() {
        served |= roundEndedAt == Long.MIN_VALUE;
    }

    /** False while the group may be down. */
    boolean isServed() {
        return served;
    }

    /** What commands wait for from now on is a leader, and not the load. */
    void leaderLost() {
        served = false;
    }

    boolean awaitsTurn() {
        return context.now() < turnAt;
    }

    /** Whether the pause after a failure is over. It holds for all requests of the session. */
    boolean mayRetry() {
        return context.now() >= retryAt;
    }

    long retryAt() {
        return retryAt;
    }

    /** A node was busy and asks for no retry within {@code retryAfterMillis}. */
    void busy(int failures, int retryAfterMillis) {
        retryAt = context.now() + backoff.busy(context.flow.busy(failures), retryAfterMillis, timeouts.busyBackoff());
    }

    /** Sending unanswered commands again is a retry too: it waits when the budget does not pay for it. */
    void unanswered() {
        served = false;
        if (!context.flow.payRetry()) {
            retryAt = context.now() + backoff.delay(Integer.MAX_VALUE, timeouts.busyBackoff());
        }
    }

    /** Sending again from the first missing number closes a gap. The pause prevents a busy loop if it does not. */
    void gap(int failures) {
        retryAt = context.now() + (failures == 1 ? 0 : backoff.delay(failures, timeouts.longestBackoff()));
    }
}
