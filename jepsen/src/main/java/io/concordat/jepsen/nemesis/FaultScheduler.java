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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts and heals faults at random intervals, each kind independently, all on one thread: a fault has finished
 * changing a node before another one starts. Times and targets follow from the seed, as far as the cluster leaves a
 * choice.
 */
public final class FaultScheduler {
    private static final Duration RETRY = Duration.ofMillis(350);

    private final NemesisContext context;
    private final Listener listener;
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

    /** Called on the scheduler's thread. */
    public interface Listener {
        void struck(String nemesis, String target);

        /**
         * @param began by {@link System#nanoTime}
         * @param signs how often the fault showed elsewhere than in the clients' results
         * @param quorum whether enough nodes served clients all the time
         */
        void healed(String nemesis, String target, long began, int signs, boolean quorum);
    }

    /** One kind of fault, when its next change is due, and the fault that is active. */
    private static final class Timer {
        private final Selection selection;
        private final Random random;
        private long next;
        private long began;
        private boolean quorum;
        private boolean struck;
        private @Nullable Fault active;

        Timer(Selection selection, Random random) {
            this.selection = selection;
            this.random = random;
        }

        void schedule(Duration least, Duration most) {
            next = System.nanoTime()
                    + least.toNanos()
                    + (long) (random.nextDouble() * most.minus(least).toNanos());
        }
    }

    public FaultScheduler(NemesisContext context, List<Selection> selections, long seed, Listener listener) {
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
     * Blocks for {@code time} or until {@link #stop}. Faults that the user named and that had no turn by then follow
     * one after the other, because the run would prove nothing about them. Afterwards all are healed, as far
     * as possible.
     */
    public void run(Duration time) throws InterruptedException {
        intervals = Intervals.of(time);
        try {
            atRandom(System.nanoTime() + time.toNanos());
            healAll();
            for (Timer timer : timers) {
                if (timer.selection.named() && !timer.struck) {
                    alone(timer);
                }
            }
        } finally {
            healAll();
        }
    }

    private void atRandom(long end) throws InterruptedException {
        timers.forEach(timer -> timer.schedule(intervals.shortestPause, intervals.longestPause));
        while (System.nanoTime() - end < 0 && failure == null) {
            Timer next = timers.stream()
                    .min(Comparator.comparingLong(timer -> timer.next))
                    .orElse(null);
            long until = next == null ? end : Math.min(end, next.next);
            if (stop.await(Math.max(0, until - System.nanoTime()), TimeUnit.NANOSECONDS)) {
                return;
            }
            boolean late = end - System.nanoTime() < intervals.shortest.toNanos();
            if (next != null && next.active == null && late) {
                next.next = end;
            } else if (next != null && System.nanoTime() - next.next >= 0) {
                change(next);
                timers.forEach(timer -> timer.quorum &= context.hasQuorum());
            }
        }
    }

    private void alone(Timer timer) throws InterruptedException {
        long latest = System.nanoTime() + 2 * intervals.longest.toNanos();
        while (!timer.struck
                && failure == null
                && System.nanoTime() - latest < 0
                && !stop.await(RETRY.toNanos(), TimeUnit.NANOSECONDS)) {
            change(timer);
        }
        stop.await(timer.next - System.nanoTime(), TimeUnit.NANOSECONDS);
        heal(timer);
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
        if (timer.active != null) {
            heal(timer);
            timer.schedule(intervals.shortestPause, intervals.longestPause);
            return;
        }
        Nemesis nemesis = timer.selection.nemesis();
        timer.began = System.nanoTime();
        context.targetGiven(!timer.selection.target().isEmpty());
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
            timer.next = System.nanoTime() + RETRY.toNanos();
            return;
        }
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
        String name = timer.selection.nemesis().name();
        try {
            fault.healing().heal();
        } catch (IOException e) {
            failure = name + " of " + fault.target() + ": " + e.getMessage();
        }
        listener.healed(name, fault.target(), timer.began, fault.signs().getAsInt(), timer.quorum);
    }
}
