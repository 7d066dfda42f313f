package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The client key in the directory of a member ends with that member. The name of the key tells whose it is: it holds
 * the name of a member that has come from a list of peers, or else the number of the node ({@link Invitation#ofNode}).
 */
public final class MemberKeys {
    private MemberKeys() {}

    /** The name under which the client key of the member called {@code member} is enrolled. */
    public static String nameFor(String member) {
        return "member-" + member;
    }

    /** Whether {@code client} is the key of {@code member}. */
    public static boolean isOf(ClusterMember member, EnrolledClient client) {
        return !member.name().isEmpty() && !client.admin() && client.name().equals(nameFor(member.name()));
    }

    /** Makes the enrolled {@code key} that of {@code member}, if it has a name. Its earlier key stays, unnamed. */
    public static Configuration assigned(Configuration next, ClusterMember member, Bytes key) {
        String name = nameFor(member.name());
        if (member.name().isEmpty()
                || next.clients().stream()
                        .anyMatch(client -> client.admin() && client.name().equals(name))) {
            return next;
        }
        return next.withClients(next.clients().stream()
                .map(client -> client.key().equals(key)
                        ? new EnrolledClient(name, key, false)
                        : isOf(member, client) ? new EnrolledClient("", client.key(), false) : client)
                .toList());
    }

    /** {@code next} without the key of {@code member}. */
    static Configuration revoked(Configuration next, ClusterMember member) {
        return next.withClients(
                next.clients().stream().filter(client -> !isOf(member, client)).toList());
    }

    /** Names those of the unnamed {@code keys} whose nodes leave in {@code next}, or get a successor. */
    public static Configuration attributed(Configuration present, Configuration next, Map<Integer, Bytes> keys) {
        List<EnrolledClient> clients = new ArrayList<>(next.clients());
        for (ClusterMember member : present.roster().members()) {
            Bytes key = keys.get(member.node());
            boolean leaves = next.roster()
                    .member(member.node())
                    .map(Succession::awaitsSuccessor)
                    .orElse(true);
            if (key != null && leaves && clients.remove(new EnrolledClient("", key, false))) {
                clients.add(Invitation.ofNode(member.node(), key));
            }
        }
        return next.withClients(clients);
    }

    /** {@code next} without the keys of the members that it removes. A new key under such a name stays. */
    public static Configuration withoutThoseOfRemoved(Configuration present, Configuration next) {
        return next.withClients(next.clients().stream()
                .filter(client -> !present.clients().contains(client)
                        || present.roster().members().stream()
                                .noneMatch(member -> isOf(member, client)
                                        && next.roster().member(member.node()).isEmpty()))
                .toList());
    }
}
