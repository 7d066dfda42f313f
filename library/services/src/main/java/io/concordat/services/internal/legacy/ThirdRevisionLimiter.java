package io.concordat.services.internal.legacy;

import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.services.limiter.state.LimiterRules;

/** The limiter before engine revision 4: it has no command for Envoy's descriptors, and so no debts. */
final class ThirdRevisionLimiter extends TenthRevisionLimiter {
    private static final LimiterRules RULES = new ThirdRevisionLimiter();

    private ThirdRevisionLimiter() {}

    static LimiterRules orPresent(Command command) {
        return command.revision() < Revisions.ENVOY_COSTS ? RULES : TenthRevisionLimiter.orPresent(command);
    }

    @Override
    public boolean isHits(Bytes command) {
        return false;
    }
}
