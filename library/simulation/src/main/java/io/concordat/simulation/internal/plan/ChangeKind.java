package io.concordat.simulation.internal.plan;

import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import java.util.Locale;
import java.util.Optional;

/** What an administrator changes in a running cluster. These are selected and counted like faults. */
public enum ChangeKind {
    CHANGE_SETTING,
    /** A client key is enrolled, or revoked while it is in use. */
    CHANGE_CLIENT,
    ADD_LEARNER,
    PROMOTE,
    REMOVE_MEMBER,
    /** One change promotes a learner and removes a voter. */
    REPLACE_MEMBER,
    ROTATE_KEY,
    SWITCH_PROTOCOL,
    NEW_VERSION,
    ADD_GROUP,
    /** Later groups get its name. */
    REMOVE_GROUP;

    private final String word = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Empty if only the epoch differs. */
    public static Optional<ChangeKind> between(Configuration present, Configuration next) {
        Roster before = present.roster();
        Roster after = next.roster();
        int members = after.members().size() - before.members().size();
        int voters = after.voters().size() - before.voters().size();
        ChangeKind kind = null;
        if (!before.protocol().equals(after.protocol())) {
            kind = SWITCH_PROTOCOL;
        } else if (members > 0) {
            kind = ADD_LEARNER;
        } else if (members < 0) {
            boolean promotes = after.voters().stream()
                    .anyMatch(voter -> before.voter(voter.node()).isEmpty());
            kind = promotes ? REPLACE_MEMBER : REMOVE_MEMBER;
        } else if (!before.equals(after)) {
            kind = voters > 0 ? PROMOTE : ROTATE_KEY;
        } else if (!present.groups().equals(next.groups())) {
            int groups = next.groups().size() - present.groups().size();
            kind = groups < 0 ? REMOVE_GROUP : next.lastGroup() > present.lastGroup() ? ADD_GROUP : NEW_VERSION;
        } else if (!present.clients().equals(next.clients())) {
            kind = CHANGE_CLIENT;
        } else if (!present.settings().equals(next.settings())) {
            kind = CHANGE_SETTING;
        }
        return Optional.ofNullable(kind);
    }

    public String word() {
        return word;
    }
}
