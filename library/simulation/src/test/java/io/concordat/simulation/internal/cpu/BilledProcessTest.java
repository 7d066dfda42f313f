package io.concordat.simulation.internal.cpu;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.ProcessCpu;
import io.concordat.simulation.internal.time.ProcessCpu.Work;
import io.concordat.simulation.internal.time.SimulatedRuntime;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import io.concordat.simulation.internal.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class BilledProcessTest {
    private static final long MILLI = 1_000_000;

    private final List<String> happened = new ArrayList<>();
    private final VirtualTime time = new VirtualTime((owner, thrown) -> happened.add("threw " + thrown));
    private final MachineCpu machine = machine(1);
    private final Incarnation process = processOn(machine);
    private final ProcessCpu cpu = process.cpu();

    /** A command costs a millisecond, and nothing else costs anything. */
    private MachineCpu machine(int cores) {
        return new MachineCpu(time, cores, new Costs(0, MILLI));
    }

    private Incarnation processOn(MachineCpu own) {
        Incarnation started = new Incarnation(1, 1, "node");
        started.runOn(new BilledProcess(time, started, own));
        return started;
    }

    private Runnable task(ProcessCpu of, String name, long millis) {
        return () -> {
            of.charge(Work.COMMAND, millis);
            of.whenPaid(() -> note(name));
        };
    }

    private void note(String name) {
        happened.add(name + " at " + time.now() / MILLI);
    }

    private List<String> inTheEnd() {
        time.runUntil(time.now() + 60_000 * MILLI);
        return happened;
    }

    @Test
    void aLoopRunsItsNextTaskWhenTheLastOneIsPaidFor() {
        Executor loop = cpu.newLoop();
        loop.execute(task(cpu, "a", 10));
        loop.execute(task(cpu, "b", 5));

        assertThat(inTheEnd()).containsExactly("a at 10", "b at 15");
    }

    @Test
    void aLongTaskSlowsAnotherThreadDownButDoesNotBlockIt() {
        cpu.newLoop().execute(task(cpu, "long", 100));
        cpu.newLoop().execute(task(cpu, "short", 5));

        assertThat(inTheEnd()).containsExactly("short at 10", "long at 105");
    }

    @Test
    void threeThreadsShareTwoCores() {
        ProcessCpu two = processOn(machine(2)).cpu();
        List.of("a", "b", "c").forEach(name -> two.newLoop().execute(task(two, name, 20)));

        assertThat(inTheEnd()).containsExactly("a at 30", "b at 30", "c at 30");
    }

    @Test
    void socketsTakeTurns() {
        Executor full = cpu.newSocket();
        List.of("a", "b", "c").forEach(name -> full.execute(task(cpu, name, 1)));
        cpu.newSocket().execute(task(cpu, "beat", 1));

        assertThat(inTheEnd()).containsExactly("a at 1", "b at 2", "beat at 3", "c at 4");
    }

    @Test
    void theWorkClockAdvancesWithinATaskOfTheIoThread() {
        Clock clock = new SimulatedRuntime(time, process, new NodeClock(time, 0), new SeededRandom(1)).workClock();
        machine.slowDown(2);
        cpu.newSocket().execute(() -> {
            cpu.charge(Work.COMMAND, 5);
            happened.add("has worked until " + clock.monotonicNanos() / MILLI);
            cpu.whenPaid(() -> happened.add("paid at " + clock.monotonicNanos() / MILLI));
        });

        assertThat(inTheEnd()).containsExactly("has worked until 10", "paid at 10");
    }

    @Test
    void aTaskAfterReadingWaitsForOneTurnOfEachSocket() {
        cpu.newSocket().execute(task(cpu, "a", 1));
        cpu.newSocket().execute(task(cpu, "b", 1));
        cpu.afterReading(() -> note("after"));

        assertThat(inTheEnd()).containsExactly("a at 1", "b at 2", "after at 2");
    }

    @Test
    void theEffectOfACheapTaskDoesNotOvertakeAnEarlierOne() {
        Executor outbox = cpu.newOutbox();
        for (long millis : List.of(10L, 1L)) {
            cpu.newLoop().execute(() -> {
                cpu.charge(Work.COMMAND, millis);
                outbox.execute(() -> note("cost " + millis));
            });
        }

        assertThat(inTheEnd()).containsExactly("cost 10 at 11", "cost 1 at 11");
    }

    @Test
    void anEffectDoesNotWaitForTheWorkAfterIt() {
        cpu.newLoop().execute(() -> List.of("a", "b")
                .forEach(name -> task(cpu, name, 10).run()));

        assertThat(inTheEnd()).containsExactly("a at 10", "b at 20");
    }

    @Test
    void theResultOfLongWorkDoesNotHoldBackOtherTasksOfItsLoop() {
        SimulatedRuntime runtime = new SimulatedRuntime(time, process, new NodeClock(time, 0), new SeededRandom(1));
        Loop loop = runtime.newLoop("loop");
        cpu.pool().execute(() -> {
            cpu.charge(Work.COMMAND, 100);
            runtime.newResultQueue().execute(() -> loop.execute(() -> note("batch")));
        });
        loop.execute(() -> note("vote"));

        assertThat(inTheEnd()).containsExactly("vote at 0", "batch at 100");
    }

    @Test
    void aCrashLosesWhatIsNotPaidFor() {
        cpu.newLoop().execute(task(cpu, "sent", 10));
        time.runUntil(9 * MILLI);
        process.end();

        assertThat(inTheEnd()).isEmpty();
    }

    @Test
    void aTimerWaitsInTheQueueOfItsLoopAndCanBeCancelledThere() {
        Loop loop = new SimulatedRuntime(time, process, new NodeClock(time, 0), new SeededRandom(1)).newLoop("loop");
        loop.execute(task(cpu, "long", 100));
        loop.schedule(10 * MILLI, () -> note("timer"));
        Loop.Timer cancelled = loop.schedule(20 * MILLI, () -> note("cancelled"));
        time.runUntil(50 * MILLI);
        cancelled.cancel();

        assertThat(inTheEnd()).containsExactly("long at 100", "timer at 100");
    }

    @Test
    void machinesThatShareACoreWaitForEachOther() {
        MachineCpu second = machine(2);
        Cores one = new Cores(time, 1);
        machine.share(one);
        second.share(one);
        second.slowDown(3);
        ProcessCpu other = processOn(second).cpu();
        cpu.newLoop().execute(task(cpu, "usual", 10));
        other.newLoop().execute(task(other, "slow", 10));

        assertThat(inTheEnd()).containsExactly("usual at 20", "slow at 40");
    }

    @Test
    void aColdMachineWarmsUpByWorkAndNotByWaiting() {
        machine.coolDown();
        time.runUntil(60_000 * MILLI);
        Executor loop = cpu.newLoop();
        loop.execute(task(cpu, "cold", 1));
        loop.execute(task(cpu, "warming", 1_499));
        loop.execute(task(cpu, "warm", 500));

        assertThat(inTheEnd()).containsExactly("cold at 60010", "warming at 65229", "warm at 65729");
    }

    @Test
    void aLongTaskRegainsItsSpeedWhenItsFaultsEnd() {
        machine.slowDown(10);
        machine.share(new Cores(time, 1));
        cpu.newLoop().execute(task(cpu, "long", 1_000));
        cpu.newLoop().execute(task(cpu, "short", 10));
        time.runUntil(990 * MILLI);
        machine.heal();

        assertThat(inTheEnd()).containsExactly("short at 200", "long at 1910");
    }

    @Test
    void aSlowedTaskEndsWithItsProcess() {
        machine.slowDown(2);
        cpu.newLoop().execute(task(cpu, "lost", 10_000));
        time.runUntil(90 * MILLI);
        process.end();
        time.runUntil(100 * MILLI);
        ProcessCpu next = processOn(machine).cpu();
        next.newLoop().execute(task(next, "next", 10));

        assertThat(inTheEnd()).containsExactly("next at 120");
    }

    @Test
    void theWorkClockDoesNotGoBackWhenAFaultEndsWithinATask() {
        Clock clock = new SimulatedRuntime(time, process, new NodeClock(time, 0), new SeededRandom(1)).workClock();
        machine.slowDown(10);
        Executor socket = cpu.newSocket();
        for (int millis : List.of(100, 5)) {
            socket.execute(() -> {
                cpu.charge(Work.COMMAND, millis);
                happened.add("has worked until " + clock.monotonicNanos() / MILLI);
            });
        }
        machine.heal();

        assertThat(inTheEnd()).containsExactly("has worked until 1000", "has worked until 1005");
    }
}
