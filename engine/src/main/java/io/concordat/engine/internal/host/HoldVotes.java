package io.concordat.engine.internal.host;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.internal.upgrade.Hold;
import io.concordat.change.internal.upgrade.HoldEntry;
import io.concordat.crypto.Signer;
import io.concordat.engine.internal.apply.MachineGauges;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.execution.HoldStatus;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Carries a {@link Hold} from group 0 to the other groups of an upgrade, and ends it there when group 0 has passed its
 * time without the change. The end needs only the replicated states, so it also comes after a restart, and without the
 * administrator. Thread-safe.
 */
final class HoldVotes {
    private static final long AGAIN_NANOS = 100_000_000;

    private final Map<Integer, GroupHost> groups;
    private final Loop loop;
    private final AtomicBoolean reviewing = new AtomicBoolean();
    /** By group. A bundle is sent again as it is, so that it is not ordered twice. Confined to the loop. */
    private final Map<Integer, Cast> cast = new TreeMap<>();

    private volatile @Nullable Wanted wanted;

    private record Wanted(Hash next, Set<Integer> groups) {}

    private record Cast(long number, Bundle bundle) {}

    HoldVotes(Map<Integer, GroupHost> groups, Loop loop) {
        this.groups = groups;
        this.loop = loop;
    }

    /** A hold for the configuration {@code next} concerns these groups. */
    void want(Hash next, Set<Integer> held) {
        wanted = new Wanted(next, held);
    }

    void reviewSoon() {
        if (!reviewing.getAndSet(true)) {
            loop.execute(this::review);
        }
    }

    private void review() {
        reviewing.set(false);
        GroupHost deciding = groups.get(0);
        Replica first = deciding == null ? null : deciding.current.get();
        MachineGauges.Held decided = first == null ? null : first.applier.gauges.held();
        boolean pending = false;
        for (GroupHost group : groups.values()) {
            Replica replica = group.current.get();
            if (group.id != 0 && replica != null && !replica.stopped && replica.epoch.votes()) {
                MachineGauges.Held own = replica.applier.gauges.held();
                HoldEntry.Vote vote = first == null || decided == null ? null : voteIn(replica, own, first, decided);
                if (vote != null && vote.number() > own.status().number()) {
                    submit(replica, own.status(), vote);
                    pending = true;
                }
                pending |= own.holds();
            }
        }
        if (!pending) {
            cast.clear();
        } else if (!reviewing.getAndSet(true)) {
            loop.schedule(AGAIN_NANOS, this::review);
        }
    }

    private HoldEntry.@Nullable Vote voteIn(
            Replica replica, MachineGauges.Held own, Replica first, MachineGauges.Held decided) {
        int group = replica.epoch.groupId();
        Configuration inForce = first.epoch.history().configuration();
        boolean hasFollowed = replica.epoch.history().epoch() == (inForce == null ? 0 : inForce.epochOf(group));
        Wanted held = wanted;
        return vote(own, hasFollowed, decided, held != null && held.groups.contains(group) ? held.next : null);
    }

    /**
     * What a voter has to say in a group with the state {@code own}, when group 0 has the state {@code decided}.
     *
     * @param hasFollowed whether the group is in the epoch that the present epoch of group 0 lists for it
     * @param prepared the digest of the change for which this member has prepared the group; null for none
     */
    static HoldEntry.@Nullable Vote vote(
            MachineGauges.Held own, boolean hasFollowed, MachineGauges.Held decided, @Nullable Hash prepared) {
        if (decided.ended() || own.ended() || !hasFollowed) {
            // A change may be decided that this group has yet to adopt.
            return null;
        }
        Hold.Certificate certificate = decided.status().certificate();
        if (!decided.lasts() || certificate == null) {
            return own.holds() ? new HoldEntry.Vote(HoldEntry.Vote.ending(decided.index()), null) : null;
        } else if (certificate.hold().next().equals(prepared)) {
            return new HoldEntry.Vote(decided.status().number(), certificate);
        }
        // Only the holds before the present one are over.
        return own.holds() ? new HoldEntry.Vote(decided.status().number() - 1, null) : null;
    }

    private void submit(Replica replica, HoldStatus own, HoldEntry.Vote vote) {
        ReplicaEpoch epoch = replica.epoch;
        Cast last = cast.get(epoch.groupId());
        boolean suffices = last != null
                && last.number > own.number()
                && (last.number == vote.number() || (vote.certificate() == null && !HoldEntry.Vote.holds(last.number)));
        if (last == null || !suffices) {
            Signer signer = epoch.setup().signer();
            Bytes payload = vote.encode();
            Bytes session = Hash.of(signer.publicKey(), payload).bytes().slice(0, 16);
            Bundle.Identity from =
                    new Bundle.Identity(epoch.history().cluster(), epoch.groupId(), session, signer.publicKey());
            last = new Cast(
                    vote.number(),
                    Bundle.change(from, payload, epoch.setup().signing() ? signer::sign : header -> Bytes.EMPTY));
            cast.put(epoch.groupId(), last);
        }
        if (own.votes().getOrDefault(epoch.self(), 0L) < last.number) {
            replica.submit(last.bundle);
        }
    }
}
