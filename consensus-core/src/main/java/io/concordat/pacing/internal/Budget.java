package io.concordat.pacing.internal;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A bound on memory or other resources, shared by several parts. Thread-safe; nothing here blocks.
 *
 * <p>The parts need no fixed shares. A part may take more only while its own use plus that of everything above it stays
 * within the bound (dynamic thresholds, Choudhury and Hahne 1998). If n parts take all they can, each gets 1/(n+1), and
 * as much stays free for others.
 */
public final class Budget {
    private final @Nullable Budget whole;
    private final AtomicLong most;
    private final AtomicLong taken = new AtomicLong();
    private volatile boolean separate;

    /** {@code most}: in bytes or another unit. */
    public Budget(long most) {
        this(null, new AtomicLong(most));
    }

    private Budget(@Nullable Budget whole, AtomicLong most) {
        this.whole = whole;
        this.most = most;
    }

    /** A part of this budget. What it takes counts in both. */
    public Budget part() {
        return new Budget(this, most);
    }

    /** Changes the bound of the whole and of all its parts. What is taken stays taken. */
    public void resize(long bound) {
        most.set(bound);
    }

    /** While {@code apart}, each part has the bound to itself, as if it were the whole. What is taken stays taken. */
    public void separateParts(boolean apart) {
        separate = apart;
    }

    /** Takes {@code amount}, or returns false and takes nothing. */
    public boolean take(long amount) {
        long held = 0;
        for (Budget level = this; level != null; level = level.whole) {
            long ofLevel = level.taken.addAndGet(amount);
            held += sharesWith(level) ? ofLevel : 0;
        }
        if (held > most.get()) {
            giveBack(amount);
            return false;
        }
        return true;
    }

    private boolean sharesWith(Budget level) {
        return level == this || !level.separate;
    }

    /** The most that {@link #take} grants this part when nothing else is taken. */
    public long mostAtOnce() {
        int levels = 0;
        for (Budget level = this; level != null; level = level.whole) {
            levels += sharesWith(level) ? 1 : 0;
        }
        return most.get() / levels;
    }

    /** Counts what is already in memory, without checking the bound; {@link #left} may become negative. */
    public void add(long amount) {
        for (Budget level = this; level != null; level = level.whole) {
            level.taken.addAndGet(amount);
        }
    }

    public void giveBack(long amount) {
        for (Budget level = this; level != null; level = level.whole) {
            level.taken.addAndGet(-amount);
        }
    }

    /** How much may still be taken; negative if the bound is exceeded. */
    public long left() {
        long held = 0;
        for (Budget level = this; level != null; level = level.whole) {
            held += sharesWith(level) ? level.taken.get() : 0;
        }
        return most.get() - held;
    }

    public long taken() {
        return taken.get();
    }
}
