package io.concordat.simulation.internal.monitor;

import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import io.concordat.simulation.internal.invariants.Invariants;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the calls of one replica's state machine have told the invariants so far. The engine may undo a call after it
 * has returned, so its effects are reported only when the next call begins or the batch is over. The engine may then
 * also replace the machine in the middle of a batch, and the new machine continues with this object.
 */
final class CallReports {
    private final Invariants invariants;
    private final List<Runnable> effects = new ArrayList<>();
    private Runnable ifUndone = () -> {};
    private boolean begun;
    private long index;
    private int offset;
    private long timerNanos = -1;
    private int timers;

    CallReports(Invariants invariants) {
        this.invariants = invariants;
    }

    /** True once, at the first call on a state that was restored or is new. */
    boolean begins() {
        boolean first = !begun;
        begun = true;
        return first;
    }

    /** The present call executes {@code command}. */
    CommandPosition executes(Command command) {
        if (command.index() != index) {
            index = command.index();
            offset = 0;
        }
        Bytes session = command.session();
        long number = command.number();
        ifUndone = () -> invariants.execution.undone(session, number);
        return new CommandPosition(index, offset++);
    }

    /** The present call has run a timer of the machine. */
    void expired(long clusterNanos, @Nullable Instant date) {
        timers = clusterNanos == timerNanos ? timers + 1 : 1;
        timerNanos = clusterNanos;
        invariants.clients.expired(timerNanos, date, timers);
    }

    /** {@code report} runs unless the present call is undone. */
    void effect(Runnable report) {
        effects.add(report);
    }

    void lastCallStands() {
        effects.forEach(Runnable::run);
        forget();
    }

    void lastCallIsUndone() {
        ifUndone.run();
        forget();
    }

    private void forget() {
        effects.clear();
        ifUndone = () -> {};
    }
}
