package io.concordat.simulation.internal.cpu;

import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.ProcessCpu;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The threads of a process whose work costs time. Effects that are not paid for when it ends are lost. */
public final class BilledProcess implements ProcessCpu {
    private static final int LEAST_POOL_THREADS = 2;

    private final VirtualTime time;
    private final Incarnation incarnation;
    private final MachineCpu machine;
    private final Threads io = new Threads(1);
    private final Executor pool;

    /** The bill of the task that runs now. */
    private @Nullable Bill running;

    /** Whether that task is one of the I/O thread. */
    private boolean reading;

    /** When the latest task of the I/O thread would be paid for, at the speed with which it began. */
    private long readUntil;

    /** By how much its tasks were quicker than that. The work clock keeps this lead, because it must not go back. */
    private long lead;

    public BilledProcess(VirtualTime time, Incarnation incarnation, MachineCpu machine) {
        this.time = time;
        this.incarnation = incarnation;
        this.machine = machine;
        this.pool = new Threads(poolThreads()).newQueue();
    }

    @Override
    public Executor newLoop() {
        return new Threads(1).newQueue();
    }

    @Override
    public Executor pool() {
        return pool;
    }

    @Override
    public int poolThreads() {
        return Math.max(LEAST_POOL_THREADS, machine.cores());
    }

    @Override
    public Executor newSocket() {
        return io.newQueue();
    }

    @Override
    public void afterReading(Runnable task) {
        whenPaid(
                () -> time.after(0, incarnation, Activity.CPU, () -> newSocket().execute(task)));
    }

    @Override
    public boolean isReading() {
        return running != null && reading;
    }

    @Override
    public Executor newOutbox() {
        OrderedEffects outbox = new OrderedEffects();
        return effect -> outbox.add(running, effect);
    }

    @Override
    public void whenPaid(Runnable effect) {
        if (running == null) {
            effect.run();
        } else {
            running.whenPaid(effect);
        }
    }

    @Override
    public void charge(Work work, long amount) {
        if (running != null) {
            running.add(amount * machine.costs().of(work));
            if (reading) {
                readUntil = time.now() + machine.slowed(running.nanos());
            }
        }
    }

    @Override
    public long unpaidReadingNanos() {
        return lead + Math.max(0, readUntil - time.now());
    }

    /** Threads that serve their queues in turn, one task of each. */
    private final class Threads {
        /** The queues that are not empty. */
        private final ArrayDeque<ArrayDeque<Runnable>> turns = new ArrayDeque<>();

        private int idle;

        Threads(int count) {
            idle = count;
        }

        Executor newQueue() {
            ArrayDeque<Runnable> queue = new ArrayDeque<>();
            return task -> {
                if (queue.isEmpty()) {
                    turns.add(queue);
                }
                queue.add(task);
                if (idle > 0) {
                    idle--;
                    runNext();
                }
            };
        }

        private void runNext() {
            ArrayDeque<Runnable> queue = turns.poll();
            if (queue == null) {
                idle++;
                return;
            }
            Runnable task = queue.remove();
            if (!queue.isEmpty()) {
                turns.add(queue);
            }
            Bill bill = new Bill();
            bill.add(machine.costs().ofTask());
            running = bill;
            reading = this == io;
            if (reading) {
                lead = unpaidReadingNanos();
                readUntil = time.now();
            }
            try {
                task.run();
            } finally {
                running = null;
                spend(bill);
            }
        }

        private void spend(Bill bill) {
            long instalment = Math.min(bill.nextInstalment(machine.costs().of(Work.CHECK)), machine.slice());
            machine.spend(instalment, () -> paid(bill, instalment));
        }

        private void paid(Bill bill, long instalment) {
            if (!incarnation.alive()) {
                return;
            }
            bill.pay(instalment);
            if (!bill.isPaid()) {
                spend(bill);
            } else if (turns.isEmpty()) {
                idle++;
            } else {
                // An event of the process itself, so that a pause delays it.
                time.after(0, incarnation, Activity.CPU, this::runNext);
            }
        }
    }
}
