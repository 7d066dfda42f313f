package io.concordat;

import io.concordat.api.StateMachine;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Starts nodes inside a Java program. */
public final class Concordat {
    private Concordat() {}

    /**
     * A node with its data in {@code home}. With {@link NodeBuilder#peers}, or as a group of one with {@link
     * NodeBuilder#raft}, the node creates the directory at its first start. Otherwise the directory must have been
     * written before, for example by {@code concordat init}.
     */
    public static NodeBuilder node(Path home) {
        return new NodeBuilder(home);
    }

    /** A node that keeps all data in memory and opens no port, for unit tests of state machines. */
    public static NodeBuilder inMemory() {
        return new NodeBuilder(null);
    }

    /**
     * The same machines, with their keyed state on disk: {@code host("bank", Concordat.onDisk(Bank::new))}, and
     * likewise for {@code hostType}. The node keeps each group's store in {@code data/stores}; a node in memory uses a
     * temporary directory. The argument of the machine's {@code open} has the costs and limits of {@link
     * io.concordat.api.KeyedStore#state}, except that {@code open} may write 16 MiB. Needs engine revision 9.
     *
     * <p>Their version ends in {@code +disk}. To move a deployed machine, host them after it, and upgrade. The entries
     * then move while the group serves, until the metric {@code disk.unmoved} is 0. There is no way back to the heap.
     *
     * @param machines must make a new machine each time, with neither {@code durableStore} nor {@code freeze}
     */
    public static DiskMachines onDisk(Supplier<? extends StateMachine> machines) {
        return new DiskMachines(machines);
    }
}
