package io.concordat.node.internal.member;

import io.concordat.change.Configuration;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.error.internal.Advice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a program has declared about a leader's task, and whether that suffices for a configuration.
 *
 * @param type the type of the groups, or null for the task of a single group
 */
record TaskTerms(@Nullable String type, boolean canResume) {
    /**
     * Why the task cannot run in {@code groups}, which are all that it has in {@code configuration}; null if it can.
     */
    @Nullable
    String violation(Configuration configuration, List<String> groups) {
        if (type == null && groups.isEmpty()) {
            return null;
        }
        String subject = type == null ? "the group '" + groups.get(0) + "'" : "the type '" + type + "'";
        if (canResume) {
            return null;
        }
        // The first group of a type can have any name, so only a cluster without exemptions is sure to rotate it.
        boolean rotates = groups.isEmpty()
                ? Rotation.rotatesAll(configuration.roster(), configuration.settings())
                : groups.stream()
                        .anyMatch(group -> Rotation.rotates(configuration.roster(), configuration.settings(), group));
        if (!rotates) {
            return null;
        }
        return Advice.with(
                "the leader's task of " + subject + " might never finish, because PBFT primaries take turns, and each"
                        + " turn ends with an interrupt",
                "If the task can continue the work of an interrupted run, declare that with "
                        + (type == null ? "LeaderTask.resumable" : "whileLeadingEachResumable") + ". Otherwise list "
                        + (type == null ? "the group" : "all groups of the type") + " in " + Rotation.EXEMPT
                        + ": see docs/use/leaders.md.");
    }
}
