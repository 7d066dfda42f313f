package io.concordat.node;

import io.concordat.client.ClusterClient;
import io.concordat.node.config.ClientFile;
import io.concordat.node.config.ClusterFile;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.remote.ClusterConnection}
 */
@Deprecated
public final class ClusterConnection implements AutoCloseable {
    private final io.concordat.remote.ClusterConnection current;

    private ClusterConnection(io.concordat.remote.ClusterConnection current) {
        this.current = current;
    }

    public static ClusterConnection open(ClusterFile cluster, ClientFile identity, String group) {
        var key = new io.concordat.files.ClientFile(identity.key(), identity.admin());
        return new ClusterConnection(
                io.concordat.remote.ClusterConnection.open((io.concordat.files.ClusterFile) cluster, key, group));
    }

    public ClusterFile cluster() {
        return current.cluster();
    }

    public ClusterClient client() {
        return current.client();
    }

    @Override
    public void close() {
        current.close();
    }
}
