package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.error.internal.Advice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the client keys of founders whose configuration does not name them. Up to release 0.15, {@code init} and {@code
 * restore} enrolled these keys without {@linkplain MemberKeys names}, so only files or the operator can tell.
 *
 * @param first the clients of epoch 0
 * @param given by the number of the node; {@link Bytes#EMPTY} for a node that has no valid key
 */
public record FounderKeys(List<EnrolledClient> first, Map<Integer, Bytes> given) {
    public static final FounderKeys NONE = new FounderKeys(List.of(), Map.of());

    public FounderKeys {
        first = List.copyOf(first);
        given = Map.copyOf(given);
    }

    public FounderKeys with(Map<Integer, Bytes> further) {
        Map<Integer, Bytes> all = new TreeMap<>(given);
        all.putAll(further);
        return new FounderKeys(first, all);
    }

    public boolean isOfFirstEpoch(Bytes key) {
        return first.stream().anyMatch(client -> client.key().equals(key));
    }

    /** {@code next} in which the key of {@code member} has a name that says so, if that key is known. */
    public Configuration named(Configuration next, ClusterMember member) {
        Bytes key = keyOf(member, next).orElse(null);
        if (key == null
                || MemberKeys.of(next, member).isPresent()
                || !unclaimed(next).contains(key)) {
            return next;
        }
        return next.withClients(next.clients().stream()
                .map(client -> client.key().equals(key) ? Invitation.ofNode(member.node(), key) : client)
                .toList());
    }

    /** Names the keys of the members that leave in {@code next}, or get a successor. */
    public Configuration namedIfLeaving(Configuration present, Configuration next) {
        Configuration result = next;
        for (ClusterMember member : present.roster().members()) {
            boolean unnamed = MemberKeys.of(present, member).isEmpty();
            result = unnamed && MemberKeys.leaves(member, next) ? named(result, member) : result;
        }
        return result;
    }

    /** Throws {@link IllegalArgumentException} if a founder leaves in {@code next}, and its key may stay valid. */
    public void requireKnown(Configuration present, Configuration next, Roster founders) {
        for (ClusterMember member : present.roster().members()) {
            // The question was answered when the succession began. A successor that promotes itself could not do that.
            if (!Succession.awaitsSuccessor(member)
                    && MemberKeys.leaves(member, next)
                    && isUnknown(member, present, founders)) {
                List<String> possible =
                        candidates(present).stream().map(Bytes::toHex).toList();
                throw new IllegalArgumentException(Advice.with(
                        "the cluster does not know the client key of node " + member.node()
                                + ", which must end with it; it may be one of " + possible,
                        "Give `member remove` or `member replace` the node's client.toml or public key with"
                                + " --client-key, or `--client-key none` if it has no valid one. In Java, call"
                                + " withClientKeysOfNodes."));
            }
        }
    }

    private boolean isUnknown(ClusterMember member, Configuration present, Roster founders) {
        return founders.member(member.node())
                        .filter(FounderKeys::mayHaveUnnamedKey)
                        .isPresent()
                && MemberKeys.of(present, member).isEmpty()
                && keyOf(member, present).isEmpty()
                && !candidates(present).isEmpty();
    }

    /** A founder with a name has a key of that name, and one without an address has no directory. */
    public static boolean mayHaveUnnamedKey(ClusterMember founder) {
        return founder.name().isEmpty() && !founder.host().isEmpty();
    }

    /** A given key that cannot be the member's is a mistake, and must not let the real one survive. */
    private Optional<Bytes> keyOf(ClusterMember member, Configuration in) {
        return first.stream()
                .filter(client -> Invitation.nodeOf(client) == member.node())
                .map(EnrolledClient::key)
                .findFirst()
                .or(() -> Optional.ofNullable(given.get(member.node()))
                        .filter(key -> key.isEmpty() || unclaimed(in).contains(key) || wasRevoked(key, in)));
    }

    private boolean wasRevoked(Bytes key, Configuration in) {
        return isOfFirstEpoch(key)
                && in.clients().stream().noneMatch(client -> client.key().equals(key));
    }

    private List<Bytes> candidates(Configuration in) {
        return unclaimed(in).stream().filter(key -> !given.containsValue(key)).toList();
    }

    /** An administrator may have given a name to a key of epoch 0. */
    private List<Bytes> unclaimed(Configuration in) {
        return in.clients().stream()
                .filter(client -> !client.admin() && !MemberKeys.isOfAMember(client, in))
                .filter(client ->
                        client.name().isEmpty() || first.contains(new EnrolledClient("", client.key(), false)))
                .map(EnrolledClient::key)
                .toList();
    }
}
