package io.concordat.simulation.internal.machines;

import io.concordat.api.DurableStore;
import io.concordat.api.StateMachine;
import io.concordat.simulation.Workload;
import java.util.function.Supplier;

/** A table beside the machine of {@code other}, which has only keyed state. */
public record TableWorkload(Table table, Workload other) {
    /** The share of the clients' requests that go to the table. */
    private static final double SHARE = 0.5;

    public Workload workload() {
        return new Workload(
                machinesOfOneMember(),
                random -> random.chance(SHARE)
                        ? TableCommand.draw(table, random).encode()
                        : other.command().next(random),
                random -> random.chance(SHARE)
                        ? TableQuery.draw(table, random).encode()
                        : other.query().next(random),
                () -> new TableModel(table, other.model().get()));
    }

    /** These machines share a durable store, if the table is in one. */
    public Supplier<StateMachine> machinesOfOneMember() {
        DurableStore store =
                switch (table.home()) {
                    case DURABLE_STORE -> new RowStore();
                    case KEYED_STORE -> new SimulatedKeyedStore();
                    case KEYED_STATE, OWN_STRUCTURE -> null;
                };
        return () -> new TableMachine(table, other.machine().get(), store);
    }
}
