package io.concordat.node.internal.restore;

import io.concordat.api.StateMachine;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.host.restore.LogReplay;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.node.internal.code.FirstConfiguration;
import io.concordat.node.internal.code.MachineCatalog;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/** The code that executes the logs of a stopped member. If it is {@code readOnly}, no machine may open a store. */
public record MemberCode(
        MemberLogs logs,
        MachineCatalog catalog,
        BorrowedStores stores,
        boolean readOnly,
        ObjLongConsumer<String> progress)
        implements LogReplay.Code {
    @Override
    public int self() {
        return logs.node();
    }

    @Override
    public Configuration first() throws StorageException {
        return FirstConfiguration.of(logs.file(), catalog, logs.disk(), true);
    }

    @Override
    public Limits limits(Settings agreed) {
        return ConfigKeys.limits(agreed);
    }

    @Override
    public Supplier<StateMachine> machines(GroupDefinition group, Configuration configuration) {
        Supplier<StateMachine> machines = MachineOnDisk.bind(
                catalog.select(group, configuration), group.name(), () -> stores.of(logs, group.id()));
        if (readOnly && !MachineOnDisk.isAmong(group.versions()) && new MachineSource(machines).store() != null) {
            throw storeWouldChange(group);
        }
        return machines;
    }

    public static ConfigRefused storeWouldChange(GroupDefinition group) {
        return ConfigRefused.usage(
                "the group " + group.name() + " opens its own durable store, which executing its log would change",
                "--group with another group, or no --at, --replies or --machine for this one."
                        + " Only ClusterRecovery.until replays such a store: run it"
                        + " on copies of the member and its store. `concordat inspect state --stores DIR` shows a"
                        + " RocksDbStore");
    }

    @Override
    public void executes(String group, long index) {
        progress.accept(group, index);
    }

    @Override
    public void readsStore(String group, int percent) {
        stores.progress.accept(group, percent);
    }
}
