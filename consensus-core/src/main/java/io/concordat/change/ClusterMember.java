package io.concordat.change;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * A node of the cluster.
 *
 * @param node its number, which no later member gets again
 * @param key its Ed25519 public key, 32 bytes
 * @param voter false for a learner, which follows the log and counts in no quorum
 * @param host where the other members and the clients reach it
 * @param name its name in a list of peers; empty if it has none
 */
public record ClusterMember(
        int node, Bytes key, boolean voter, String host, int peerPort, int clientPort, String name) {
    public ClusterMember {
        if (node <= 0) {
            throw new IllegalArgumentException("node numbers start at 1: " + node);
        }
        Fields.requireKey(key);
        Fields.requireText("a host", host);
        Fields.requireText("the name of a member", name);
        if (Math.min(peerPort, clientPort) < 0 || Math.max(peerPort, clientPort) > 65_535) {
            throw new IllegalArgumentException("a port is at most 65535, not " + peerPort + " or " + clientPort);
        }
    }

    public ClusterMember asVoter(boolean votes) {
        return new ClusterMember(node, key, votes, host, peerPort, clientPort, name);
    }

    public ClusterMember withKey(Bytes other) {
        return new ClusterMember(node, other, voter, host, peerPort, clientPort, name);
    }

    public ClusterMember at(String otherHost, int otherPeerPort, int otherClientPort) {
        return new ClusterMember(node, key, voter, otherHost, otherPeerPort, otherClientPort, name);
    }

    void encode(ByteWriter out) {
        out.u32(node).raw(key).flag(voter).sized(Bytes.utf8(host)).u32(peerPort).u32(clientPort);
        out.sized(Bytes.utf8(name));
    }

    static ClusterMember decode(ByteReader in) throws MalformedException {
        return new ClusterMember(
                in.u32(), Fields.key(in), in.flag(), Fields.text(in), in.u32(), in.u32(), Fields.text(in));
    }
}
