package io.concordat.services.internal.legacy;

import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.services.limiter.state.LimiterRules;

/** The limiter before engine revision 11: the right to take tokens is also the right to set their limit. */
class TenthRevisionLimiter implements LimiterRules {
    private static final LimiterRules RULES = new TenthRevisionLimiter();

    static LimiterRules orPresent(Command command) {
        return command.revision() < Revisions.RIGHT_TO_LIMITS ? RULES : PRESENT;
    }

    @Override
    public boolean mayLimit(Command command, Bytes name) {
        return true;
    }
}
