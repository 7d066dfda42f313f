package io.concordat.engine.internal.execution;

import java.util.OptionalLong;

/**
 * When the machine of a group needs its next batch. These are its last answers, so that it is not called between
 * batches; they are due until it is asked. All times are cluster time, and {@link Long#MAX_VALUE} is never.
 */
final class Deadlines {
    private final UserMachine user;
    private long ofMachine;
    /** The next deadline of the timers and indexes which the engine drives. */
    private long ofDuties;
    /** Since when a failure of the machine holds up its timers. */
    private long heldUpSince = Long.MAX_VALUE;

    Deadlines(UserMachine user) {
        this.user = user;
    }

    /** Returns false when the machine throws. It then has no timer. */
    boolean askMachine(boolean keepWrites) {
        OptionalLong answer = user.nextDeadline(keepWrites);
        ofMachine = answer.orElse(Long.MAX_VALUE);
        return answer.isPresent();
    }

    /** As {@link #askMachine}, and it asks the duties too. */
    boolean askAll() {
        ofDuties = user.duties.nextDeadline();
        return askMachine(false);
    }

    /** A timer that a command of this batch has made due is not held up: it runs with the next batch. */
    boolean askAfterBatch(GroupFacts facts, long now) {
        boolean answers = askAll();
        if (!answers) {
            heldUpSince = Math.min(heldUpSince, now);
        } else if (ofMachine <= now && now < facts.expireAfter()) {
            heldUpSince = Math.max(0, ofMachine);
        } else {
            heldUpSince = Long.MAX_VALUE;
        }
        return answers;
    }

    /** When {@code expire} is due. After a failure it pauses. */
    long nextExpiry(GroupFacts facts) {
        return Math.max(ofMachine, facts.expireAfter());
    }

    long next(GroupFacts facts) {
        return Math.max(Math.min(ofMachine, ofDuties), facts.expireAfter());
    }

    /** How long a failure had held up the timers at the last batch. At least 1 if it did, else 0. */
    long overdueMillis(GroupFacts facts) {
        return heldUpSince == Long.MAX_VALUE ? 0 : Math.max(1, (facts.effectiveNanos() - heldUpSince) / 1_000_000);
    }
}
