package io.concordat.node.internal.code;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.log.ExecutedVersion;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ConfigKeys;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Epoch 0 has no agreed configuration: each node derives it from its files and its code. */
public final class FirstConfiguration {
    private FirstConfiguration() {}

    /**
     * Epoch 0 with the versions that have executed the logs of {@code disk}; without one, with the oldest.
     *
     * @param mayHaveEnded whether the node has stored a change or heard of one
     */
    public static Configuration of(ClusterFile file, MachineCatalog machines, @Nullable Disk disk, boolean mayHaveEnded)
            throws StorageException {
        List<GroupDefinition> groups = new ArrayList<>();
        for (GroupEntry group : file.groups()) {
            String executed = disk == null ? null : ExecutedVersion.of(disk, group.id());
            groups.add(machines.inFirstEpoch(group, file.settings(), executed, mayHaveEnded));
        }
        return Configuration.first(
                file.roster(), file.enrolled(), groups, ConfigKeys.explicit(file.settings()), file.revision());
    }
}
