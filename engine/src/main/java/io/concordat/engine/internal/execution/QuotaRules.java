package io.concordat.engine.internal.execution;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.MerkleState;

/** The parts of {@link StateQuota} that depend on the engine revision, as the newest revision has them. */
public interface QuotaRules {
    QuotaRules PRESENT = new QuotaRules() {};

    /** What counts against the limits. */
    default long size(MerkleState state) {
        return state.bytes();
    }

    /**
     * How many ended sessions a state with this limit stores at most. They count against the limit and no client can
     * delete them, so they get a tenth of it.
     */
    default long mostEndedSessions(long limitBytes) {
        return Math.max(1_024, limitBytes / 1_024);
    }

    /** The use of each client key is stored under this prefix, which so also tells how the use was counted. */
    default Bytes usePrefix() {
        return Bytes.wrap(new byte[] {0, 'v'});
    }

    /** The text of STATE_FULL. It is part of a reply, and so of the state. */
    default String refusal(String group, StateLimit reached) {
        return reached.subject(group) + " has reached " + reached.describe() + ". " + reached.cure();
    }
}
