package io.concordat.engine.internal.handover;

import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.protocol.Effect;
import io.concordat.protocol.StepOutput;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Finds the index at which a learner may answer a read linearizably. It asks the voters, and each treats the question
 * like a query of its own, up to the point where it has the index.
 *
 * <p>Under Raft only the leader answers, and its index is enough. Under PBFT a voter names the last slot for which it
 * has signed a COMMIT, and the learner must reach the indexes of a quorum. That quorum shares a correct voter with the
 * quorum that has decided any earlier slot. A liar cannot hold up the read, because the other voters are a quorum.
 */
final class LearnerReads {
    private static final long REPEAT_NANOS = 250_000_000;

    /** The client then asks the voters. */
    private static final long GIVE_UP_NANOS = 2_000_000_000;

    private final Roster roster;
    private final int witnesses;
    private final LongSupplier random;
    private final StepOutput out;

    /** Oldest first. */
    private final Deque<Round> rounds = new ArrayDeque<>();

    private long askedAt;

    /** {@code nonce} is random, because a voter may answer a question of this node's previous run. */
    private record Round(long readId, long nonce, long since, TreeMap<Integer, Long> indexes) {}

    LearnerReads(Roster roster, LongSupplier random, StepOutput out) {
        this.roster = roster;
        this.witnesses = roster.byzantine() ? roster.quorum() : 1;
        this.random = random;
        this.out = out;
    }

    boolean isEmpty() {
        return rounds.isEmpty();
    }

    void requested(long readId, long now) {
        rounds.addLast(new Round(readId, random.getAsLong(), now, new TreeMap<>()));
        ask(now);
    }

    private void ask(long now) {
        askedAt = now;
        for (ClusterMember voter : roster.voters()) {
            out.send(
                    voter.node(), new EpochMessage.AskReadIndex(rounds.getLast().nonce()));
        }
    }

    /** An index also serves the earlier rounds, so a voter need only answer the newest question. */
    void answered(int voter, EpochMessage.ReadIndex answer) {
        if (rounds.stream().noneMatch(round -> round.nonce() == answer.nonce())) {
            return;
        }
        for (Round round : rounds) {
            round.indexes().putIfAbsent(voter, answer.index());
            if (round.nonce() == answer.nonce()) {
                return;
            }
        }
    }

    /** Ends a step, in which the log has reached {@code copied}. Returns whether a read waits for further entries. */
    boolean settle(long copied, long now) {
        while (!rounds.isEmpty()) {
            Round first = rounds.getFirst();
            OptionalLong index = indexOf(first);
            if (index.isPresent() && index.getAsLong() <= copied) {
                out.add(new Effect.ServeRead(first.readId(), index.getAsLong()));
            } else if (now - first.since() >= GIVE_UP_NANOS) {
                out.add(new Effect.RefuseRead(first.readId()));
            } else {
                if (now - askedAt >= REPEAT_NANOS) {
                    ask(now);
                }
                return index.isPresent();
            }
            rounds.removeFirst();
        }
        return false;
    }

    /** The lowest index that covers the answers of enough voters. */
    private OptionalLong indexOf(Round round) {
        return round.indexes().values().stream()
                .mapToLong(Long::longValue)
                .sorted()
                .skip(witnesses - 1L)
                .findFirst();
    }
}
