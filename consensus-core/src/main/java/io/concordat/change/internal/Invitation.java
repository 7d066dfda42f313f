package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The right of one client key to make one change for one learner: to give it its keys, or to make it a voter. The key
 * is no administrator's. The right is stored as the name of the enrolled key, and the change ends it.
 *
 * @param expires the second from which the node can no longer join; 0 for a node that has joined
 * @param promotes whether the learner may make itself a voter
 */
public record Invitation(int node, long expires, boolean promotes) {
    /** Part of the reason for a token that is too old. */
    public static final String EXPIRED = "has expired at ";

    /** Part of the reason for a change that is not the one which the member expects. */
    public static final String ONLY = "this key may only ";

    private static final Pattern TO_JOIN = Pattern.compile("join node-(\\d{1,9}) until ([1-9]\\d{0,11})( and vote)?");
    private static final Pattern TO_VOTE = Pattern.compile("promote node-(\\d{1,9})");
    private static final Pattern OF_NODE = Pattern.compile("joined node-(\\d{1,9})");

    public static Optional<Invitation> of(EnrolledClient client) {
        Matcher join = TO_JOIN.matcher(client.name());
        Matcher vote = TO_VOTE.matcher(client.name());
        if (join.matches()) {
            return Optional.of(new Invitation(
                    Integer.parseInt(join.group(1)), Long.parseLong(join.group(2)), join.group(3) != null));
        }
        return vote.matches()
                ? Optional.of(new Invitation(Integer.parseInt(vote.group(1)), 0, true))
                : Optional.empty();
    }

    /** The invitation of {@code key}, if it has one. */
    public static Optional<Invitation> of(Configuration configuration, Bytes key) {
        return configuration.clients().stream()
                .filter(client -> client.key().equals(key))
                .findFirst()
                .flatMap(Invitation::of);
    }

    /** Whether {@code node} is a learner whose token has not been used. */
    public static boolean isOpen(Configuration configuration, int node) {
        return configuration.clients().stream()
                .flatMap(client -> of(client).stream())
                .anyMatch(invitation -> invitation.node == node && !invitation.hasJoined());
    }

    public boolean hasJoined() {
        return expires == 0;
    }

    public EnrolledClient enrolled(Bytes key) {
        String name = hasJoined()
                ? "promote node-" + node
                : "join node-" + node + " until " + expires + (promotes ? " and vote" : "");
        return new EnrolledClient(name, key, false);
    }

    /** {@code next} with the two keys that the new machine has drawn, and without the key of the token. */
    public Configuration joined(Configuration next, Bytes nodeKey, Bytes clientKey) {
        return withClientKey(next.withMember(member(next).withKey(nodeKey)), ofJoined(node, clientKey, promotes));
    }

    /** Enrols the token or the client key of a learner. It replaces an open token, and inherits its restriction. */
    public static Configuration withClientKey(Configuration next, EnrolledClient key) {
        Bytes token = next.clients().stream()
                .filter(client -> of(client).isPresent() && nodeOf(client) == nodeOf(key))
                .map(EnrolledClient::key)
                .findFirst()
                .orElse(Bytes.EMPTY);
        return KeyInheritance.replaced(next, token, key);
    }

    /** The client key of a learner that has its own keys. */
    public static EnrolledClient ofJoined(int node, Bytes key, boolean promotes) {
        return promotes ? new Invitation(node, 0, true).enrolled(key) : ofNode(node, key);
    }

    /** The node whose number is in the name of {@code client}, or 0. */
    public static int nodeOf(EnrolledClient client) {
        Matcher name = OF_NODE.matcher(client.name());
        return name.matches()
                ? Integer.parseInt(name.group(1))
                : of(client).map(Invitation::node).orElse(0);
    }

    public Configuration promoted(Configuration next) {
        return tidied(Succession.promoted(next, member(next)));
    }

    private ClusterMember member(Configuration configuration) {
        return configuration
                .roster()
                .member(node)
                .orElseThrow(() -> new IllegalArgumentException("node " + node + " is no longer a member"));
    }

    /** The client key of {@code node}, under the name by which it is revoked when the node leaves. */
    public static EnrolledClient ofNode(int node, Bytes key) {
        return new EnrolledClient("joined node-" + node, key, false);
    }

    /**
     * Ends the rights for nodes that are no learners, and revokes the client keys of joined nodes that have left. The
     * remaining keys get the restrictions and the names that are due to them.
     */
    public static Configuration tidied(Configuration next) {
        List<EnrolledClient> clients = new ArrayList<>();
        for (EnrolledClient client : next.clients()) {
            Invitation invitation = of(client).orElse(null);
            if (invitation == null) {
                if (!isOfRemovedNode(client, next)) {
                    clients.add(client);
                }
            } else if (next.roster().member(invitation.node).isPresent()) {
                if (next.roster().voter(invitation.node).isEmpty()) {
                    clients.add(client);
                } else if (invitation.hasJoined()) {
                    clients.add(ofNode(invitation.node, client.key()));
                }
            }
        }
        return MemberKeys.named(Succession.restricted(next.withClients(clients)));
    }

    private static boolean isOfRemovedNode(EnrolledClient client, Configuration next) {
        Matcher name = OF_NODE.matcher(client.name());
        if (client.admin() || !name.matches()) {
            return false;
        }
        int node = Integer.parseInt(name.group(1));
        return node <= next.lastNode() && next.roster().member(node).isEmpty();
    }

    /** Why the holder may not ask for {@code next} at {@code second} of the wall clock; null if it may. */
    public @Nullable String violation(Configuration present, Configuration next, long second) {
        if (!hasJoined() && second >= expires) {
            return "the token for node " + node + " " + EXPIRED + Instant.ofEpochSecond(expires);
        }
        String other = ONLY + (hasJoined() ? "promote node " : "give keys to node ") + node;
        ClusterMember changed = next.roster().member(node).orElse(null);
        if (changed == null || present.roster().voter(node).isPresent()) {
            return other;
        }
        try {
            boolean allowed = hasJoined()
                    ? next.equals(KeyEndings.recorded(present, promoted(present.next())))
                    : next.clients().stream()
                            .filter(client -> !present.clients().contains(client))
                            .findFirst()
                            .map(added -> tidied(joined(present.next(), changed.key(), added.key())))
                            .map(expected -> KeyEndings.recorded(present, expected))
                            .equals(Optional.of(next));
            return allowed ? null : other;
        } catch (IllegalArgumentException e) {
            return other + ": " + e.getMessage();
        }
    }
}
