package io.concordat.change.internal;

import io.concordat.api.Expiry;
import io.concordat.bytes.Bytes;
import io.concordat.change.Roster;

/** What a command knows of the members of its epoch. It is equal at all replicas, so it may decide a result. */
public interface EpochMembers {
    EpochMembers NONE = key -> false;

    /** Whether a voter or a learner has this public key. */
    boolean isMemberKey(Bytes key);

    static EpochMembers of(Roster roster) {
        return key -> roster.members().stream().anyMatch(member -> member.key().equals(key));
    }

    /** A command that does not come from the engine knows no members. */
    static EpochMembers of(Expiry command) {
        return command instanceof EpochMembers members ? members : NONE;
    }
}
