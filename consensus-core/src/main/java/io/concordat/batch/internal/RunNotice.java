package io.concordat.batch.internal;

import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;

/**
 * The bundle with which a member begins to lead a group with outboxes, once in each run of its process. The group then
 * numbers its messages under a new history.
 *
 * <p>If a quorum goes back to older disks, the log forks, and both branches hand out the same numbers. Often nothing on
 * those disks shows that, as after the snapshot of a block device. But the members must have been started for it, so a
 * new history for each run separates the branches without detecting anything. A needless one costs a receiver one row.
 * That is also all that a Byzantine primary can achieve with it.
 *
 * <p>It is a KEEP_ALIVE of the session zero, which no client can open, signed with the member's own key.
 */
public final class RunNotice {
    private static final Bytes NO_SESSION = Bytes.wrap(new byte[16]);

    private RunNotice() {}

    /** {@code incarnation} is random for each run, and {@code attempt} makes each notice of a run another bundle. */
    public static Bundle of(GroupContext group, Signer member, long incarnation, long attempt) {
        Bundle.Identity from = new Bundle.Identity(group.cluster(), group.group(), NO_SESSION, member.publicKey());
        return Bundle.keepAlive(from, attempt, incarnation, group.epoch(), member::sign);
    }

    public static boolean is(Bundle bundle) {
        return bundle.kind() == Bundle.Kind.KEEP_ALIVE && bundle.session().equals(NO_SESSION);
    }
}
