package io.concordat.engine.internal.order.peers;

import io.concordat.batch.Bundle;
import io.concordat.batch.internal.RunNotice;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.Invitation;
import io.concordat.config.Membership;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Whose signatures are accepted in one epoch. Thread-safe. */
public final class EnrolledKeys {
    private final Map<Integer, Bytes> members = new TreeMap<>();
    private final Map<Bytes, Invitation> invited = new TreeMap<>();
    private final Set<Bytes> clients;
    private final Set<Bytes> admins;

    /** {@code configuration} is null in epoch 0. */
    public EnrolledKeys(Membership membership, @Nullable Configuration configuration) {
        this.clients = new TreeSet<>(membership.clientKeys());
        this.admins = new TreeSet<>(membership.adminKeys());
        membership.members().forEach(member -> members.put(member.node(), member.publicKey()));
        if (configuration != null) {
            configuration.clients().forEach(client -> Invitation.of(client)
                    .ifPresent(invitation -> invited.put(client.key(), invitation)));
        }
    }

    /** Null unless {@code node} is a voter. */
    public @Nullable Bytes memberKey(int node) {
        return members.get(node);
    }

    /** A change is valid only with the statements of the members, which check the {@link Invitation}. */
    public boolean isInvitedTo(Bundle bundle) {
        return invited.containsKey(bundle.clientKey())
                && bundle.kind() == Bundle.Kind.END
                && (bundle.isChange() || bundle.endsNothing());
    }

    public boolean isClient(Bytes key) {
        return clients.contains(key) || admins.contains(key);
    }

    /** The key of a join token neither reads nor writes. */
    public boolean isToken(Bytes key) {
        Invitation invitation = invited.get(key);
        return invitation != null && !invitation.hasJoined();
    }

    /** Whether the key of {@code bundle} may send such a bundle. Voters carry a change from group 0 to the others. */
    public boolean maySend(Bundle bundle) {
        if (isInvitedTo(bundle) || isToken(bundle.clientKey())) {
            return isInvitedTo(bundle);
        }
        return (bundle.kind() == Bundle.Kind.END ? admins : clients).contains(bundle.clientKey())
                || (isMembersOwn(bundle) && members.containsValue(bundle.clientKey()));
    }

    private static boolean isMembersOwn(Bundle bundle) {
        return (bundle.isChange() && bundle.group() != 0) || RunNotice.is(bundle);
    }
}
