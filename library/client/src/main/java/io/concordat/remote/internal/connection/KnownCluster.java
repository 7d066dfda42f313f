package io.concordat.remote.internal.connection;

import io.concordat.change.internal.EpochHistory;
import io.concordat.files.AddressOverrides;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What a client starts from.
 *
 * @param first epoch 0
 * @param directory where the file of later epochs is kept; null if there is none
 */
public record KnownCluster(
        ClusterFile first, EpochHistory history, @Nullable Path directory, AddressOverrides addresses) {
    public KnownCluster(ClusterFile first, EpochHistory history, @Nullable Path directory) {
        this(first, history, directory, directory == null ? AddressOverrides.NONE : AddressOverrides.read(directory));
    }

    /** Takes only the local addresses from {@code directory}, and writes nothing there. */
    public static KnownCluster addressedBy(Path directory, ClusterFile first, EpochHistory history) {
        return new KnownCluster(first, history, null, AddressOverrides.read(directory));
    }

    public static KnownCluster of(ClusterFile first) {
        return new KnownCluster(first, first.history(), null);
    }

    /** With the epochs that {@code directory} holds. Throws {@link ConfigRefused} if their file is damaged. */
    static KnownCluster in(Path directory, ClusterFile first) {
        return new KnownCluster(first, EpochsFile.readAsClient(directory, first), directory);
    }

    /** Reads {@code clusterFile} and the epochs beside it. Throws {@link ConfigRefused}. */
    public static KnownCluster read(Path clusterFile) {
        return in(clusterFile.toAbsolutePath().resolveSibling(""), ClusterFile.read(clusterFile));
    }
}
