package io.concordat.net.internal.trust;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.EpochHistory;
import io.concordat.net.internal.trust.Security.PinnedTrust;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The nodes and keys that connections admit at one moment. Immutable. */
public final class Enrolment {
    private final @Nullable EpochHistory history;
    private final Map<Integer, Set<Bytes>> nodes = new TreeMap<>();
    private final Map<Bytes, Boolean> adminByClient = new HashMap<>();
    private final Map<Integer, LastListing> listings = new TreeMap<>();
    private final Set<Bytes> everMembers = new HashSet<>();

    /** A node as the last epoch that contains it describes it. */
    public record LastListing(ClusterMember member, long epoch) {}

    /**
     * @param peers the nodes of epoch 0; {@code first} has their keys, unless the cluster is insecure
     * @param history null for a side that does not follow epochs
     * @param settled whether the epoch before the newest one is over
     */
    Enrolment(Set<Integer> peers, PinnedTrust first, @Nullable EpochHistory history, boolean settled) {
        this.history = history;
        if (history == null || history.epoch() == 0) {
            peers.forEach(node -> nodes.put(node, new TreeSet<>()));
            first.members().forEach(this::admit);
            first.clients().forEach(key -> adminByClient.put(key, false));
            first.admins().forEach(key -> adminByClient.put(key, true));
            return;
        }
        for (long epoch = 0; epoch <= history.epoch(); epoch++) {
            for (ClusterMember member : history.roster(epoch).members()) {
                listings.put(member.node(), new LastListing(member, epoch));
                everMembers.add(member.key());
                if (epoch >= history.epoch() - (settled ? 0 : 1)) {
                    admit(member.node(), member.key());
                }
            }
        }
        Configuration configuration = history.configuration();
        for (EnrolledClient client : configuration == null ? List.<EnrolledClient>of() : configuration.clients()) {
            adminByClient.put(client.key(), client.admin());
        }
    }

    private void admit(int node, Bytes key) {
        nodes.computeIfAbsent(node, any -> new TreeSet<>()).add(key);
    }

    public @Nullable EpochHistory history() {
        return history;
    }

    public long epoch() {
        return history == null ? 0 : history.epoch();
    }

    public Set<Integer> nodes() {
        return Set.copyOf(nodes.keySet());
    }

    /** Two while the node changes its key; none for a node that is not admitted. */
    public Set<Bytes> keys(int node) {
        return Set.copyOf(nodes.getOrDefault(node, Set.of()));
    }

    /** The newest key of a node, also of a removed one, which still tells clients of its successors. */
    public Set<Bytes> newestKey(int node) {
        LastListing listing = listings.get(node);
        return listing == null ? keys(node) : Set.of(listing.member().key());
    }

    public boolean node(Bytes key) {
        return nodes.values().stream().anyMatch(keys -> keys.contains(key));
    }

    /** Whether an epoch, however old, has enrolled the key for a node. False in epoch 0. */
    public boolean everNode(Bytes key) {
        return everMembers.contains(key);
    }

    public boolean client(Bytes key) {
        return adminByClient.containsKey(key);
    }

    public boolean admin(Bytes key) {
        return adminByClient.getOrDefault(key, false);
    }

    /** Null in epoch 0, and for a number that no member has had. */
    public @Nullable LastListing listing(int node) {
        return listings.get(node);
    }

    /** Whether the node was a member, and is none in the newest epoch. */
    public boolean removed(int node) {
        LastListing listing = listings.get(node);
        return listing != null && listing.epoch() < epoch();
    }

    public List<LastListing> removed() {
        return listings.values().stream().filter(last -> last.epoch() < epoch()).toList();
    }
}
