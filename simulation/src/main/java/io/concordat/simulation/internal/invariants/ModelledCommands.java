package io.concordat.simulation.internal.invariants;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.diagnosis.EarlierCommands;
import io.concordat.simulation.Workload;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import java.util.ArrayList;
import java.util.List;

/** The commands that the model of one group has seen, for the report of a violation. */
final class ModelledCommands {
    private final Workload.Model model;
    private final List<Executed> commands = new ArrayList<>();

    private record Executed(CommandPosition position, Bytes command, Bytes reply) {}

    ModelledCommands(Workload.Model model) {
        this.model = model;
    }

    void add(CommandPosition position, Bytes command, Bytes reply) {
        commands.add(new Executed(position, command, reply));
    }

    String describeLast() {
        return describeUpTo(Long.MAX_VALUE);
    }

    /** A query may have read an older state, on which later commands had no effect. */
    String describeUpTo(long index) {
        return EarlierCommands.list(
                commands.stream()
                        .takeWhile(each -> each.position.index() <= index)
                        .toList(),
                each -> each.position + "  " + model.describe(each.command, each.reply));
    }
}
