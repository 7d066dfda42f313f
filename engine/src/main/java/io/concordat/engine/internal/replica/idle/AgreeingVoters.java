package io.concordat.engine.internal.replica.idle;

/** Which voters report the state of an idle replica in their {@link SharedHeartbeats}. */
enum AgreeingVoters {
    /** No quorum that includes the leader, so the group might not serve a request. */
    TOO_FEW,
    /** Such a quorum. Another voter is connected, but it starts, lags or hangs. */
    QUORUM,
    /** Such a quorum, and every connected voter. */
    ALL
}
