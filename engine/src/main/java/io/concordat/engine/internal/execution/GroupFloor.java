package io.concordat.engine.internal.execution;

import io.concordat.runtime.internal.Invariant;

/**
 * The number above which a group continues its fencing tokens and other counters. It has three sources, each of which
 * is 0 where it does not apply.
 *
 * @param ofRestore the floor that a restore has given the cluster
 * @param ofName the floor that the group has because a removed group had its name
 * @param ofCopy the floor that the group has got in a copied directory
 */
public record GroupFloor(long ofRestore, long ofName, CopyFloor ofCopy) {
    public static GroupFloor afterRestore(long floor) {
        return new GroupFloor(floor, 0, CopyFloor.NONE);
    }

    public long value() {
        return Math.max(Math.max(ofRestore, ofName), ofCopy.floor());
    }

    GroupFloor withName(long floor) {
        return new GroupFloor(ofRestore, Math.max(ofName, floor), ofCopy);
    }

    GroupFloor withCopy(CopyFloor copy) {
        Invariant.check(
                copy.floor() >= ofCopy.floor(), "a copy lowers the floor %d to %d", ofCopy.floor(), copy.floor());
        return new GroupFloor(ofRestore, ofName, copy);
    }

    /** The value that a proposed group would begin with. The floor of a reused name replaces the others there. */
    long ofNewGroup(long name) {
        return name > 0 ? name : value();
    }

    /** The fencing token that belongs to a log index. The log of a reused name begins above its floor anyway. */
    public long fenceAt(long entry) {
        if (ofCopy.floor() > ofRestore) {
            // The log of a copy repeats the indexes of its original.
            return ofCopy.floor() + entry - ofCopy.index();
        }
        // The log of a group that was added after a restore begins at 1, and the lost cluster may have had it too.
        return entry < ofRestore ? ofRestore + entry : entry;
    }
}
