package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.engine.internal.order.peers.PeerOutput;
import io.concordat.engine.internal.snapshot.Fingerprint;
import org.jspecify.annotations.Nullable;

/** Lets the listeners of this member continue once a quorum has confirmed a batch in which a call has failed. */
public final class ListenerConfirmation {
    private static final long ASK_NANOS = 20_000_000;

    private final @Nullable ChangeFeed feed;
    private final GroupLoops loops;
    private final PeerOutput peers;
    private final DivergenceWatch divergence;
    private long nextAskNanos;

    ListenerConfirmation(@Nullable ChangeFeed feed, GroupLoops loops, PeerOutput peers, DivergenceWatch divergence) {
        this.feed = feed;
        this.loops = loops;
        this.peers = peers;
        this.divergence = divergence;
    }

    /** On the applying loop, while it executes the batch {@code index}. */
    void callFailed(long index) {
        if (feed != null) {
            feed.callFailed(index);
        }
    }

    /** On the applying loop. It asks the voters, because the next round of fingerprints may be a second away. */
    void executed(long index, long clusterNanos) {
        if (feed == null) {
            return;
        }
        if (divergence.voters().isEmpty()) {
            feed.confirmed(index);
        } else if (clusterNanos >= nextAskNanos && feed.awaitsQuorum()) {
            nextAskNanos = clusterNanos + ASK_NANOS;
            Fingerprint wanted = new Fingerprint(Fingerprint.KEYED_WANTED, index, 0);
            loops.protocol.execute(() -> divergence.voters().forEach(voter -> peers.send(voter, wanted)));
        }
    }

    /** On the replica's loop, after fingerprints were compared. */
    public void compared() {
        if (feed != null) {
            feed.confirmed(divergence.keyedConfirmedIndex());
        }
    }
}
