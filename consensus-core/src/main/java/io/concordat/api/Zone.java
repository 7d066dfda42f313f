package io.concordat.api;

import io.concordat.api.internal.OldRevisionCall;
import io.concordat.change.internal.parts.Revisions;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A time zone that carries its rules, so that all members compute the same offsets, whatever their JDKs know. A client
 * makes one with {@link #of}, and sends it in a command. When a country changes its rules, send it again.
 *
 * @param id only for people
 * @param first the offset before the first change
 * @param changes in order. If the earliest one keeps the offset {@code first}, the rules before it are unknown
 * @param yearly the changes of each year after the last of {@code changes}
 */
public record Zone(String id, ZoneOffset first, List<Change> changes, List<Yearly> yearly) {
    /** Clocks differ, and a machine may look at the days before a date. */
    private static final Duration MARGIN = Duration.ofDays(31);

    /** From {@code at} on, the zone has this offset. */
    public record Change(Instant at, ZoneOffset offset) {}

    /**
     * A change on the first {@code weekday} from {@code day} on, or before a negative day counted from the month's end.
     *
     * @param second the second of that day, on the clock before the change. It may lie outside the day
     */
    public record Yearly(
            Month month, int day, Optional<DayOfWeek> weekday, int second, ZoneOffset before, ZoneOffset after) {
        private static Yearly of(ZoneOffsetTransitionRule rule) {
            LocalDateTime day = LocalDateTime.of(2001, 1, 2, 0, 0);
            LocalDateTime defined = rule.isMidnightEndOfDay() ? day.plusDays(1) : day.with(rule.getLocalTime());
            LocalDateTime onClock =
                    rule.getTimeDefinition().createDateTime(defined, rule.getStandardOffset(), rule.getOffsetBefore());
            return new Yearly(
                    rule.getMonth(),
                    rule.getDayOfMonthIndicator(),
                    Optional.ofNullable(rule.getDayOfWeek()),
                    (int) Duration.between(day, onClock).toSeconds(),
                    rule.getOffsetBefore(),
                    rule.getOffsetAfter());
        }

        private Instant in(int year) {
            return ZoneOffsetTransitionRule.of(
                            month,
                            day,
                            weekday.orElse(null),
                            LocalTime.MIDNIGHT,
                            false,
                            ZoneOffsetTransitionRule.TimeDefinition.WALL,
                            before,
                            before,
                            after)
                    .createTransition(year)
                    .getInstant()
                    .plusSeconds(second);
        }
    }

    public Zone {
        changes = List.copyOf(changes);
        yearly = List.copyOf(yearly);
    }

    /**
     * The rules that this JDK has for the time since {@code from}, and for at least a month before it. Never call it in
     * a state machine.
     */
    public static Zone of(ZoneId zone, Instant from) {
        ZoneRules rules = zone.getRules();
        ZoneOffset first = rules.getOffset(Instant.MIN);
        List<Change> changes = new ArrayList<>();
        for (ZoneOffsetTransition each : rules.getTransitions()) {
            if (!each.getInstant().plus(MARGIN).isAfter(from)) {
                first = each.getOffsetAfter();
                changes.clear();
            }
            changes.add(new Change(each.getInstant(), each.getOffsetAfter()));
        }
        return new Zone(
                zone.getId(),
                first,
                changes,
                rules.getTransitionRules().stream().map(Yearly::of).toList());
    }

    /**
     * The date and time that clocks in this zone show at {@code instant}.
     *
     * @throws IllegalArgumentException if the zone lacks the rules for so early a date
     */
    public OffsetDateTime at(Instant instant) {
        return instant.atOffset(offsetAt(instant));
    }

    /**
     * When clocks in this zone show {@code local}. As in {@link LocalDateTime#atZone}, a time that a change skips is
     * later by the length of that gap, and one that occurs twice is the earlier one.
     *
     * @throws IllegalArgumentException if the zone lacks the rules for so early a date
     */
    public Instant instantOf(LocalDateTime local) {
        ZoneOffset earlier = offsetAt(local.toInstant(ZoneOffset.MAX));
        ZoneOffset later = offsetAt(local.toInstant(ZoneOffset.MIN));
        boolean afterChange = !offsetAt(local.toInstant(earlier)).equals(earlier)
                && offsetAt(local.toInstant(later)).equals(later);
        return local.toInstant(afterChange ? later : earlier);
    }

    private void requireRulesFor(Instant instant) {
        if (!changes.isEmpty()
                && changes.get(0).offset.equals(first)
                && instant.isBefore(changes.get(0).at)
                && !OldRevisionCall.isBefore(Revisions.KNOWN_ZONE_RULES)) {
            throw new IllegalArgumentException("this Zone has the rules of " + id + " only from " + changes.get(0).at
                    + " on, and not for " + instant + ". Pass an earlier date to Zone.of");
        }
    }

    private ZoneOffset offsetAt(Instant instant) {
        requireRulesFor(instant);
        Change last = new Change(Instant.MIN, first);
        for (Change change : changes) {
            if (change.at.isAfter(instant)) {
                return last.offset;
            }
            last = change;
        }
        int year = instant.atOffset(ZoneOffset.UTC).getYear();
        for (int each = year - 1; each <= year + 1; each++) {
            for (Yearly rule : yearly) {
                Instant at = rule.in(each);
                if (at.isAfter(last.at) && !at.isAfter(instant)) {
                    last = new Change(at, rule.after);
                }
            }
        }
        return last.offset;
    }
}
