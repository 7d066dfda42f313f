package io.concordat.engine.internal.replica;

import io.concordat.api.Condition;
import io.concordat.change.internal.settings.DateTolerance;
import io.concordat.change.internal.settings.LocalOverrides;
import io.concordat.engine.internal.clocks.GroupClock;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.health.Conditions;
import io.concordat.protocol.Dates;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.text.internal.Logs;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Shows the date to a protocol that checks dates, and reports the proposals that it refuses. Confined to the loop. */
final class DateWatch {
    private static final Logger LOG = Logs.of(DateWatch.class);
    private static final long REPEAT_NANOS = 600_000_000_000L;

    private final ReplicaEpoch epoch;
    private final Conditions conditions;
    private final boolean checks;
    private final GroupClock clock;
    private final long toleranceMillis;
    private @Nullable Dates dates;
    private long loggedAt = Long.MIN_VALUE;

    DateWatch(ReplicaEpoch epoch, Conditions conditions, GroupClock groupClock) {
        this.epoch = epoch;
        this.conditions = conditions;
        this.checks = epoch.votes() && epoch.everyMember();
        this.clock = groupClock;
        this.toleranceMillis = DateTolerance.millis(
                epoch.setup().settings(), epoch.setup().epoch().revision());
        conditions.warn(Condition.DATE_REFUSED, null);
    }

    /** The event that must precede the next step; null if the protocol has the present dates, or needs none. */
    Event.@Nullable WallClock moved() {
        Dates before = dates;
        dates = checks ? clock.now() : null;
        return Objects.equals(before, dates) ? null : new Event.WallClock(dates);
    }

    void afterStep(List<Effect> effects) {
        if (dates == null) {
            return;
        }

        for (Effect effect : effects) {
            if (effect instanceof Effect.Misdated refused) {
                report(refused, dates);
            } else if (effect instanceof Effect.Apply apply && !apply.entries().isEmpty()) {
                long date =
                        apply.entries().get(apply.entries().size() - 1).batch().wallMillis();
                if (date >= dates.earliest() - toleranceMillis && date - toleranceMillis <= dates.latest()) {
                    conditions.warn(Condition.DATE_REFUSED, null);
                }
            }
        }
    }

    /** Only a warning, because one malicious primary can cause it at all backups. */
    private void report(Effect.Misdated refused, Dates own) {
        conditions.warn(
                Condition.DATE_REFUSED,
                "it does not vote for the dates of node " + refused.primary() + ", which are further off than "
                        + DateTolerance.KEY + ". Compare the members' clocks");
        if (epoch.now() >= loggedAt + REPEAT_NANOS) {
            loggedAt = epoch.now();
            LOG.warn(
                    "group {}: this node refuses a proposal of node {}, because its date {} is more than {} s from {}."
                            + " That node is faulty, or clocks are wrong, or the proposal has arrived that late. If the"
                            + " group stands still, correct the clocks, or restart the members with a larger {} in"
                            + " node.toml.",
                    epoch.group().name(),
                    refused.primary(),
                    Instant.ofEpochMilli(refused.wallMillis()),
                    toleranceMillis / 1_000,
                    Instant.ofEpochMilli(own.present()),
                    LocalOverrides.PREFIX + DateTolerance.KEY);
        }
    }
}
