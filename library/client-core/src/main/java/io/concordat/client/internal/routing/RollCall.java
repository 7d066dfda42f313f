package io.concordat.client.internal.routing;

import io.concordat.api.Condition;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Detects that the client waits at the wrong place. A host that loses its power closes no connection, so after silence
 * all members are asked at once who leads. There is one roll call for all sessions and requests of a client. It repeats
 * no work, and the timers that repeat work suspect no node.
 *
 * <p>The client follows only a member that says itself that it leads, because that also proves the way to it. Under
 * PBFT requests reach all voters anyway, and no member is believed. Under both protocols the answers name an epoch, so
 * they also show whether the voters have been replaced. Confined to the client's loop.
 */
public final class RollCall {
    /** About one election timeout. No new leader can be found earlier. */
    public static final long SILENCE_NANOS = 500_000_000;

    private static final long SHORTEST_PAUSE_NANOS = 200_000_000;
    private static final long LONGEST_PAUSE_NANOS = 1_000_000_000;
    /** For so long, a sign of work explains a silence. One batch of large commands may take seconds. */
    private static final long RECENT_NANOS = 4 * LONGEST_PAUSE_NANOS;
    /** These explain a silence better than the load does, even while the log grows. */
    private static final List<String> NOT_SERVING =
            List.of(Condition.NO_QUORUM, Condition.FAILED, Condition.STATES_DIFFER);
    /** Between these bounds, the pause between two rounds is this part of the silence so far. */
    private static final int PAUSES_PER_SILENCE = 8;

    private static final Comparator<Reply> BY_TERM =
            Comparator.comparingLong(Reply::epoch).thenComparingLong(Reply::term);

    private final ClientContext context;
    private final LeaderFinder finder;
    private final Client client;
    private final WakeUp wakeUp;
    /** A member has one open question at most, so a slow one sets its own pace. */
    private final SortedSet<Integer> asked = new TreeSet<>();
    /** The last reply of each member in the present silence. */
    private final SortedMap<Integer, Reply> replies = new TreeMap<>();

    /** When each voter has last shown that it works, unless it has stopped serving since. */
    private final SortedMap<Integer, Long> workingAt = new TreeMap<>();
    /** The last reply of each voter, also from an earlier silence. */
    private final SortedMap<Integer, Commit> commits = new TreeMap<>();

    /** Whether something was sent, or has waited to be sent, since the group's last answer. */
    private boolean silent;
    /** As above, but also since the last round. Such a request may have ended already, if its timeout was short. */
    private boolean requested;

    private long quietSince;
    private long lastRoundAt;
    /** Replies to questions from before the group's last answer are outdated. */
    private long answersOfGroup;

    /** The rest of the client. */
    public interface Client {
        /** With the learners, which may have become voters. */
        List<Integer> members();

        /** Whether a request waits for the group. One that pauses after BUSY does not. */
        boolean awaitsAnswer();

        /** Whether a session waits for an event. */
        boolean awaitsEvent();

        /** Completes on the loop, within one attempt. {@code wakes}: as in {@code client.proto}. */
        CompletableFuture<StatusReply> whoLeads(int node, boolean wakes);
    }

    private record Reply(int leader, long epoch, long term, long at) {}

    private record Commit(long term, long index, long at) {}

    RollCall(ClientContext context, LeaderFinder finder, Client client) {
        this.context = context;
        this.finder = finder;
        this.client = client;
        this.wakeUp = new WakeUp(context.loop, context.clock, this::check);
        this.quietSince = context.now();
        this.lastRoundAt = quietSince - LONGEST_PAUSE_NANOS;
    }

    /** A request is sent to the group, or waits for a connection. */
    void requested() {
        requested = true;
        beginSilence();
    }

    private void beginSilence() {
        if (!silent) {
            silent = true;
            quietSince = context.now();
            wakeUp.by(quietSince + SILENCE_NANOS);
        }
    }

    /** The presumed leader has answered, or enough voters have. */
    public void answered() {
        requested = false;
        quietSince = context.now();
        endSilence();
        context.errors.leaderAnswers();
    }

    private void endSilence() {
        silent = false;
        answersOfGroup++;
        replies.clear();
    }

    /** Whether the group has said nothing for so long that the members have had time to reply. */
    public boolean isSilent() {
        return silent && context.now() - quietSince > 2 * SILENCE_NANOS;
    }

    /** Whether the group is silent because it is busy with other work. */
    public boolean findsBacklog() {
        workingAt.values().removeIf(at -> context.now() - at > RECENT_NANOS);
        return workingAt.size()
                >= context.setup.replies().matchingReplies(context.setup.nodes().size());
    }

    /** A session has begun to wait for events, without a request. */
    public void watch() {
        wakeUp.by(context.now() + SILENCE_NANOS);
    }

    /** One round, for a listener that too few voters serve. Does nothing directly after another round. */
    public void callOnce() {
        if (context.now() - lastRoundAt >= LONGEST_PAUSE_NANOS) {
            askAll(false);
        }
    }

    public void stop() {
        wakeUp.cancel();
    }

    private boolean needsLeader() {
        return !context.setup.replies().everyMember();
    }

    private void check() {
        boolean awaitsAnswer = requested || client.awaitsAnswer();
        if (awaitsAnswer) {
            callWhenDue(true);
        } else if (!needsLeader() || !client.awaitsEvent()) {
            endSilence();
        } else if (silent) {
            // An event comes from a command or a timer, and both wake a sleeping group by themselves.
            callWhenDue(false);
        } else if (context.now() - quietSince < LONGEST_PAUSE_NANOS) {
            wakeUp.by(quietSince + LONGEST_PAUSE_NANOS);
        } else {
            // A leader without events to send is quiet too, so silence begins only with a question.
            beginSilence();
            ask(finder.candidate(), false);
        }
    }

    private void callWhenDue(boolean wakes) {
        long due = Math.max(quietSince + SILENCE_NANOS, lastRoundAt + pause());
        if (context.now() >= due) {
            silent = true;
            requested = false;
            askAll(wakes && needsLeader());
            due = lastRoundAt + SHORTEST_PAUSE_NANOS;
        }
        // The next request after an answer sets an earlier time if it needs one.
        wakeUp.by(due);
    }

    /** Frequent rounds would only add to the load of members that are slow or full. */
    private long pause() {
        Reply ofLeader = replies.get(finder.candidate());
        boolean onlySlow = ofLeader != null && ofLeader.leader == finder.candidate() && ofLeader.at >= lastRoundAt;
        if (onlySlow || !needsLeader() || context.errors.busy()) {
            return LONGEST_PAUSE_NANOS;
        }
        long part = (context.now() - quietSince) / PAUSES_PER_SILENCE;
        return Math.max(SHORTEST_PAUSE_NANOS, Math.min(LONGEST_PAUSE_NANOS, part));
    }

    private void askAll(boolean wakes) {
        lastRoundAt = context.now();
        client.members().forEach(node -> ask(node, wakes));
    }

    private void ask(int node, boolean wakes) {
        if (!asked.add(node)) {
            return;
        }
        long answersBefore = answersOfGroup;
        CompletableFuture<?> unused = client.whoLeads(node, wakes).whenComplete((status, failure) -> {
            asked.remove(node);
            if (failure != null) {
                workingAt.remove(node);
                replies.remove(node);
                return;
            }
            if (context.setup.nodes().contains(node)) {
                context.errors.conditions.reported(node, status.getConditionsMap());
                noteWork(node, status);
            }
            if (silent && answersBefore == answersOfGroup && needsLeader()) {
                replied(node, status);
            }
        });
    }

    /** A slow state machine shows as unexecuted batches. With slow links or disks, only new commits show the work. */
    private void noteWork(int voter, StatusReply status) {
        long now = context.now();
        Commit before = commits.put(voter, new Commit(status.getTerm(), status.getCommitIndex(), now));
        boolean advances = before != null
                && before.term == status.getTerm()
                && now - before.at <= RECENT_NANOS
                && before.index < status.getCommitIndex();
        if (NOT_SERVING.stream().anyMatch(status::containsConditions)) {
            workingAt.remove(voter);
        } else if (advances || status.getAppliedIndex() < status.getCommitIndex()) {
            workingAt.put(voter, now);
        }
    }

    private void replied(int node, StatusReply status) {
        Reply reply = new Reply(status.getLeader(), status.getEpoch(), status.getTerm(), context.now());
        replies.put(node, reply);
        replies.keySet().retainAll(client.members());
        Optional<Reply> newest =
                replies.values().stream().filter(each -> each.leader != 0).max(BY_TERM);
        int leader = newest.map(Reply::leader).orElse(0);
        if (leader == node && reply.leader == node && context.setup.nodes().contains(node)) {
            finder.leads(node);
            // A leader whose replica hangs still tells its last role. Only an answer to the work proves more.
            if (status.getConditionsCount() == 0 && !requested && !client.awaitsAnswer()) {
                answered();
            }
        }
        if (leader == 0 || replies.containsKey(leader)) {
            context.errors.leaderAnswers();
        } else {
            context.errors.leaderIsSilent(
                    leader,
                    replies.keySet().stream()
                            .filter(member -> names(member, leader))
                            .toList());
        }
    }

    private boolean names(int member, int leader) {
        Reply reply = replies.get(member);
        return reply != null && reply.leader == leader;
    }
}
