package io.concordat.engine.internal.replica;

import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.health.ConfirmedStates;
import io.concordat.engine.internal.health.Outvoted;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.engine.internal.order.peers.PeerOutput;
import io.concordat.engine.internal.snapshot.Fingerprint;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members that can repair a replica whose replay differs. That a member runs is not enough: it may have been
 * away, and have executed the same entries with the changed code for the first time. So the replica sends the confirmed
 * fingerprints in place of its own, and asks who continues them. Confined to the loop.
 */
final class ConfirmedSources {
    private final ReplicaEpoch epoch;
    private final ReplicaHealth health;
    private final PeerOutput peers;
    private final Applier applier;
    private final ConfirmedStates confirmed;
    private final SortedSet<Integer> sources = new TreeSet<>();

    ConfirmedSources(ReplicaEpoch epoch, ReplicaHealth health, PeerOutput peers, Applier applier) {
        this.epoch = epoch;
        this.health = health;
        this.peers = peers;
        this.applier = applier;
        this.confirmed = health.confirmed;
    }

    /** Once a second. It begins during the replay, because the peers keep only their recent fingerprints. */
    void ask() {
        long index = confirmed.indexOf(epoch.groupId());
        if (index > 0 && !health.standing.allows(Use.SIGN)) {
            for (int voter : applier.divergence.voters()) {
                confirmed.of(epoch.groupId()).forEach(each -> peers.send(voter, each));
                peers.send(voter, new Fingerprint(Fingerprint.SOURCE_WANTED, index, 0));
            }
        }
    }

    void received(int from, Fingerprint message) {
        if (message.part() == Fingerprint.SOURCE_WANTED && continues(from, message.index())) {
            peers.send(from, new Fingerprint(Fingerprint.SOURCE, message.index(), 0));
        } else if (message.part() == Fingerprint.SOURCE
                && message.index() == confirmed.indexOf(epoch.groupId())
                && applier.divergence.voters().contains(from)) {
            sources.add(from);
        }
    }

    private boolean continues(int asker, long index) {
        return applier.replay.trustsState()
                && (applier.replay.upholds(index) || applier.divergence.agreesWith(asker, index));
    }

    /** Null unless at least one of the sources is correct. */
    @Nullable
    Outvoted found() {
        return sources.size() < epoch.history().roster().oneCorrect()
                ? null
                : new Outvoted(List.copyOf(sources), health.standing.differsAt());
    }
}
