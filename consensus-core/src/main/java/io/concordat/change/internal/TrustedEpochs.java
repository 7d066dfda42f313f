package io.concordat.change.internal;

import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import org.jspecify.annotations.Nullable;

/**
 * The epochs that an auditor has, against which directories, backups and receipts are checked. Valid signatures do not
 * suffice: retired keys, or a copy of the whole cluster, can sign another continuation of an epoch that has ended.
 *
 * @param history the history of group 0. It shows which epochs of other groups have ended, but not at which index
 */
public record TrustedEpochs(EpochHistory history) {
    /** Why the epochs of a group cannot be those of this cluster; null if they agree as far as both reach. */
    public @Nullable String contradiction(EpochHistory found) {
        if (!found.cluster().equals(history.cluster())) {
            return "it belongs to cluster " + found.cluster().toHex() + ", and the keys to "
                    + history.cluster().toHex();
        }
        if (!sameVoters(found.roster(0), history.roster(0))) {
            return "its first members or their protocol are not those in the file of keys";
        }
        for (long epoch : found.epochsAfter(0).toArray()) {
            if (!agrees(found.into(epoch).handover())) {
                return "its epoch " + epoch + " is not the one in the file epochs";
            }
        }
        return null;
    }

    private boolean agrees(Handover found) {
        long ended = found.ended().epoch();
        long next = found.nextEpoch();
        if (ended >= history.epoch()) {
            return true;
        }
        if (found.ended().group() == 0) {
            return found.equals(history.into(next).handover());
        }
        // No group skips a change of voters. Otherwise retired ones could hand any log over to the present ones.
        if (!sameVoters(history.roster(ended), history.roster(Math.min(next - 1, history.epoch())))) {
            return false;
        }
        return next > history.epoch()
                || (sameVoters(found.next(), history.roster(next))
                        && found.configuration()
                                .equals(history.into(next).handover().configuration()));
    }

    /** Addresses may differ between honest copies of epoch 0. */
    private static boolean sameVoters(Roster one, Roster other) {
        return one.protocol().equals(other.protocol()) && one.membership(0).equals(other.membership(0));
    }

    /** These epochs, or {@code more} if that reaches further. It must not contradict them. */
    public TrustedEpochs extendedBy(EpochHistory more) {
        return more.epoch() > history.epoch() ? new TrustedEpochs(more) : this;
    }

    public boolean hasEnded(int group, long epoch) {
        Configuration newest = history.configuration();
        return epoch < (newest == null ? history.epoch() : newest.epochOf(group));
    }

    /** Null unless the index at which the epoch has ended is known. */
    public @Nullable Handover endOf(int group, long epoch) {
        return group == 0 && epoch >= 0 && epoch < history.epoch()
                ? history.into(epoch + 1).handover()
                : null;
    }

    /** Why the entry {@code index} cannot have been executed in {@code epoch}; null if it can. */
    public @Nullable String outOfBounds(int group, long epoch, long index) {
        Handover before = endOf(group, Math.min(epoch, history.epoch()) - 1);
        if (before != null && index <= before.index()) {
            return "index " + index + " lies before epoch " + epoch + ", which began after index " + before.index();
        }
        Handover end = endOf(group, epoch);
        return end != null && index > end.index()
                ? "index " + index + " lies beyond epoch " + epoch + ", which ended at index " + end.index()
                : null;
    }
}
