package io.concordat.simulation.internal.invariants;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.diagnosis.EarlierCommands;
import io.concordat.simulation.Workload;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The commands and timers that the model of one group has seen, for the report of a violation. */
final class ModelledCommands {
    private final Workload.Model model;
    private final List<Call> calls = new ArrayList<>();

    /** {@code at} is the index of a command, or the cluster time of a timer. */
    private record Call(boolean isTimer, long at, Supplier<String> text) {}

    /** {@code caller} is empty for an unnamed client, and for a query. */
    record Answered(String caller, Bytes request, Bytes reply) {}

    ModelledCommands(Workload.Model model) {
        this.model = model;
    }

    String describe(Answered call) {
        return model.describe(call.request, call.reply) + (call.caller.isEmpty() ? "" : " for " + call.caller);
    }

    void add(CommandPosition position, Answered command) {
        calls.add(new Call(false, position.index(), () -> position + "  " + describe(command)));
    }

    void addTimer(long clusterNanos) {
        calls.add(new Call(true, clusterNanos, () -> EarlierCommands.TIMER + " " + clusterNanos));
    }

    String describeLast() {
        return describeUpTo(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** A query may have read an older state, on which later calls had no effect. */
    String describeUpTo(long index, long clusterNanos) {
        return EarlierCommands.list(
                calls.stream()
                        .takeWhile(each -> each.at <= (each.isTimer ? clusterNanos : index))
                        .toList(),
                Call::isTimer,
                each -> each.text.get());
    }
}
