package io.concordat.client.internal.session;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.LateAnswers;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.SentBundle;
import io.concordat.pacing.internal.Overlap;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bundles of commands that one session has sent, until they are answered or given up. Once one is given up, the
 * session waits for the others and then goes back to the first command without a result. Confined to the loop.
 *
 * <p>Their bytes stay within {@code limits.session-pending-bytes}, because a member would refuse more even while it is
 * idle, and each refusal costs a pause. A bundle is <em>full</em> at a small part of that limit. So several are in
 * flight, and one is signed while others are sent, synced and executed.
 */
final class BundlesInFlight {
    /** Ample for the header and signature of the next bundle, and for a keep-alive beside it. */
    private static final int HEADERS = 1 << 10;

    private static final int CHEAP_BYTES = 128 << 10;

    private final ClientContext context;
    private final CommandWindow window;
    private final SessionPace pace;
    /** In the order of their numbers. */
    private final List<SentBundle> awaited = new ArrayList<>();
    /** Timed out, but an answer may still arrive. */
    private final List<SentBundle> overdue = new ArrayList<>();
    /** The PBFT voters that have connected since the last bundle left. */
    private final List<GroupConnection> newVoters = new ArrayList<>();

    private final LateAnswers replies;
    /** The mean size of the last results. */
    private long replyBytes;

    private long bytes;
    private long lastSent;
    private boolean goBack;

    BundlesInFlight(ClientContext context, CommandWindow window, SessionPace pace) {
        this.context = context;
        this.window = window;
        this.pace = pace;
        this.replies = new LateAnswers(context);
    }

    boolean isEmpty() {
        return awaited.isEmpty();
    }

    /** How many commands the next bundle may take; 0 if none may be sent now. */
    int room() {
        if (goBack || bytes + bytesOfCopies() >= pace.attemptsInFlight() * context.transfers.bytesPerAttempt()) {
            return 0;
        }
        return Math.min(pace.room(awaited, window.hasUnsent(fullBundle())), roomForReplies());
    }

    /** For the PBFT backups. A bundle behind them would be late too, and be copied in its turn. */
    private long bytesOfCopies() {
        long copied = 0;
        for (SentBundle sent : awaited) {
            if (sent.connection().node() == GroupConnection.ALL_MEMBERS && sent.aloneUntil() <= context.now()) {
                copied += sent.bundle().encoded().length();
            }
        }
        return copied * (context.setup.nodes().size() - 1);
    }

    /** The end of the session's pause in a crowd. */
    long turnAt() {
        return Math.max(pace.nextBundleAt(0), replies.turnAt());
    }

    boolean awaitsTurn() {
        return context.now() < replies.turnAt();
    }

    /** A bundle takes half, so that its replies travel while the next one is executed. */
    private int roomForReplies() {
        if (awaitsTurn() || isLinkFull()) {
            return 0;
        }
        int most = (int) Math.max(1, replies.mostBytes() / Math.max(1, replyBytes));
        int free = most;
        for (SentBundle sent : awaited) {
            free -= sent.count();
        }
        return Math.max(0, Math.min(free, most - most / 2));
    }

    /** Whether the link has been busy with a bundle for longer than its callers wait. More would only queue. */
    private boolean isLinkFull() {
        if (awaited.isEmpty()) {
            return false;
        }
        SentBundle oldest = awaited.get(0);
        return context.now() - oldest.sentAt() > timeoutOf(oldest)
                && oldest.connection().inTransit();
    }

    private long timeoutOf(SentBundle sent) {
        return window.timeoutOf(sent.bundle().lastNumber());
    }

    /** Takes the next bundle, of up to {@code room} new commands, from the window. Null if none waits or fits. */
    CommandWindow.@Nullable Sending next(int room) {
        long free = awaited.isEmpty() ? Long.MAX_VALUE : context.setup.limits().sessionPendingBytes() - bytes - HEADERS;
        return window.nextSending(room, fullBundle(), free);
    }

    /** A bundle of this size takes no further command. */
    private long fullBundle() {
        long most = Math.min(context.setup.limits().sessionPendingBytes(), context.flow.mostBytes());
        return Math.min(most / Overlap.MOST, context.transfers.bytesPerAttempt());
    }

    boolean mustGoBack() {
        return goBack;
    }

    /** Frees the room of the bundles that are no longer awaited, and goes back if it is time to. */
    void settle() {
        bytes = context.flow.answered(bytes, awaited);
        if (goBack && awaited.isEmpty()) {
            goBack = false;
            window.goBack();
        }
    }

    /**
     * Returns whether the PBFT backups need a keep-alive in place of the bundle: to learn where to answer, or to notice
     * a silent primary while the client only guesses how long its upload takes.
     *
     * @param deadline when the last caller stops waiting
     */
    boolean send(GroupConnection leader, Bundle bundle, long deadline) {
        repeatToNewVoters();
        int size = bundle.encoded().length();
        bytes += size;
        long queued = context.flow.sent(size);
        long aloneUntil = leader.primary() == 0 || concernsAllMembers(bundle)
                ? context.now()
                : context.transfers.aloneUntil(
                        context.now(),
                        context.setup.timeouts().alone(),
                        queued,
                        window.timeoutOf(bundle.firstNumber()));
        // The copies for the backups need some time before they count as in transit.
        long giveUpAt = Math.max(
                context.now() + pace.attemptNanos() + context.transfers.beforeCopy(queued),
                aloneUntil + pace.attemptNanos() / 4 * 3);
        lastSent = Math.max(lastSent, bundle.lastNumber());
        SentBundle sent = new SentBundle(leader, bundle, context.now(), queued, aloneUntil, giveUpAt, false);
        awaited.add(sent);
        pace.sent();
        leader.sendCommands(
                frame(bundle, Math.min(deadline, giveUpAt)), bundle.session(), bundle.firstNumber(), aloneUntil);
        return aloneUntil > context.now() && !sent.isSmall() && (sent.first() == 1 || !context.transfers.isMeasured());
    }

    /**
     * A repeat may have been executed, and then the primary's answer alone would not be enough. The first bundle tells
     * the members that have missed OPEN where to answer, unless its copies could fill a thin link.
     */
    private boolean concernsAllMembers(Bundle bundle) {
        return bundle.firstNumber() <= lastSent
                || (lastSent == 0 && bundle.encoded().length() <= CHEAP_BYTES);
    }

    /**
     * One of them may be the primary. Without the earlier bundles it would order the next one in vain, and after an
     * outage that one holds the whole backlog. The copies wait for it, so that a voter cannot fill the client's link by
     * reconnecting.
     */
    private void repeatToNewVoters() {
        for (GroupConnection voter : newVoters) {
            for (SentBundle sent : awaited) {
                if (sent.aloneUntil() <= context.now()) {
                    voter.send(frame(sent.bundle(), sent.giveUpAt()));
                }
            }
        }
        newVoters.clear();
    }

    Frame frame(Bundle bundle, long deadline) {
        return Messages.bundle(context.setup.group(), bundle, context.timeoutMillis(deadline));
    }

    boolean awaits(GroupConnection from, long number) {
        for (SentBundle sent : awaited) {
            if (sent.connection() == from && sent.covers(number)) {
                return true;
            }
        }
        return false;
    }

    /** Results from the number {@code first} on have arrived. Call this before the window stores them. */
    void timeAnswer(GroupConnection from, long first, List<Outcome> results) {
        SentBundle timed = measure(from, first);
        if (timed != null && window.timeoutOf(first) > 0) {
            long size = sizeOf(results);
            replyBytes = size / Math.max(1, results.size());
            replies.arrived(size, timed.sentAt(), window.timeoutOf(first));
        }
        if (timed != null && !timed.begun()) {
            pace.answered(timed.sentAt(), window.timeoutOf(timed.first()), awaited);
        }
    }

    private static long sizeOf(List<Outcome> results) {
        long size = 0;
        for (Outcome result : results) {
            size += result instanceof Outcome.Reply reply ? reply.bytes().length() : 0;
        }
        return size;
    }

    /** The window has stored results from the number {@code first} on. */
    void resolved(GroupConnection from, long first) {
        awaited.removeIf(sent -> window.resolved(sent.first(), sent.count()));
        overdue.removeIf(sent -> window.resolved(sent.first(), sent.count()));
        awaited.replaceAll(
                sent -> sent.connection() == from && sent.covers(first) ? sent.restSoon(context.now()) : sent);
    }

    /** Gives up the bundle that begins with {@code first} and returns it; null if none is awaited. */
    @Nullable
    SentBundle refused(GroupConnection from, long first) {
        SentBundle sent = find(awaited, from, first);
        if (sent != null) {
            giveUp(sent);
        }
        return sent;
    }

    /** A failure names only the first number. It may answer an earlier, shorter bundle with the same first number. */
    int certainCount(SentBundle sent) {
        return overdue.stream()
                .filter(other -> other.connection() == sent.connection() && other.first() == sent.first())
                .mapToInt(SentBundle::count)
                .reduce(sent.count(), Math::min);
    }

    /** An answer may belong to any copy of a bundle, so the first one is timed. Returns that one. */
    private @Nullable SentBundle measure(GroupConnection from, long first) {
        SentBundle late = find(overdue, from, first);
        SentBundle sent = late != null ? late : find(awaited, from, first);
        if (sent != null) {
            long now = context.now();
            context.transfers.waited(
                    sent.queued(), now - sent.sentAt(), sent.aloneUntil() - sent.sentAt(), from.primary(), now);
        }
        return sent;
    }

    private static @Nullable SentBundle find(List<SentBundle> bundles, GroupConnection from, long first) {
        for (SentBundle sent : bundles) {
            if (sent.connection() == from && sent.first() == first) {
                return sent;
            }
        }
        return null;
    }

    /** The results of {@code sent} are no longer awaited, so its commands are sent again. */
    private void giveUp(SentBundle sent) {
        awaited.remove(sent);
        goBack = true;
        if (!sent.begun()) {
            window.repeatUnchanged(sent.bundle());
        }
    }

    void voterConnected(GroupConnection voter) {
        if (!awaited.isEmpty()) {
            newVoters.add(voter);
        }
    }

    void connectionLost(GroupConnection connection) {
        newVoters.removeIf(voter -> !voter.open());
        awaited.stream()
                .filter(sent -> sent.connection() == connection)
                .toList()
                .forEach(this::giveUp);
        overdue.removeIf(sent -> sent.connection() == connection);
        awaited.replaceAll(this::afterLossOfMember);
    }

    /** A member that has restarted holds no bundle. What a lost primary had alone goes to all members now. */
    private SentBundle afterLossOfMember(SentBundle sent) {
        if (sent.aloneUntil() <= context.now()) {
            return sent.awaitedAtMost(pace.attemptNanos());
        }
        return sent.connection().primary() == 0 ? sent.copied(context.now(), pace.attemptNanos()) : sent;
    }

    /** Gives up what waits at other nodes than {@code leader}. */
    void follow(int leader) {
        for (SentBundle sent : List.copyOf(awaited)) {
            if (sent.connection().node() != leader) {
                giveUp(sent);
                overdue.add(sent);
            }
        }
    }

    void epochBegan() {
        overdue.addAll(awaited);
        awaited.clear();
        goBack = true;
    }

    void expire(long now) {
        if (isLinkFull()) {
            replies.startAgain(timeoutOf(awaited.get(0)));
        }
        for (SentBundle sent : List.copyOf(awaited)) {
            if (sent.giveUpAt() <= now && !sent.begun() && sent.connection().inTransit()) {
                awaited.set(awaited.indexOf(sent), sent.awaitedUntil(now + pace.attemptNanos()));
            } else if (sent.giveUpAt() <= now) {
                giveUp(sent);
                overdue.add(sent);
                if (!sent.begun()) {
                    measure(sent.connection(), sent.first());
                    pace.unanswered();
                }
            }
        }
    }

    /** When a bundle expires, or the pace lets waiting commands leave; {@link Long#MAX_VALUE} for never. */
    long nextMoment() {
        long paced = Math.max(pace.nextBundleAt(awaited.size()), turnAt());
        long next = window.hasUnsent() && paced > context.now() ? paced : Long.MAX_VALUE;
        for (SentBundle sent : awaited) {
            next = Math.min(next, sent.giveUpAt());
        }
        return next;
    }

    void abandon() {
        awaited.clear();
        bytes = context.flow.answered(bytes, awaited);
    }
}
