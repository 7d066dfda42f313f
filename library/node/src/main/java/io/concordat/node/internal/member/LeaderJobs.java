package io.concordat.node.internal.member;

import io.concordat.api.LeaderTask;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.files.ConfigRefused;
import io.concordat.runtime.internal.Uninterruptibly;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The tasks that a program has given to its node, with a {@link LeaderJob} for each of their groups. Thread-safe. */
public final class LeaderJobs implements AutoCloseable {
    /** How long a close waits for all its tasks together. */
    private static final Duration CLOSING = Duration.ofSeconds(5);

    private final ReplicaHost host;
    private final Supplier<Configuration> configuration;

    /** Set on the thread of a run, which ends with it. */
    @SuppressWarnings("ThreadLocalUsage") // each node of a process has its own groups
    private final ThreadLocal<GroupDefinition> led = new ThreadLocal<>();

    // Guarded by this.
    private final List<Order> orders = new ArrayList<>();
    private boolean closed;

    private record GroupJob(int group, LeaderJob job) {}

    /** One call of the program. */
    private static final class Order {
        final BiPredicate<Configuration, GroupDefinition> concerns;
        /** Whether it will never concern a group again. */
        final Predicate<Configuration> obsolete;

        final Function<String, LeaderTask> tasks;
        final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

        final TaskTerms terms;

        /**
         * By the names of their groups. The job of a removed group stays until its task has returned, so that a close
         * waits for it, and so does the task of a new group with that name.
         */
        final Map<String, GroupJob> jobs = new TreeMap<>();

        Order(
                BiPredicate<Configuration, GroupDefinition> concerns,
                Predicate<Configuration> obsolete,
                Function<String, LeaderTask> tasks,
                TaskTerms terms) {
            this.terms = terms;
            this.concerns = concerns;
            this.obsolete = obsolete;
            this.tasks = tasks;
        }

        @Nullable
        String violation(Configuration configuration) {
            return terms.violation(
                    configuration,
                    configuration.groups().stream()
                            .filter(group -> concerns.test(configuration, group))
                            .map(GroupDefinition::name)
                            .toList());
        }
    }

    LeaderJobs(ReplicaHost host, Supplier<Configuration> configuration) {
        this.host = host;
        this.configuration = configuration;
    }

    AutoCloseable ofGroup(int number, LeaderTask task) {
        TaskTerms terms = new TaskTerms(null, task.canResume());
        return add(new Order(
                (present, each) -> each.id() == number, present -> present.hasRemoved(number), name -> task, terms));
    }

    /** {@code tasks} is the program's code, so it is called on the thread of each run. */
    AutoCloseable ofType(String type, Function<String, LeaderTask> tasks, boolean resumable) {
        return add(new Order(
                (present, each) -> present.typeOf(each).equals(Optional.of(type)),
                present -> false,
                tasks,
                new TaskTerms(type, resumable)));
    }

    private synchronized AutoCloseable add(Order order) {
        if (closed) {
            throw new IllegalStateException("the node is closed");
        }
        refuse(order.violation(configuration.get()));
        orders.add(order);
        followGroups();
        return () -> end(List.of(order));
    }

    private static void refuse(@Nullable String violation) {
        if (violation != null) {
            throw new IllegalStateException(violation);
        }
    }

    /**
     * Throws {@link ConfigRefused} if {@code next} would stop a task that can run now. A task that cannot run already
     * holds up no change.
     */
    synchronized void checkChange(Configuration next) {
        for (Order order : orders) {
            String violation = order.violation(next);
            if (violation != null && order.violation(configuration.get()) == null) {
                throw ConfigRefused.usage(violation, "");
            }
        }
    }

    /** Call it when groups may have come or gone. */
    synchronized void followGroups() {
        if (orders.isEmpty()) {
            return;
        }
        Configuration present = configuration.get();
        Set<Integer> numbers =
                present.groups().stream().map(GroupDefinition::id).collect(Collectors.toSet());
        for (Order order : orders) {
            order.jobs.values().removeIf(each -> !numbers.contains(each.group) && each.job.retire(this::followGroups));
            present.groups().stream()
                    .filter(group -> order.concerns.test(present, group))
                    .forEach(group -> order.jobs.computeIfAbsent(
                            group.name(), name -> new GroupJob(group.id(), start(order, group))));
        }
        orders.removeIf(order -> order.jobs.isEmpty() && order.obsolete.test(present));
    }

    private LeaderJob start(Order order, GroupDefinition group) {
        LeaderJob job = new LeaderJob(
                group.name(),
                fence -> {
                    led.set(group);
                    taskOf(order, group).run(fence);
                },
                order.loader,
                hostOf(group.id()));
        job.start();
        return job;
    }

    /** A change can be made without this member's consent. The task then fails, which the log and a metric show. */
    private LeaderTask taskOf(Order order, GroupDefinition group) {
        LeaderTask task = order.tasks.apply(group.name());
        refuse(order.terms.violation(configuration.get(), List.of(group.name())));
        return task;
    }

    /** Whether this thread runs the task of a group that had {@code name} before the group {@code number}. */
    boolean callerLeadsNamesakeOf(String name, int number) {
        GroupDefinition own = led.get();
        return own != null && own.id() != number && own.name().equals(name);
    }

    private LeaderJob.Host hostOf(int group) {
        return new LeaderJob.Host() {
            @Override
            public AutoCloseable claim(LongConsumer began, Runnable ended) {
                return host.claimLeadership(group, began, ended);
            }

            @Override
            public void countFailure() {
                host.leaderTaskFailed(group);
            }

            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            public AutoCloseable later(Duration delay, Runnable task) {
                // Unlike a delayed executor, a timeout leaves the JDK's queue when it is cancelled.
                CompletableFuture<Boolean> due = new CompletableFuture<>();
                var unused = due.thenRun(task);
                due.completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS);
                return () -> due.cancel(false);
            }
        };
    }

    private void end(List<Order> ending) {
        List<LeaderJob> jobs = new ArrayList<>();
        synchronized (this) {
            orders.removeAll(ending);
            ending.forEach(order -> order.jobs.values().forEach(each -> jobs.add(each.job)));
        }
        jobs.forEach(LeaderJob::stop);
        long deadline = System.nanoTime() + CLOSING.toNanos();
        jobs.forEach(job -> Uninterruptibly.await(CLOSING, (time, unit) -> job.awaitEnd(deadline)));
    }

    /** Before the node hands its groups over, so that the tasks of the next leaders do not overlap with these. */
    @Override
    public void close() {
        List<Order> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(orders);
        }
        end(all);
    }
}
