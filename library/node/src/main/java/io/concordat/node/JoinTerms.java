package io.concordat.node;

import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.MemberKeys;
import io.concordat.change.internal.Succession;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a new member may do: whether it will vote, and which rights the client key in its directory has. Unless rights
 * are named, that key has none, or those of the member that it replaces. Immutable.
 */
public final class JoinTerms {
    final boolean promotes;
    private final @Nullable List<Right> rights;

    private JoinTerms(boolean promotes, @Nullable List<Right> rights) {
        this.promotes = promotes;
        this.rights = rights;
    }

    /** The node promotes itself when it has caught up. That needs no further approval. */
    public static JoinTerms voter() {
        return new JoinTerms(true, List.of());
    }

    /** The node stays a learner until administrators promote it. */
    public static JoinTerms learner() {
        return new JoinTerms(false, List.of());
    }

    /** The node's program and its etcd port get {@code only} these rights. */
    public JoinTerms restrictedTo(List<Right> only) {
        return new JoinTerms(promotes, List.copyOf(only));
    }

    /** The node's program and its etcd port may read and write everything. */
    public JoinTerms unrestricted() {
        return new JoinTerms(promotes, null);
    }

    Configuration enrol(Configuration next, EnrolledClient client) {
        Configuration enrolled = Invitation.withClientKey(next, client);
        if (rights != null) {
            return enrolled.withRights(client.key(), rights);
        }
        // An unrestricted successor would get the restriction of its predecessor.
        boolean outranks = Succession.predecessor(next.roster(), Invitation.nodeOf(client))
                .flatMap(lost -> MemberKeys.of(next, lost))
                .flatMap(next::rights)
                .isPresent();
        return outranks
                ? enrolled.withRights(client.key(), List.of(Right.write(Right.EVERY_GROUP, "")))
                : enrolled.withoutRestriction(client.key());
    }
}
