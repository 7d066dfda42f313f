package io.concordat.simulation.internal.time;

import org.jspecify.annotations.Nullable;

/**
 * One process from its start to its end. Its scheduled tasks end with it.
 *
 * <p>Whatever the process uses (loops, pool, transport, disk, clients) calls {@link #effect} before each effect. An
 * armed crash happens there: between any two effects, also in the middle of a step.
 */
public final class Incarnation {
    private final int process;
    private final int number;
    private final String name;
    private boolean alive = true;
    private long frozenUntil;
    private long effectsLeft = -1;
    private @Nullable Runnable armed;
    private ProcessCpu cpu = ProcessCpu.FREE;

    /** {@code process} is the same for all incarnations of a process; {@code number} counts them from 1. */
    public Incarnation(int process, int number, String name) {
        this.process = process;
        this.number = number;
        this.name = name;
    }

    public int process() {
        return process;
    }

    public int number() {
        return number;
    }

    public ProcessCpu cpu() {
        return cpu;
    }

    /** Before its first task. */
    public void runOn(ProcessCpu own) {
        cpu = own;
    }

    public boolean alive() {
        return alive;
    }

    /** Ends this incarnation; its scheduled tasks never run. */
    public void end() {
        alive = false;
        armed = null;
    }

    /** No task of this process runs before {@code time}. Delayed tasks run then, in order. */
    public void freezeUntil(long time) {
        frozenUntil = Math.max(frozenUntil, time);
    }

    /** Ends a freeze. Tasks that were delayed already run at the time of its planned end. */
    public void thaw() {
        frozenUntil = 0;
    }

    public long frozenUntil() {
        return frozenUntil;
    }

    /**
     * Runs {@code crash}, which must {@link #end} this incarnation, in place of the effect after {@code effects} more.
     */
    public void crashAfter(long effects, Runnable crash) {
        effectsLeft = effects;
        armed = crash;
    }

    /** Cancels an armed crash. */
    public void disarm() {
        armed = null;
    }

    public boolean crashArmed() {
        return armed != null;
    }

    /** Marks a point between two effects. */
    public void effect() {
        if (alive && armed != null && effectsLeft-- <= 0) {
            Runnable crash = armed;
            armed = null;
            crash.run();
            end();
        }
        if (!alive) {
            throw new Crashed(this);
        }
    }

    @Override
    public String toString() {
        return name + "#" + number;
    }

    /**
     * Ends the running code of a process that has just crashed. Code that catches it by mistake still has no effect:
     * every further effect of the incarnation throws it again.
     */
    public static final class Crashed extends Error {
        private static final long serialVersionUID = 1L;

        private Crashed(Incarnation incarnation) {
            super(incarnation + " has ended", null, false, false);
        }
    }
}
