package io.concordat.engine.internal.group.prepare;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.upgrade.Hold;
import io.concordat.change.internal.upgrade.Prepared;
import io.concordat.engine.internal.apply.MachineGauges;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.error.internal.Advice;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import io.concordat.text.internal.Thrown;
import java.io.IOError;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Prepares all groups of one upgrade at one member, one piece after the other on one loop. Its public methods are for
 * any thread, and its futures fail with {@link StartRefused}.
 */
public final class Preparation {
    private static final Logger LOG = Logs.of(Preparation.class);
    private static final long ROUND_NANOS = 1_000_000_000;
    private static final long IDLE_NANOS = 250_000_000;
    /** While commands are executed, scans rest for so many times their work. Members may share a machine. */
    private static final int REST = 4;
    /** A slow {@code open} makes rounds rarer, so that they take a small part of the time. */
    private static final int REST_AFTER_ROUNDS = 5;

    /** Completes when all scans have ended. */
    public final CompletableFuture<Void> scanned = new CompletableFuture<>();
    /** Completes with a sentence for each piece of work, if that is all that is wanted. */
    public final CompletableFuture<List<String>> planned = new CompletableFuture<>();

    private final List<GroupPreparation> groups;
    private final Loop loop;
    private final Clock clock;
    private final Purpose purpose;
    private final LongSupplier executed;
    private final Deque<GroupPreparation> due = new ArrayDeque<>();
    private final Deque<GroupPreparation> unscanned = new ArrayDeque<>();

    private volatile String progress = "opens the new version";
    private volatile Prepared prepared = Prepared.NOTHING;
    private volatile Set<Integer> toHold = Set.of();
    private volatile @Nullable StartRefused refusal;

    private volatile boolean wantsNewRounds;
    private @Nullable LastStep last;
    private Loop.@Nullable Timer pause;
    private boolean inRounds;
    private long nextRoundsAt;
    private long roundsBegan;
    private long lastExecuted;
    private long busyUntil;

    /**
     * @param skipsUnchanged whether it leaves out the parts whose formats are unchanged
     * @param salt random, and unknown to clients
     */
    public record Purpose(boolean onlyPlans, boolean skipsUnchanged, Bytes salt) {}

    /**
     * One group, and where the machines of its new version come from.
     *
     * @param machine the group's type, or its name if it has none
     */
    public record Target(
            Replica replica, GroupStorage storage, MachineSource machines, String machine, long stateLimit) {}

    private record LastStep(long hold, CompletableFuture<Void> checked) {}

    /** {@code executed} changes whenever a group of this node executes a batch. */
    public Preparation(List<Target> targets, Purpose purpose, Loop loop, Clock clock, LongSupplier executed) {
        this.groups = targets.stream()
                .map(target -> new GroupPreparation(target, clock, purpose))
                .toList();
        this.purpose = purpose;
        this.loop = loop;
        this.clock = clock;
        this.executed = executed;
        this.nextRoundsAt = clock.monotonicNanos();
        this.busyUntil = nextRoundsAt;
        loop.execute(this::step);
    }

    /** The scans go on with the present data, in which an administrator may have corrected what they would refuse. */
    public void refresh() {
        wantsNewRounds = true;
    }

    /** What this member is doing, as the rest of a sentence. */
    public String progress() {
        return progress;
    }

    /** Valid once {@link #scanned} has completed, as is {@link #toHold}. */
    public Prepared prepared() {
        return prepared;
    }

    /** The numbers of the groups that have anything to check. */
    public Set<Integer> toHold() {
        return toHold;
    }

    /** Why it has ended; null while it runs. */
    public @Nullable StartRefused refusal() {
        return refusal;
    }

    /**
     * Waits until the hold with this number keeps each group, checks the data that it keeps, and offers the prepared
     * entries for the switch.
     */
    public CompletableFuture<Void> checkHeld(long hold) {
        return CompletableFuture.completedFuture(hold).thenComposeAsync(same -> lastStep(hold).checked, loop);
    }

    private LastStep lastStep(long hold) {
        LastStep step = last;
        if (step == null || step.hold != hold) {
            if (step != null) {
                step.checked.completeExceptionally(new StartRefused(ErrorCode.NOT_READY, "that hold has ended"));
            }
            step = new LastStep(hold, new CompletableFuture<>());
            last = step;
            if (pause != null) {
                pause.cancel();
                after(0);
            }
        }
        Optional.ofNullable(refusal).ifPresent(step.checked::completeExceptionally);
        return step;
    }

    private void after(long nanos) {
        pause = loop.schedule(nanos, () -> {
            pause = null;
            step();
        });
    }

    private void step() {
        if (refusal != null) {
            return;
        }
        LastStep held = last == null || last.checked.isDone() ? null : last;
        long now = clock.monotonicNanos();
        if (due.isEmpty() && wantsNewRounds) {
            wantsNewRounds = false;
            inRounds = false;
            nextRoundsAt = now;
        }
        if (due.isEmpty() && inRounds) {
            inRounds = false;
            nextRoundsAt = now + Math.max(ROUND_NANOS, REST_AFTER_ROUNDS * (now - roundsBegan));
        } else if (due.isEmpty() && (held != null || now - nextRoundsAt >= 0)) {
            groups.stream()
                    .filter(group -> held == null ? group.isBehind() : isNewlyHeld(group, held))
                    .forEach(due::add);
            inRounds = true;
            roundsBegan = now;
        }
        while (!unscanned.isEmpty() && unscanned.element().scanning() == null) {
            unscanned.remove();
        }
        if (!due.isEmpty()) {
            round(due.remove());
        } else if (purpose.onlyPlans()) {
            plan();
        } else if (!unscanned.isEmpty()) {
            scan(unscanned.element(), held != null);
        } else {
            rest(held);
        }
    }

    private static boolean isNewlyHeld(GroupPreparation group, LastStep held) {
        MachineGauges.Held now = group.held();
        return group.hasChecks()
                && !group.isHeldBy(held.hold)
                && now.holds()
                && now.status().number() == held.hold;
    }

    private void round(GroupPreparation group) {
        group.freeze(data -> loop.execute(() -> {
            long began = clock.monotonicNanos();
            if (data == null || refusal != null || data.held().ended()) {
                Optional.ofNullable(data).ifPresent(FrozenData::close);
                end(new StartRefused(ErrorCode.NOT_READY, named(group) + "its state cannot be frozen"), false);
            } else if (succeeds(group, () -> group.begin(data))) {
                catchUp(group, began);
            }
        }));
    }

    /** It does not rest, or the commands could change keys faster than they are checked. */
    private void catchUp(GroupPreparation group, long began) {
        boolean[] done = {false};
        if (refusal != null || !succeeds(group, () -> done[0] = group.catchUp())) {
            return;
        } else if (!done[0]) {
            loop.execute(() -> catchUp(group, began));
            return;
        }
        group.roundNanos = clock.monotonicNanos() - began;
        if (group.scanning() != null && !unscanned.contains(group)) {
            unscanned.add(group);
        }
        step();
    }

    private void scan(GroupPreparation group, boolean hurries) {
        long began = clock.monotonicNanos();
        String work = group.scanning();
        if (!succeeds(group, group::scan)) {
            return;
        }
        long now = clock.monotonicNanos();
        progress = String.format(
                Locale.ROOT,
                "%s%s, and has checked %,d entries%s",
                named(group),
                work,
                group.rowsRead,
                unscanned.size() > 1 ? "; " + (unscanned.size() - 1) + " more groups follow" : "");
        long batches = executed.getAsLong();
        busyUntil = batches == lastExecuted ? busyUntil : now + IDLE_NANOS;
        lastExecuted = batches;
        if (hurries || now - busyUntil >= 0) {
            loop.execute(this::step);
        } else {
            after(REST * (now - began));
        }
    }

    private void rest(@Nullable LastStep held) {
        if (!scanned.isDone() && !confirmsSamples()) {
            progress = "reads some values again";
            after(IDLE_NANOS / 5);
            return;
        }
        if (!summarize()) {
            return;
        }
        scanned.complete(null);
        List<GroupPreparation> checked =
                groups.stream().filter(GroupPreparation::hasChecks).toList();
        if (held == null) {
            progress = "is ready for the last step";
            after(IDLE_NANOS);
        } else if (checked.stream().allMatch(group -> group.isHeldBy(held.hold))) {
            checked.forEach(GroupPreparation::offer);
            held.checked.complete(null);
            after(IDLE_NANOS);
        } else {
            progress = "waits until its groups pause for the last step";
            after(IDLE_NANOS / 25);
        }
    }

    private boolean confirmsSamples() {
        boolean[] all = {true};
        return groups.stream().allMatch(group -> succeeds(group, () -> all[0] &= group.confirmsSamples())) && all[0];
    }

    /** Returns false if the preparation has ended. */
    private boolean summarize() {
        Set<String> trusted = new TreeSet<>();
        Set<Integer> held = new TreeSet<>();
        long nanos = 0;
        for (GroupPreparation group : groups) {
            trusted.addAll(group.choice().trusted);
            if (group.hasChecks()) {
                held.add(group.target.storage().id);
                nanos += group.roundNanos;
            }
        }
        // A hold names the indexes without their groups.
        boolean ambiguous =
                groups.stream().anyMatch(group -> !Collections.disjoint(trusted, group.choice().distrusted));
        if (ambiguous || trusted.size() > Hold.MOST_TRUSTED) {
            String why = ambiguous ? "a changed and an unchanged index have one name" : "there are too many indexes";
            end(
                    new StartRefused(
                            ErrorCode.USAGE,
                            Advice.with("nothing can be skipped, because " + why, "Upgrade without that option.")),
                    false);
            return false;
        }
        toHold = held;
        prepared = held.isEmpty() ? Prepared.NOTHING : new Prepared(nanos, List.copyOf(trusted));
        return true;
    }

    private void plan() {
        Map<String, Long> rows = new LinkedHashMap<>();
        for (GroupPreparation group : groups) {
            Piece count = () -> group.describe()
                    .forEach((work, own) -> rows.merge(
                            group.target.machine() + ": " + work,
                            own,
                            (one, other) -> one < 0 || other < 0 ? -1 : one + other));
            if (!succeeds(group, count)) {
                return;
            }
        }
        planned.complete(rows.entrySet().stream()
                .map(each -> String.format(
                        Locale.ROOT,
                        "%s (%s%,d %s)",
                        each.getKey(),
                        each.getValue() < 0 ? "over " : "",
                        each.getValue() < 0 ? GroupPreparation.MOST_COUNTED : each.getValue(),
                        each.getValue() == 1 ? "row" : "rows"))
                .toList());
        groups.forEach(group -> group.close(false));
    }

    private interface Piece {
        void run() throws IOException;
    }

    private boolean succeeds(GroupPreparation group, Piece piece) {
        try {
            piece.run();
            return true;
        } catch (IOException | RuntimeException | LinkageError | AssertionError | IOError e) {
            String why =
                    e instanceof UnfitData ? e.getMessage() : "it cannot continue on its state: " + Thrown.describe(e);
            // A member that has caught up by a snapshot has lost the views of its store.
            boolean passes = !(e instanceof UnfitData) && group.hasLostItsState();
            StartRefused refused = new StartRefused(passes ? ErrorCode.NOT_READY : ErrorCode.USAGE, named(group) + why);
            LOG.warn("The upgrade is not prepared, and the running version goes on: {}", refused.getMessage());
            end(refused, false);
            return false;
        }
    }

    private static String named(GroupPreparation group) {
        return "group " + group.target.storage().name + ": ";
    }

    /** @param switches whether the change is decided, so that the groups are going to take the prepared entries */
    public void stop(StartRefused why, boolean switches) {
        refusal = refusal == null ? why : refusal;
        loop.execute(() -> end(why, switches));
    }

    private void end(StartRefused why, boolean switches) {
        StartRefused first = refusal == null ? why : refusal;
        refusal = first;
        groups.forEach(group -> group.close(switches));
        scanned.completeExceptionally(first);
        planned.completeExceptionally(first);
        if (last != null) {
            last.checked.completeExceptionally(first);
        }
    }
}
