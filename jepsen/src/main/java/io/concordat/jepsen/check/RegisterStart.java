package io.concordat.jepsen.check;

import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Operation.Interval;
import io.concordat.jepsen.model.internal.MicroOperation;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a history shows of the start of its registers. No file states it, and tests begin with nil or with 0. Only an
 * operation that is called before the first write to a register has returned can see its start.
 */
final class RegisterStart {
    private final Map<Object, Integer> overwritten = new HashMap<>();
    private boolean seesNil;
    private boolean seesZero;

    RegisterStart(List<Operation> operations, boolean transactions) {
        for (Operation o : operations) {
            if (transactions) {
                MicroOperation.of(o).forEach(step -> see(o, step));
            } else {
                see(o);
            }
        }
    }

    private void see(Operation transaction, MicroOperation step) {
        Object register = Arrays.asList(transaction.key(), step.key());
        if (!step.reads()) {
            overwritten.merge(register, transaction.returned(), Math::min);
        } else if (transaction.result() instanceof List<?>) {
            found(transaction, register, step.value());
        }
    }

    private void see(Operation o) {
        Object register = Arrays.asList(o.key());
        if (o.f().equals("read")) {
            if (o.completed()) {
                found(o, register, o.result());
            }
        } else if (!Register.DIFFERENT.equals(o.result())) {
            Object value = o.argument() == null ? o.result() : o.argument();
            if (o.f().equals("cas") && value instanceof List<?> change && !change.isEmpty()) {
                found(o, register, change.get(0));
            }
            overwritten.merge(register, o.returned(), Math::min);
        }
    }

    private void found(Operation o, Object register, @Nullable Object value) {
        if (o.called() < overwritten.getOrDefault(register, Interval.NEVER)) {
            seesNil |= o.completed() && (value == null || value.equals(HistoryBuilder.ABSENT));
            seesZero |= Long.valueOf(0).equals(value);
        }
    }

    /** Then the client reports an empty register as nil. */
    boolean seesNil() {
        return seesNil;
    }

    /** A history that never sees an empty register loses nothing by beginning with 0. */
    boolean suggestsZero() {
        return seesZero && !seesNil;
    }

    /** Whether nil and 0 can lead to different verdicts. */
    boolean matters() {
        return seesZero || seesNil;
    }
}
