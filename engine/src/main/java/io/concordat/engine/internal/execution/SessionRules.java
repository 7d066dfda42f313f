package io.concordat.engine.internal.execution;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;

/**
 * How a batch treats sessions and stores their entries, as all revisions but the first do. Unlike the {@link
 * EpochRules}, they can change within an epoch.
 */
public interface SessionRules {
    SessionRules PRESENT = new SessionRules() {};

    /** What the state machine is told. */
    default int revision(int ofEpoch) {
        return ofEpoch;
    }

    /** Whether clients are charged for what they add to the state. */
    default boolean hasQuota() {
        return true;
    }

    /** Only new commands and keep-alives renew a session, because a Byzantine replica can propose old bundles again. */
    default boolean renewsAtEveryBundle() {
        return false;
    }

    /** Whether the nonce of an OPEN names a log index, by which late copies of forgotten sessions are refused. */
    default boolean opensNameAnIndex() {
        return true;
    }

    default long longestLifeNanos(Limits limits) {
        return limits.sessionLifeNanos();
    }

    /** What is stored for an open session, given its entry in the present format. */
    default Bytes storedSession(Bytes entry) {
        return entry;
    }

    /** What is stored for an ended session, given its entry in the present format. */
    default Bytes storedEnd(Bytes entry) {
        return entry;
    }

    /** What is stored for the group itself, given its entry in the present format. */
    default Bytes storedFacts(Bytes entry) {
        return entry;
    }
}
