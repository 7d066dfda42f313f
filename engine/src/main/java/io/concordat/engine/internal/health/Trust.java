package io.concordat.engine.internal.health;

import static io.concordat.engine.internal.health.Trust.Agreement.DISPUTED;
import static io.concordat.engine.internal.health.Trust.Agreement.OUTVOTED;
import static io.concordat.engine.internal.health.Trust.Agreement.SUSPECTED;
import static io.concordat.engine.internal.health.Trust.Replay.PENDING;
import static io.concordat.engine.internal.health.Trust.Replay.REWRITTEN;
import static io.concordat.engine.internal.health.Trust.Replay.RUNNING;

import io.concordat.runtime.internal.Invariant;
import java.util.EnumSet;
import java.util.Set;

/** How far a replica's state is trusted, what that allows, and how it may change. {@link StateStanding} holds it. */
public record Trust(Replay replay, Agreement agreement) {
    /** Whether the log, executed again after a start, gives the same states as before. */
    public enum Replay {
        /** The state is still a stored one, and there is something to compare later. */
        PENDING,
        /** Commands were executed again, and the result is yet to be compared. */
        RUNNING,
        /** The result differs. Such a state never reaches the disk, so a start with the previous code is a cure. */
        REWRITTEN,
        DONE
    }

    /** Whether the other members have the same state. */
    public enum Agreement {
        AGREED,
        /** So many members have differed that this one is not ready, but no quorum has one other state. */
        SUSPECTED,
        /** Under Raft: a voter has differed, and no majority has confirmed the state here. */
        DISPUTED,
        /** A quorum has had another state, and no quorum has confirmed this one since. */
        OUTVOTED
    }

    /** The table of what is allowed: each use, with the states of both kinds that forbid it. */
    public enum Use {
        /** Give replies, answers and events to clients, and call {@code settled}. */
        ANSWER(EnumSet.of(RUNNING, REWRITTEN), EnumSet.of(OUTVOTED)),
        /** Sign checkpoints and take fingerprints. An outvoted member needs them to be confirmed again. */
        SIGN(EnumSet.of(RUNNING, REWRITTEN), EnumSet.noneOf(Agreement.class)),
        /** Report the state's hash. During a replay, a difference may be one that the saved state will remove. */
        REPORT(EnumSet.of(RUNNING), EnumSet.noneOf(Agreement.class)),
        /** Write a snapshot, after which the log may be cut. */
        SNAPSHOT(EnumSet.of(RUNNING, REWRITTEN), EnumSet.noneOf(Agreement.class)),
        /** Lead the group, and carry the state into the next epoch. A state that may not needs a repair. */
        LEAD(EnumSet.of(REWRITTEN), EnumSet.of(OUTVOTED)),
        /** Give snapshots to members and backups. In a dispute, a copy would decide which state has the majority. */
        SHARE(EnumSet.of(REWRITTEN), EnumSet.of(DISPUTED, OUTVOTED)),
        /** Serve stale reads and leaders' tasks, which no other member checks. They wait for a replay themselves. */
        ACT_ALONE(EnumSet.of(REWRITTEN), EnumSet.of(SUSPECTED, DISPUTED, OUTVOTED)),
        /** Store the state or its fingerprints as the measure for later starts. */
        SAVE(EnumSet.of(PENDING, RUNNING, REWRITTEN), EnumSet.of(SUSPECTED, DISPUTED, OUTVOTED));

        @SuppressWarnings("ImmutableEnumChecker") // never changed
        private final Set<Replay> notDuring;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Set<Agreement> notWhile;

        Use(Set<Replay> notDuring, Set<Agreement> notWhile) {
            this.notDuring = notDuring;
            this.notWhile = notWhile;
        }
    }

    boolean allows(Use use) {
        return replayAllows(use) && !use.notWhile.contains(agreement);
    }

    boolean replayAllows(Use use) {
        return !use.notDuring.contains(replay);
    }

    /** All legal transitions of the replay. What replaces a rewritten state still needs a quorum's confirmation. */
    Trust with(Replay next) {
        boolean legal =
                switch (next) {
                    case PENDING -> replay == Replay.DONE;
                    case RUNNING -> replay == PENDING;
                    case REWRITTEN -> replay == PENDING || replay == RUNNING;
                    case DONE -> replay != REWRITTEN || agreement == OUTVOTED;
                };
        return checked(legal, new Trust(next, agreement));
    }

    /** All legal transitions of the agreement. A quorum can confirm only a state whose fingerprints it gets. */
    Trust with(Agreement next) {
        boolean legal =
                switch (next) {
                    case AGREED -> agreement != OUTVOTED || allows(Use.SIGN);
                    case SUSPECTED, DISPUTED -> agreement != OUTVOTED;
                    case OUTVOTED -> true;
                };
        return checked(legal, new Trust(replay, next));
    }

    private Trust checked(boolean legal, Trust next) {
        if (!legal) {
            throw new Invariant.Violation("an illegal change from " + this + " to " + next);
        }
        return next;
    }
}
