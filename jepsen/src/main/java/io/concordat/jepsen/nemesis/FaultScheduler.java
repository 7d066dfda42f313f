package io.concordat.jepsen.nemesis;

import io.concordat.jepsen.nemesis.Nemeses.Selection;
import io.concordat.jepsen.nemesis.Nemesis.Fault;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts and heals faults at random intervals, each kind independently, all on one thread: a fault has finished
 * changing a node before another one starts. Times and targets follow from the seed, as far as the cluster leaves a
 * choice.
 */
public final class FaultScheduler {
    private static final Duration RETRY = Duration.ofMillis(350);

    /** A fault that leaves a quorum lasts until an operation was answered during it, but at most this long. */
    private static final Duration LONGEST_WITHOUT_ANSWER = Duration.ofSeconds(15);

    private static final Duration LONGEST_CATCH_UP = Duration.ofSeconds(60);
    private static final Duration LONGEST_CHANGE = Duration.ofSeconds(30);

    private final NemesisContext context;
    private final Listener listener;
    private final SchedulerClock clock;
    private final List<Timer> timers = new ArrayList<>();
    private final CountDownLatch stop = new CountDownLatch(1);
    private Intervals intervals = Intervals.USUAL;
    private @Nullable String failure;

    /**
     * How long faults and the pauses between them last. A fault lasts longer than it takes to replace a leader, so that
     * clients are served during it.
     */
    private record Intervals(Duration shortestPause, Duration longestPause, Duration shortest, Duration longest) {
        static final Intervals USUAL = new Intervals(
                Duration.ofMillis(700), Duration.ofMillis(3_500), Duration.ofSeconds(4), Duration.ofSeconds(8));

        /** Short runs have short faults. */
        static Intervals of(Duration run) {
            return new Intervals(
                    least(USUAL.shortestPause, run.dividedBy(10)),
                    least(USUAL.longestPause, run.dividedBy(6)),
                    least(USUAL.shortest, run.dividedBy(4)),
                    least(USUAL.longest, run.dividedBy(2)));
        }

        private static Duration least(Duration one, Duration other) {
            return one.compareTo(other) < 0 ? one : other;
        }
    }

    /**
     * One fault of a run. Times are those of {@link Listener#now}. Injection and healing can take seconds, and only
     * between them is the fault certainly in effect.
     *
     * @param nemesis its name
     * @param target what it struck
     * @param from the start of the injection
     * @param injected the end of the injection
     * @param healing the start of the healing; equal to {@code injected} for a fault without duration
     * @param to the end of the healing
     * @param signs how often it showed elsewhere than in the clients' results
     * @param quorum whether enough nodes served clients all the time
     */
    public record FaultSpan(
            String nemesis,
            String target,
            long from,
            long injected,
            long healing,
            long to,
            int signs,
            boolean quorum) {}

    /** Called on the scheduler's thread. */
    public interface Listener {
        /** Nanoseconds since the run began. */
        long now();

        /** Whether an operation that began at {@code nanos} or later was answered. */
        boolean answeredSince(long nanos);

        void struck(String nemesis, String target);

        void healed(FaultSpan fault);
    }

    /** One kind of fault, when its next change is due, and the fault that is active. */
    private final class Timer {
        private final Selection selection;
        private final Random random;
        private long next;
        private long began;
        private long injected;
        private boolean quorum;
        private boolean struck;
        private boolean healed;
        private @Nullable Fault active;

        Timer(Selection selection, Random random) {
            this.selection = selection;
            this.random = random;
        }

        void schedule(Duration least, Duration most) {
            next = clock.nanos()
                    + least.toNanos()
                    + (long) (random.nextDouble() * most.minus(least).toNanos());
        }
    }

    public FaultScheduler(NemesisContext context, List<Selection> selections, long seed, Listener listener) {
        this(context, selections, seed, listener, SchedulerClock.REAL);
    }

    FaultScheduler(
            NemesisContext context, List<Selection> selections, long seed, Listener listener, SchedulerClock clock) {
        this.clock = clock;
        this.context = context;
        this.listener = listener;
        Random seeds = new Random(seed);
        selections.forEach(s -> timers.add(new Timer(s, new Random(seeds.nextLong()))));
    }

    /** Any thread: {@link #run} ends soon. */
    public void stop() {
        stop.countDown();
    }

    /**
     * Blocks for {@code time} or until {@link #stop}. Each fault that the user named first strikes alone, even if that
     * takes longer, because otherwise the run might prove nothing about it. Afterwards all are healed, as far as
     * possible.
     */
    public void run(Duration time) throws InterruptedException {
        intervals = Intervals.of(time);
        try {
            long end = clock.nanos() + time.toNanos();
            for (Timer timer : timers) {
                if (timer.selection.named()) {
                    alone(timer);
                }
            }
            atRandom(end);
            awaitAnswers();
        } finally {
            healAll();
        }
    }

    private void atRandom(long end) throws InterruptedException {
        timers.forEach(timer -> timer.schedule(intervals.shortestPause, intervals.longestPause));
        while (clock.nanos() - end < 0 && failure == null) {
            Timer next = timers.stream()
                    .min(Comparator.comparingLong(timer -> timer.next))
                    .orElse(null);
            long until = next == null ? end : Math.min(end, next.next);
            if (clock.await(stop, Math.max(0, until - clock.nanos()))) {
                return;
            }
            boolean late = end - clock.nanos() < intervals.shortest.toNanos();
            if (next != null && next.active == null && late) {
                next.next = end;
            } else if (next != null && clock.nanos() - next.next >= 0) {
                change(next);
                timers.forEach(timer -> timer.quorum &= context.hasQuorum());
            }
        }
    }

    private void alone(Timer timer) throws InterruptedException {
        // Operations without any fault show what the usual latency is.
        clock.await(stop, intervals.longestPause.toNanos() / 2);
        long latest = clock.nanos() + 2 * intervals.longest.toNanos();
        while (!timer.struck
                && failure == null
                && clock.nanos() - latest < (context.catchingUp() ? LONGEST_CATCH_UP.toNanos() : 0)
                && !clock.await(stop, RETRY.toNanos())) {
            change(timer);
        }
        if (timer.active != null) {
            clock.await(stop, intervals.shortest.toNanos());
        }
        // A change that takes effect after its fault has ended does not count for it.
        long changedBy = clock.nanos() + LONGEST_CHANGE.toNanos();
        waitWhile(() -> context.awaitsChange() && clock.nanos() - changedBy < 0);
        awaitAnswers();
        heal(timer);
    }

    private void awaitAnswers() throws InterruptedException {
        waitWhile(() -> timers.stream().anyMatch(this::needsAnswer));
    }

    private void waitWhile(BooleanSupplier condition) throws InterruptedException {
        while (failure == null && condition.getAsBoolean()) {
            if (clock.await(stop, RETRY.toNanos())) {
                return;
            }
        }
    }

    private boolean needsAnswer(Timer timer) {
        return timer.active != null
                && timer.quorum
                && !listener.answeredSince(timer.injected)
                && listener.now() - timer.injected < LONGEST_WITHOUT_ANSWER.toNanos();
    }

    private void healAll() throws InterruptedException {
        for (Timer timer : timers) {
            heal(timer);
        }
    }

    /** Why a fault could not be started or healed; null when all could. */
    public @Nullable String failure() {
        return failure;
    }

    private void change(Timer timer) throws InterruptedException {
        if (needsAnswer(timer)) {
            timer.schedule(RETRY, RETRY);
            return;
        }
        if (timer.active != null) {
            heal(timer);
            timer.schedule(intervals.shortestPause, intervals.longestPause);
            return;
        }
        Nemesis nemesis = timer.selection.nemesis();

        context.nextFault(
                !timer.selection.target().isEmpty(),
                timers.stream().allMatch(each -> each.healed || !each.selection.named()));
        timer.began = listener.now();
        try {
            timer.active = nemesis.injection()
                    .inject(context, timer.selection.draw(timer.random))
                    .orElse(null);
        } catch (IOException e) {
            failure = nemesis.name() + ": " + e.getMessage();
            return;
        }
        Fault fault = timer.active;
        if (fault == null) {
            timer.next = clock.nanos() + RETRY.toNanos();
            return;
        }
        timer.injected = listener.now();
        timer.struck = true;
        timer.quorum = context.hasQuorum();
        listener.struck(nemesis.name(), fault.target());
        if (fault.momentary()) {
            heal(timer);
            timer.schedule(intervals.shortestPause, intervals.longestPause);
        } else {
            timer.schedule(intervals.shortest, intervals.longest);
        }
    }

    private void heal(Timer timer) throws InterruptedException {
        Fault fault = timer.active;
        if (fault == null) {
            return;
        }
        timer.active = null;
        timer.healed = true;
        long healing = fault.momentary() ? timer.injected : listener.now();
        String name = timer.selection.nemesis().name();
        try {
            fault.healing().heal();
        } catch (IOException e) {
            failure = name + " of " + fault.target() + ": " + e.getMessage();
        }
        int signs = fault.signs().getAsInt();
        listener.healed(new FaultSpan(
                name, fault.target(), timer.began, timer.injected, healing, listener.now(), signs, timer.quorum));
    }
}
