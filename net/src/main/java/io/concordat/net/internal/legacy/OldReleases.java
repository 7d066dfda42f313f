package io.concordat.net.internal.legacy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Roster;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.trust.Hello.RejectReason;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How a side that is past epoch 0 treats nodes and clients of releases that do not follow epochs. */
public final class OldReleases {
    private OldReleases() {}

    /**
     * The configuration in a hello after epoch 0. Only an old node compares it. It refuses, and logs the first key in
     * alphabetical order that differs.
     */
    public static SortedMap<String, String> refusedConfiguration(long epoch) {
        return new TreeMap<>(Map.of("a-newer-release-is-needed", "epoch " + epoch));
    }

    public static RejectReason node(int node, long epoch) {
        return new RejectReason(
                ErrorCode.WRONG_VERSION,
                "the cluster is in epoch " + epoch + ", and node " + node + " runs a release that cannot follow"
                        + " changes. Upgrade node " + node);
    }

    /**
     * Why an old client with this configuration would count replies wrongly; null if it would not. Under Raft it trusts
     * any one member. Under PBFT it needs f+1 of the voters that its file lists.
     */
    public static @Nullable RejectReason client(SortedMap<String, String> theirs, Roster roster, long epoch) {
        String changed;
        if (!roster.protocol().equals(theirs.get("protocol"))) {
            changed = "the protocol is " + roster.protocol();
        } else if (roster.byzantine() && !voters(roster).equals(theirs.get("member"))) {
            changed = "the voters or their keys differ from this client's cluster.toml";
        } else {
            return null;
        }
        return new RejectReason(
                ErrorCode.WRONG_CONFIGURATION,
                "the cluster has changed: in epoch " + epoch + " " + changed + ". This client's release cannot follow"
                        + " changes. Upgrade it, or give it a cluster.toml of this epoch");
    }

    /** As those releases abbreviate the members of their cluster.toml. */
    private static String voters(Roster roster) {
        String listed = roster.voters().stream()
                .map(voter -> voter.node() + " " + voter.key().toHex())
                .collect(Collectors.joining(","));
        return "#" + Hash.of(Bytes.utf8(listed)).bytes().toHex().substring(0, 16);
    }
}
