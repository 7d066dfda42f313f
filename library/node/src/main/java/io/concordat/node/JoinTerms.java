package io.concordat.node;

import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import io.concordat.change.internal.Invitation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a new member may do: whether it will vote, and which rights the client key in its directory has. Immutable. */
public final class JoinTerms {
    final boolean promotes;
    private final @Nullable List<Right> rights;

    private JoinTerms(boolean promotes, @Nullable List<Right> rights) {
        this.promotes = promotes;
        this.rights = rights;
    }

    /** The node promotes itself when it has caught up. That needs no further approval. */
    public static JoinTerms voter() {
        return new JoinTerms(true, null);
    }

    /** The node stays a learner until administrators promote it. */
    public static JoinTerms learner() {
        return new JoinTerms(false, null);
    }

    /** Without this call, a successor has the rights of its predecessor, and any other member is not restricted. */
    public JoinTerms restrictedTo(List<Right> only) {
        return new JoinTerms(promotes, List.copyOf(only));
    }

    Configuration enrol(Configuration next, EnrolledClient client) {
        Configuration enrolled = Invitation.withClientKey(next, client);
        return rights == null ? enrolled : enrolled.withRights(client.key(), rights);
    }
}
