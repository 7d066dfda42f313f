package io.concordat.engine.internal.execution;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Threshold;
import java.util.List;

/**
 * Whose sessions an administrator may end. That frees their locks, so where administrators decide jointly, one of them
 * ends only its own sessions, and those of keys that a change has shut out of the group.
 *
 * @param enrolled empty in epoch 0, where no change has revoked a key
 */
record EndableSessions(boolean joint, List<Bytes> enrolled) {
    static EndableSessions of(EpochStart epoch) {
        return new EndableSessions(Threshold.isJoint(epoch.settings()), epoch.onlyKeys());
    }

    boolean include(Session session, Bytes administrator) {
        Bytes owner = session.clientKey();
        return !joint || owner.equals(administrator) || (!enrolled.isEmpty() && !enrolled.contains(owner));
    }
}
