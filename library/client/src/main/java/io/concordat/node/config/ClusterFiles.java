package io.concordat.node.config;

import java.nio.file.Path;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.files.ClusterFile}
 */
@Deprecated
public final class ClusterFiles {
    private ClusterFiles() {}

    public static ClusterFile read(Path file) {
        return io.concordat.files.ClusterFile.read(file);
    }

    public static String write(ClusterFile cluster) {
        return ((io.concordat.files.ClusterFile) cluster).write();
    }
}
