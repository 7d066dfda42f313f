package io.concordat.simulation.workload;

import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.time.SeededRandom;
import java.util.function.Supplier;

/** @deprecated use {@link io.concordat.simulation.Workload} */
@Deprecated
public record Workload(
        Supplier<StateMachine> machine,
        Source command,
        Source query,
        Supplier<? extends io.concordat.simulation.Workload.Model> model) {
    /** Draws bytes. */
    public interface Source extends io.concordat.simulation.Workload.Source {
        Bytes next(SeededRandom random);

        @Override
        default Bytes next(RandomSource random) {
            return next(new SeededRandom(random));
        }
    }

    /** Checks replies and answers. */
    public interface Model extends io.concordat.simulation.Workload.Model {}

    public static Workload of(Supplier<StateMachine> machine, Source command, Source query) {
        return new Workload(machine, command, query, () -> Model.NONE);
    }
}
