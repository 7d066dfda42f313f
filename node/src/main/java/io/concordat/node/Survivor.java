package io.concordat.node;

import io.concordat.api.StateMachine;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.crypto.Verifier;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.disk.Disk;
import io.concordat.engine.disk.StorageException;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.restore.LogReplay;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import java.io.IOException;
import java.util.Comparator;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What one stopped member has of its cluster: the state of each group after its whole log, and the configuration. */
final class Survivor implements SuccessorCluster.States {
    private final SortedMap<Integer, LogReplay.Result> groups = new TreeMap<>();
    private final SortedMap<String, Long> indexes = new TreeMap<>();
    private final Configuration configuration;

    /** Executes the logs. Throws {@link ConfigRefused} if a machine is missing. */
    Survivor(NodeDirectory directory, Disk disk, MachineCatalog machines) throws IOException {
        ClusterFile first = directory.epochs().first();
        int self = directory.own().node();
        Verifier verifier = new Ed25519Verifier();
        LogReplay.Code code = new NodeCode(first, disk, machines, self);
        StoredLog deciding = Objects.requireNonNull(StoredLog.open(disk, self, first.history(), verifier));
        LogReplay.Result main = replay(disk, deciding, code, "0");
        if (main.state().index() <= 1) {
            throw ConfigRefused.usage(
                    directory.home() + " holds no commands; nothing was changed", "another member, or a backup");
        }
        groups.put(0, main);
        EpochHistory entered = deciding.history();
        for (GroupDefinition group : main.newest().groups()) {
            if (group.id() != 0 && group.since() <= entered.epoch()) {
                StoredLog log = StoredLog.open(disk, self, entered.forGroup(group.id(), group.since()), verifier);
                if (log != null) {
                    groups.put(group.id(), replay(disk, log, code, group.name()));
                }
            }
        }
        // The file of epochs may be ahead of the logs. A key that was revoked there must stay revoked.
        this.configuration = Stream.concat(
                        groups.values().stream().map(LogReplay.Result::newest),
                        Stream.ofNullable(directory.epochs().known().configuration()))
                .max(Comparator.comparingLong(Configuration::epoch))
                .orElseThrow();
        for (GroupDefinition group : configuration.groups()) {
            machines.select(group, configuration.settings());
            long index = groups.containsKey(group.id()) ? of(group).index() : 0;
            indexes.put(group.name(), index);
            if (index == 0) {
                groups.put(group.id(), LogReplay.empty(first.id(), configuration, group, code));
            }
        }
    }

    private static LogReplay.Result replay(Disk disk, StoredLog log, LogReplay.Code code, String name)
            throws IOException {
        try {
            return LogReplay.run(disk, log, code);
        } catch (StorageException e) {
            throw new StorageException(e.code(), "group " + name + ": " + e.getMessage(), e);
        }
    }

    Configuration configuration() {
        return configuration;
    }

    /** 0 for a group of which the member has nothing. */
    SortedMap<String, Long> indexes() {
        return indexes;
    }

    @Override
    public FrozenGroup of(GroupDefinition group) {
        return result(group).state();
    }

    @Override
    public boolean newRules(GroupDefinition group) {
        GroupDefinition executed = result(group).executedAs();
        return !executed.services().equals(group.services())
                || !executed.versions().equals(group.versions());
    }

    private LogReplay.Result result(GroupDefinition group) {
        return Objects.requireNonNull(groups.get(group.id()));
    }

    private record NodeCode(ClusterFile file, Disk disk, MachineCatalog catalog, int self) implements LogReplay.Code {
        @Override
        public Configuration first() throws StorageException {
            return NodeEpochs.first(file, catalog, disk, true);
        }

        @Override
        public Limits limits(Settings agreed) {
            return ConfigKeys.limits(agreed);
        }

        @Override
        public Supplier<StateMachine> machines(GroupDefinition group, Settings agreed) {
            return catalog.select(group, agreed);
        }
    }
}
