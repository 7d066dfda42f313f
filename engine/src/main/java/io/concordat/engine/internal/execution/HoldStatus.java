package io.concordat.engine.internal.execution;

import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.upgrade.Hold;
import io.concordat.change.internal.upgrade.HoldEntry;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a group's state says of a {@link Hold}.
 *
 * @param certificate the certificate of the newest hold of this epoch; null if there was none
 * @param number as in {@link HoldEntry.Vote}. In group 0 it is that of the newest hold, also when that has ended
 * @param untilNanos in group 0, the last cluster time of that hold; otherwise 0
 * @param votes in the other groups, the highest number of each voter
 * @param stoppedNanos the cluster time of the last batch that has run the timers, while later ones have not; or else 0
 */
public record HoldStatus(
        Hold.@Nullable Certificate certificate,
        long number,
        long untilNanos,
        SortedMap<Integer, Long> votes,
        long stoppedNanos) {
    static final HoldStatus NONE = new HoldStatus(null, 0, 0, Collections.emptySortedMap(), 0);

    private static final Bytes KEY = Bytes.wrap(new byte[] {0, 'p'});

    /** In group 0: whether the hold lasts at this cluster time. */
    public boolean lastsAt(long clusterNanos) {
        return untilNanos > 0 && clusterNanos <= untilNanos;
    }

    /** Whether the group executes no commands or timers at this cluster time. */
    public boolean holdsAt(long clusterNanos) {
        return untilNanos == 0
                ? HoldEntry.Vote.holds(number)
                : lastsAt(clusterNanos)
                        && certificate != null
                        && certificate.hold().includesFirstGroup();
    }

    HoldStatus stoppedAt(long clusterNanos) {
        return new HoldStatus(certificate, number, untilNanos, votes, clusterNanos);
    }

    void write(KeyedState state) {
        if (certificate == null && stoppedNanos == 0) {
            state.remove(KEY);
        } else if (certificate == null) {
            // The epoch of the hold has ended, and no batch has run the timers yet.
            state.put(KEY, new ByteWriter(Long.BYTES).u64(stoppedNanos).toBytes());
        } else {
            ByteWriter out = certificate
                    .encode(new ByteWriter(512))
                    .u64(number)
                    .u64(untilNanos)
                    .u64(stoppedNanos);
            out.list(votes.entrySet(), (vote, to) -> to.u32(vote.getKey()).u64(vote.getValue()));
            state.put(KEY, out.toBytes());
        }
    }

    static HoldStatus read(View state) throws MalformedException {
        Bytes stored = state.get(KEY);
        if (stored == null) {
            return NONE;
        } else if (stored.length() == Long.BYTES) {
            return NONE.stoppedAt(stored.u64(0));
        }
        ByteReader in = new ByteReader(stored);
        Hold.Certificate certificate = Hold.Certificate.decode(in);
        long number = in.u64();
        long until = in.u64();
        HoldStatus status = new HoldStatus(certificate, number, until, new TreeMap<>(), in.u64());
        for (int left = in.count(12); left > 0; left--) {
            status.votes.put(in.u32(), in.u64());
        }
        in.end();
        return status;
    }
}
