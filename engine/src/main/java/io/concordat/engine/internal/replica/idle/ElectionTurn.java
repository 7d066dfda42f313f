package io.concordat.engine.internal.replica.idle;

import io.concordat.protocol.Protocol;
import io.concordat.protocol.TurnRule;
import java.util.function.Function;

/** One replica's use of the {@link ElectionTurns}, under the rule that its protocol names. Confined to the loop. */
final class ElectionTurn {
    private final Function<Protocol.Role, TurnRule> rules;
    private final TurnClaim claim;
    private final TurnToElect toElect;
    private final TurnToIdle toIdle;

    /** {@code granted} runs on any thread when a wait has ended. */
    ElectionTurn(ElectionTurns turns, Function<Protocol.Role, TurnRule> rules, Runnable granted) {
        this.rules = rules;
        this.claim = new TurnClaim(turns, granted);
        this.toElect = new TurnToElect(claim);
        this.toIdle = new TurnToIdle(claim);
    }

    TurnRule rule(Protocol.Status status) {
        return rules.apply(status.role());
    }

    private TurnPolicy policy(Protocol.Status status) {
        return switch (rule(status)) {
            case TO_ELECT -> toElect;
            case TO_IDLE -> toIdle;
        };
    }

    /** See {@link TurnToElect#demanded}. */
    void demanded(long now) {
        toElect.demanded(now);
    }

    /** See {@link TurnPolicy#permits}. */
    boolean permits(long now, Protocol.Status status, boolean idle) {
        return policy(status).permits(now, status, idle);
    }

    /** See {@link TurnPolicy#peerIsAwake}. */
    void peerIsAwake(long now, Protocol.Status status) {
        policy(status).peerIsAwake(now);
    }

    /** See {@link TurnToIdle#peerStaysAwake}. */
    void peerStaysAwake(long now) {
        toIdle.peerStaysAwake(now);
    }

    /** See {@link TurnPolicy#cannotSleep}. */
    void cannotSleep(long now, Protocol.Status status) {
        policy(status).cannotSleep(now);
    }

    /** See {@link TurnPolicy#sleeps}. */
    boolean sleeps(long now, Protocol.Status status, AgreeingVoters agreement) {
        return policy(status).sleeps(now, status, agreement);
    }

    void release() {
        claim.release();
    }
}
