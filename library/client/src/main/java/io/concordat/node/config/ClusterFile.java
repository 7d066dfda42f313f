package io.concordat.node.config;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import java.util.List;

/**
 * A supertype of its successor, so that declarations of the first release still compile. Do not implement it.
 *
 * @deprecated use {@code io.concordat.files.ClusterFile}
 */
@Deprecated
public interface ClusterFile {
    String NAME = "cluster.toml";

    Bytes id();

    String protocol();

    List<? extends NodeEntry> nodes();

    List<Bytes> clients();

    List<Bytes> admins();

    List<? extends GroupEntry> groups();

    Settings settings();

    boolean tls();

    boolean signatures();

    Limits limits();

    NodeEntry node(int number);

    GroupEntry group(String name);

    interface NodeEntry {
        int node();

        String host();

        int peerPort();

        int clientPort();

        Bytes publicKey();
    }

    interface GroupEntry {
        int id();

        String name();

        List<String> services();
    }
}
