package io.concordat.engine.internal.host;

import io.concordat.bytes.ByteWriter;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.SlowOpening;
import io.concordat.change.internal.upgrade.Hold;
import io.concordat.change.internal.upgrade.PrepareRequest;
import io.concordat.change.internal.upgrade.Prepared;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.apply.MachineGauges;
import io.concordat.engine.internal.epoch.start.ReplicaStart;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.group.prepare.Preparation;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.error.internal.Advice;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The upgrade that this node prepares, and the one whose work it describes. Administrators ask again and again, and a
 * preparation for which nobody asks any more ends. Its methods are for any thread, and its state is confined to a loop
 * that calls no machine. Its futures fail with {@link StartRefused}, whose code is NOT_READY while the work goes on.
 */
final class Preparations {
    /** Half of the time that clients wait for an answer. */
    private static final long WAIT_NANOS = 1_000_000_000;

    private static final long UNASKED_NANOS = 60_000_000_000L;
    private static final long WATCH_NANOS = 200_000_000;
    private static final int MOST_ATTEMPTS = 100;

    private final HostedGroups groups;
    private final Loop loop;
    private final Clock clock;
    private final UpgradeCalls calls;
    /** It decides nothing unless two hashes collide, so a simulation stays repeatable. */
    private final RandomSource random = SeededRandom.fromEntropy();

    private @Nullable Running preparing;
    private @Nullable Running planning;

    /** One proposed change, with the trial that it must pass before anything is prepared. */
    record Asked(
            Configuration present,
            PrepareRequest request,
            HostSetup setup,
            MachineTrial.Subject subject,
            Supplier<CompletableFuture<Set<Integer>>> trial) {
        Configuration next() {
            return request.proposal().next();
        }
    }

    private final class Running {
        final MachineTrial.Subject subject;
        final boolean skipsUnchanged;
        final Preparation work;
        final Set<Long> attempts = new TreeSet<>();
        long askedAt;

        Running(Asked asked, Preparation work) {
            this.subject = asked.subject();
            this.skipsUnchanged = asked.request().skipsUnchanged();
            this.work = work;
        }

        /** A failure that may pass begins it again, and so does another call after a refusal. */
        boolean serves(Asked asked) {
            StartRefused refusal = work.refusal();
            return subject.equals(asked.subject())
                    && skipsUnchanged == asked.request().skipsUnchanged()
                    && (refusal == null
                            || (refusal.code() != ErrorCode.NOT_READY
                                    && attempts.contains(asked.request().attempt())));
        }

        Preparation askedBy(Asked asked) {
            askedAt = clock.monotonicNanos();
            if (attempts.size() < MOST_ATTEMPTS && attempts.add(asked.request().attempt()) && attempts.size() > 1) {
                work.refresh();
            }
            return work;
        }
    }

    Preparations(HostedGroups groups, Loop loop, Clock clock) {
        this.groups = groups;
        this.loop = loop;
        this.clock = clock;
        this.calls = new UpgradeCalls(clock, UNASKED_NANOS);
    }

    private <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> step) {
        return CompletableFuture.completedFuture(true).thenComposeAsync(unused -> step.get(), loop);
    }

    CompletableFuture<Prepared> prepare(Asked asked) {
        return prepare(asked, () -> calls.asks(asked.request().attempt()));
    }

    /** {@code ended} is asked again after the trial, which may be slow. */
    private CompletableFuture<Prepared> prepare(Asked asked, Supplier<@Nullable StartRefused> ended) {
        CompletableFuture<Prepared> answer = unless(ended, () -> {
            Running running = preparing;
            if (running != null && running.serves(asked)) {
                return prepared(running.askedBy(asked));
            }
            return asked.trial()
                    .get()
                    .thenCompose(withParts -> unless(
                            ended, () -> prepared(joinOrBegin(asked, withParts).askedBy(asked))));
        });
        return answer.whenCompleteAsync(
                (prepared, failure) -> {
                    if (failure != null
                            && failure.getCause() instanceof StartRefused refused
                            && refused.code() != ErrorCode.NOT_READY) {
                        calls.refused(asked.request().attempt());
                    }
                },
                loop);
    }

    private <T> CompletableFuture<T> unless(
            Supplier<@Nullable StartRefused> ended, Supplier<CompletableFuture<T>> step) {
        return onLoop(() -> {
            StartRefused why = ended.get();
            return why == null ? step.get() : CompletableFuture.failedFuture(why);
        });
    }

    private Running joinOrBegin(Asked asked, Set<Integer> withParts) {
        Running before = preparing;
        if (before != null && before.serves(asked)) {
            return before;
        }
        // Two upgrades that differ would begin again by turns, so the later one wins.
        if (before != null
                && before.work.refusal() == null
                && before.subject.epoch() == asked.subject().epoch()) {
            calls.end(
                    attempt -> attempt != asked.request().attempt() && before.attempts.contains(attempt),
                    "another upgrade has taken its place");
        }
        Running now = begin(asked, before, withParts::contains, false);
        preparing = now;
        return now;
    }

    private CompletableFuture<Prepared> prepared(Preparation work) {
        return within(work.scanned, work).thenApply(done -> work.prepared());
    }

    CompletableFuture<List<String>> plan(Asked asked) {
        return onLoop(() -> {
            Running now = planning;
            if (now == null
                    || !now.serves(asked)
                    || !now.attempts.contains(asked.request().attempt())) {
                now = begin(asked, now, group -> true, true);
                planning = now;
            }
            return within(now.askedBy(asked).planned, now.work);
        });
    }

    private Running begin(Asked asked, @Nullable Running replaced, IntPredicate hasParts, boolean onlyPlans) {
        if (replaced != null) {
            replaced.work.stop(new StartRefused(ErrorCode.NOT_READY, "another upgrade has begun"), false);
        }
        List<Preparation.Target> targets = new ArrayList<>();
        for (GroupDefinition group : PrepareRequest.groups(asked.present(), asked.next())) {
            GroupHost host = groups.get(group.id());
            Replica replica = host == null ? null : host.current.get();
            if (host == null || replica == null) {
                throw new CompletionException(new StartRefused(ErrorCode.NOT_READY, "another change is under way"));
            }
            if (!hasParts.test(group.id())) {
                continue;
            }
            MachineSource machines = new MachineSource(
                    ReplicaStart.group(asked.setup(), group.id()).machines(), new MachineCalls(group.name()), true);
            targets.add(new Preparation.Target(
                    replica,
                    host.storage,
                    machines,
                    asked.next().typeOf(group).orElse(group.name()),
                    asked.setup().epoch().limitsOf(group.id()).state()));
        }
        Loop own = Objects.requireNonNull(groups.get(0)).loops.of("prepare");
        Preparation.Purpose purpose = new Preparation.Purpose(
                onlyPlans,
                asked.request().skipsUnchanged(),
                new ByteWriter(16).u64(random.nextLong()).u64(random.nextLong()).toBytes());
        Running running = new Running(asked, new Preparation(targets, purpose, own, clock, this::executed));
        loop.schedule(WATCH_NANOS, () -> watch(running));
        return running;
    }

    private long executed() {
        long sum = 0;
        for (GroupHost group : groups.all()) {
            Replica replica = group.current.get();
            sum += replica == null ? 0 : replica.applier.applied();
        }
        return sum;
    }

    private void watch(Running running) {
        Configuration newest = groups.history().configuration();
        if (newest != null && newest.epoch() >= running.subject.epoch()) {
            boolean switches = newest.groups().containsAll(running.subject.groups());
            running.work.stop(new StartRefused(ErrorCode.NOT_READY, "it is in epoch " + newest.epoch()), switches);
        } else if (clock.monotonicNanos() - running.askedAt > UNASKED_NANOS) {
            running.work.stop(new StartRefused(ErrorCode.NOT_READY, "nobody has asked for this upgrade"), false);
        } else if (running.work.refusal() == null) {
            loop.schedule(WATCH_NANOS, () -> watch(running));
        }
    }

    private <T> CompletableFuture<T> within(CompletableFuture<T> step, Preparation work) {
        StartRefused refusal = work.refusal();
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal);
        } else if (step.isDone()) {
            return step;
        }
        CompletableFuture<T> answer = new CompletableFuture<>();
        Loop.Timer timer = loop.schedule(
                WAIT_NANOS,
                () -> answer.completeExceptionally(
                        new StartRefused(ErrorCode.NOT_READY, SlowOpening.PREPARING + work.progress())));
        CompletableFuture<?> unused = step.whenComplete((value, failure) -> {
            timer.cancel();
            if (failure == null) {
                answer.complete(value);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    /** Completes when this node may sign {@code hold}. */
    CompletableFuture<Void> agreeTo(Asked asked, Hold hold) {
        Configuration next = asked.next();
        return prepare(asked)
                .thenCompose(prepared -> onLoop(() -> {
                    Set<Integer> held = Objects.requireNonNull(preparing).work.toHold();
                    boolean ofFirst = PrepareRequest.groups(asked.present(), next).stream()
                            .anyMatch(group -> group.id() == 0);
                    if (!hold.next().equals(next.digest())
                            || hold.epoch() != next.epoch()
                            || hold.includesFirstGroup() != ofFirst) {
                        return CompletableFuture.failedFuture(
                                new StartRefused(ErrorCode.USAGE, "the hold is for another change"));
                    } else if (!hold.trusted().equals(prepared.trusted())) {
                        return CompletableFuture.failedFuture(new StartRefused(
                                ErrorCode.USAGE,
                                Advice.with(
                                        "the members differ on which indexes are unchanged",
                                        "Upgrade without skipping.")));
                    }
                    groups.holds.want(next.digest(), held);
                    return CompletableFuture.completedFuture(null);
                }));
    }

    /**
     * Completes when the data on which the new versions would begin is checked, and cannot change before the proposal
     * expires. A request for READY says nothing of skipping, so it joins whatever is prepared for its change.
     */
    CompletableFuture<Void> requireChecked(Asked ready) {
        return onLoop(() -> {
            Running running = preparing;
            boolean joins = running != null && running.subject.equals(ready.subject()) && running.skipsUnchanged;
            Asked asked = new Asked(
                    ready.present(),
                    new PrepareRequest(
                            ready.request().proposal(), ready.request().attempt(), joins),
                    ready.setup(),
                    ready.subject(),
                    ready.trial());
            long began = clock.monotonicNanos();
            return prepare(asked, calls::allEnded)
                    .thenCompose(prepared -> prepared.needsHold()
                            ? onLoop(() -> checkHeld(asked.request().proposal(), began))
                            : CompletableFuture.<Void>completedFuture(null))
                    .thenCompose(checked -> unless(calls::allEnded, () -> {
                        calls.answered();
                        return CompletableFuture.<Void>completedFuture(null);
                    }));
        });
    }

    private CompletableFuture<Void> checkHeld(Proposal proposal, long began) {
        Preparation work = Objects.requireNonNull(preparing).work;
        Replica first = Objects.requireNonNull(groups.get(0)).current.get();
        MachineGauges.Held decided = first == null ? null : first.applier.gauges.held();
        Hold.Certificate certificate =
                decided == null || !decided.lasts() ? null : decided.status().certificate();
        if (decided != null
                && certificate != null
                && certificate.hold().next().equals(proposal.next().digest())
                && certificate.hold().trusted().equals(work.prepared().trusted())
                && proposal.expiresNanos() <= decided.status().untilNanos()) {
            groups.holds.want(certificate.hold().next(), work.toHold());
            groups.holds.reviewSoon();
            return within(work.checkHeld(decided.status().number()), work);
        } else if (clock.monotonicNanos() - began > WAIT_NANOS / 2) {
            return CompletableFuture.failedFuture(new StartRefused(
                    ErrorCode.NOT_READY,
                    "its groups have not paused for the last step, which needs a client of release 0.16"));
        }
        // This member may be about to execute the hold.
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        loop.schedule(WAIT_NANOS / 100, () -> later.complete(true));
        return later.thenCompose(unused -> checkHeld(proposal, began));
    }

    /** Completes with whether it has stopped an upgrade that was being prepared. */
    CompletableFuture<Boolean> cancel() {
        return onLoop(() -> {
            String why = "an administrator has cancelled the upgrade";
            boolean runs = calls.end(attempt -> true, why);
            if (preparing != null) {
                preparing.work.stop(new StartRefused(ErrorCode.USAGE, why), false);
            }
            return CompletableFuture.completedFuture(runs);
        });
    }
}
