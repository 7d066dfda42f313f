package io.concordat.change.internal;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.config.Settings;
import io.concordat.error.internal.Advice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a configuration must satisfy so that no single key gets round its {@link Threshold}. */
public final class ApprovalRules {
    private ApprovalRules() {}

    /** Why no cluster may have {@code configuration}; null if one may. */
    public static @Nullable String violation(Configuration configuration) {
        Settings agreed = configuration.settings();
        if (agreed.values().containsKey(Threshold.KEY) && configuration.revision() < Revisions.APPROVALS) {
            return Advice.with(
                    Threshold.KEY + " needs engine revision " + Revisions.APPROVALS, "Run `concordat upgrade` first.");
        }
        if (!Threshold.isJoint(agreed)) {
            return null;
        }
        if (configuration.clients().stream().anyMatch(ApprovalRules::isBearerKey)) {
            return Advice.with(
                    "with " + Threshold.KEY + " above 1 there are no join tokens and no secret, because approvers"
                            + " cannot tell who holds them",
                    "Add the member by the public line that `concordat prepare` prints.");
        }
        return violation(agreed, administrators(configuration).size());
    }

    /** The part of the check that a new cluster needs before it has a configuration. */
    public static @Nullable String violation(Settings agreed, int administrators) {
        if (!Threshold.isJoint(agreed)) {
            return null;
        }
        if (!agreed.flag("tls", true) || !agreed.flag("signatures", true)) {
            return Threshold.KEY + " above 1 needs tls and signatures, because they prove who approves";
        }
        return Threshold.of(agreed) > administrators
                ? Advice.with(
                        Threshold.KEY + " would be " + Threshold.of(agreed)
                                + ", but the number of administrators would be " + administrators,
                        "Add another administrator first, or choose a lower value.")
                : null;
    }

    /** What is allowed with a threshold above 1, but may defeat its purpose. */
    public static List<String> weaknesses(Configuration configuration) {
        if (!Threshold.isJoint(configuration.settings())) {
            return List.of();
        }
        List<String> found = new ArrayList<>();
        List<EnrolledClient> all = administrators(configuration);
        if (Threshold.of(configuration.settings()) == all.size()) {
            found.add("every change needs all administrators, so one lost key stops all changes");
        }
        if (!configuration.roster().byzantine()) {
            found.add("raft trusts every member, so the operator of one member can get round the approvals");
        }
        if (all.stream().anyMatch(each -> configuration.rights(each.key()).isEmpty())) {
            found.add("an administrator may read and write all data until its rights are restricted");
        }
        return found;
    }

    public static List<EnrolledClient> administrators(Configuration configuration) {
        return configuration.clients().stream().filter(EnrolledClient::admin).toList();
    }

    /** Completes a change that raises the threshold above 1: the secret ends, and open tokens with their learners. */
    public static Configuration withoutBearerKeys(Configuration present, Configuration next) {
        if (Threshold.isJoint(present.settings()) || !Threshold.isJoint(next.settings())) {
            return next;
        }
        List<ClusterMember> staying = next.roster().members().stream()
                .filter(member -> member.voter() || !Invitation.isOpen(next, member.node()))
                .toList();
        return next.withRoster(new Roster(next.roster().protocol(), staying))
                .withClients(next.clients().stream()
                        .filter(client -> !isBearerKey(client))
                        .toList());
    }

    /** Whether the private key is meant to be passed on. */
    private static boolean isBearerKey(EnrolledClient client) {
        return client.isOfSecret()
                || Invitation.of(client)
                        .filter(invitation -> !invitation.hasJoined())
                        .isPresent();
    }
}
