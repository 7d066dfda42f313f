package io.concordat.client.internal.reads;

import io.concordat.client.internal.Futures;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.reads.IdempotentRequests.Request;
import io.concordat.runtime.internal.WakeUp;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The reads of a program whose own member is a Raft follower. Both that member and the leader answer linearizably, so
 * the choice affects only speed. The member needs fewer messages, but cannot tell in time that it is cut off, or that
 * it is slower than the leader. Unlike in {@link ReplicaReads}, the caller has not asked for it, and must not wait for
 * it. So a read that is late goes to the leader too, and the first answer counts. Now and then a read is a
 * <em>race</em>, which asks both at once. A member that loses gets only races until it wins again.
 *
 * <p>Confined to the client's loop.
 */
public final class OwnFollowerReads {
    /** A read is late when it has taken so much longer than the leader does. */
    private static final long SLACK_NANOS = 10_000_000;

    /** A race executes its query twice, so both this time and this number of reads lie between two of them. */
    private static final long RACE_EVERY_NANOS = 50_000_000;

    private static final int RACE_EVERY_READS = 16;

    /** A win adds a point, and a loss takes one, so that a single race changes nothing. */
    private static final int BEST_SCORE = 4;

    private static final int TRUSTED_SCORE = 2;

    private final ClientContext context;
    private final IdempotentRequests requests;
    private final WakeUp wakeUp;
    /** Those without a result, the oldest first. */
    private final Set<Read> open = new LinkedHashSet<>();
    /** The one read whose slower attempt may outlast its result, so that both times become known. */
    private @Nullable Read timed;

    private int score = BEST_SCORE;
    private int readsSinceRace;
    private long nextRaceAt = Long.MIN_VALUE;
    private long lastLeaderNanos;
    /** The shorter of the leader's last two times, because one may include a new connection or an election. */
    private long leaderNanos;

    public OwnFollowerReads(ClientContext context, IdempotentRequests requests) {
        this.context = context;
        this.requests = requests;
        this.wakeUp = new WakeUp(context.loop, context.clock, this::askLeaderForLateReads);
    }

    /** Completes {@code result}. Both requests are for the same query. */
    public void ask(Request toMember, Request toLeader, CompletableFuture<Answer> result) {
        long now = context.now();
        readsSinceRace = Math.min(RACE_EVERY_READS, readsSinceRace + 1);
        boolean race = timed == null && readsSinceRace == RACE_EVERY_READS && now >= nextRaceAt;
        if (context.isClosed() || requests.isFull() || (score < TRUSTED_SCORE && !race)) {
            requests.ask(toLeader, result);
            return;
        }
        Read read = new Read(toLeader, result, race, now);
        read.askMember(toMember);
        if (race) {
            readsSinceRace = 0;
            nextRaceAt = now + RACE_EVERY_NANOS;
            read.askLeader();
        } else {
            wakeUp.by(read.lateAt());
        }
    }

    private void askLeaderForLateReads() {
        long now = context.now();
        for (Read read : List.copyOf(open)) {
            if (read.lateAt() > now) {
                wakeUp.by(read.lateAt());
                return;
            }
            read.askLeader();
        }
    }

    /** The epoch has ended, and the member may have become a PBFT voter, whose answer alone does not count. */
    public void passAllOn() {
        wakeUp.cancel();
        List.copyOf(open).forEach(Read::passOn);
        if (timed != null) {
            timed.abandon();
        }
    }

    private void addToScore(int points) {
        score = Math.max(0, Math.min(BEST_SCORE, score + points));
    }

    private static boolean isServed(@Nullable Answer answer) {
        return answer instanceof Answer.QueryAnswer query && query.failure().none();
    }

    private final class Read {
        private final Request toLeader;
        private final CompletableFuture<Answer> result;
        private final boolean race;
        private final long beganAt;
        private final CompletableFuture<Answer> ofMember = new CompletableFuture<>();
        private @Nullable CompletableFuture<Answer> ofLeader;

        Read(Request toLeader, CompletableFuture<Answer> result, boolean race, long now) {
            this.toLeader = toLeader;
            this.result = result;
            this.race = race;
            this.beganAt = now;
        }

        long lateAt() {
            return beganAt + leaderNanos + SLACK_NANOS;
        }

        void askMember(Request request) {
            open.add(this);
            CompletableFuture<?> unused = ofMember.whenComplete((answer, failure) -> memberEnded(answer));
            Futures.whenDone(result, () -> {
                if (result.isCancelled()) {
                    context.loop.execute(this::abandon);
                }
            });
            requests.ask(request, ofMember);
        }

        void askLeader() {
            if (ofLeader != null || !open.contains(this)) {
                return;
            }
            CompletableFuture<Answer> attempt = new CompletableFuture<>();
            ofLeader = attempt;
            timed = timed == null ? this : timed;
            long askedAt = context.now();
            CompletableFuture<?> unused =
                    attempt.whenComplete((answer, failure) -> leaderEnded(answer, failure, context.now() - askedAt));
            requests.countCopies(1);
            Futures.whenDone(CompletableFuture.allOf(ofMember, attempt), () -> {
                requests.countCopies(-1);
                timed = timed == this ? null : timed;
            });
            requests.ask(new Request(0, toLeader.deadline(), toLeader.question(), true), attempt);
        }

        private void memberEnded(@Nullable Answer answer) {
            if (answer == null || !isServed(answer)) {
                if (ofLeader == null && open.contains(this)) {
                    addToScore(-1);
                    passOn(); // the group reports all failures
                }
            } else if (open.remove(this)) {
                addToScore(race ? 1 : 0);
                context.answeredAt(answer.position());
                finish(() -> result.complete(answer));
            } else if (race && context.now() - beganAt <= lastLeaderNanos + lastLeaderNanos / 8) {
                addToScore(2); // a tie is a win after all, because the member takes work off the leader
            }
        }

        private void leaderEnded(@Nullable Answer answer, @Nullable Throwable failure, long tookNanos) {
            if (isServed(answer)) {
                leaderNanos = Math.min(lastLeaderNanos, tookNanos);
                lastLeaderNanos = tookNanos;
            }
            if (open.remove(this)) {
                addToScore(race ? -1 : -BEST_SCORE);
                finish(failure == null ? () -> result.complete(answer) : () -> result.completeExceptionally(failure));
            }
        }

        private void finish(Runnable completion) {
            requests.handover.deliver(result, completion, !open.isEmpty());
            if (ofLeader != null && timed != this) {
                abandon();
            }
        }

        void passOn() {
            abandon();
            requests.askAgain(toLeader, result);
        }

        void abandon() {
            open.remove(this);
            ofMember.cancel(false);
            if (ofLeader != null) {
                ofLeader.cancel(false);
            }
        }
    }
}
