package io.concordat.node.internal.restore;

import io.concordat.api.StateMachine;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.disk.Disk;
import io.concordat.engine.disk.StorageException;
import io.concordat.engine.internal.restore.LogReplay;
import io.concordat.engine.internal.restore.ReplayedNode;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.node.internal.code.FirstConfiguration;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.node.internal.directory.NodeDirectory;
import java.io.IOException;
import java.util.function.Supplier;

/** The stopped member from which a cluster is recovered, with the code that executes its logs. */
public record Survivor(NodeDirectory directory, Disk disk, MachineCatalog catalog) implements LogReplay.Code {
    /** Throws {@link ConfigRefused} if a machine is missing, or if the member has nothing to recover. */
    public ReplayedNode replay() throws IOException {
        ClusterFile first = directory.epochs().first();
        ReplayedNode replayed = new ReplayedNode(
                disk, first.history(), directory.epochs().known().configuration(), this);
        Configuration newest = replayed.configuration();
        if (replayed.indexes().values().stream().allMatch(index -> index <= 1)) {
            throw ConfigRefused.usage(
                    directory.home() + " contains no commands; nothing was changed", "another member, or a backup");
        }
        catalog.require(newest);
        return replayed;
    }

    @Override
    public int self() {
        return directory.own().node();
    }

    @Override
    public Configuration first() throws StorageException {
        return FirstConfiguration.of(directory.epochs().first(), catalog, disk, true);
    }

    @Override
    public Limits limits(Settings agreed) {
        return ConfigKeys.limits(agreed);
    }

    @Override
    public Supplier<StateMachine> machines(GroupDefinition group, Configuration configuration) {
        return catalog.select(group, configuration);
    }
}
