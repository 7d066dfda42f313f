package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.order.intake.WaitingClients.Entry;
import io.concordat.engine.internal.order.intake.WaitingClients.Need;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entries of the {@link FairQueue} that other members have forwarded. Each member counts as one more client key,
 * with its own pending bytes and turns. A forward never counts for the key that has signed it, because any member has
 * the old bundles of all clients.
 *
 * <p>So a bundle may wait several times: for its client, and for each member. The first copy to have its turn is
 * proposed, and a faulty member's backlog holds up no other copy. Confined to the loop.
 */
final class Forwards {
    private final WaitingClients clients;
    /** The forwards that still need a slot, by the digest of their bundle. */
    private final Map<Hash, List<Entry>> copies = new LinkedHashMap<>();

    Forwards(WaitingClients clients) {
        this.clients = clients;
    }

    /** Returns the entry for the queue; null for a repeat, or if the member has no room. It then forwards again. */
    @Nullable
    Entry admit(int member, Bundle bundle, long now) {
        Bytes name = Bytes.utf8("node " + member);
        if (copies.getOrDefault(bundle.digest(), List.of()).stream()
                .anyMatch(copy -> copy.sender().equals(name))) {
            return null;
        }
        Backpressure.ClientShare share = clients.backpressure.enter(name);
        boolean room = share.pending.take(bundle.encoded().length());
        clients.backpressure.leave(share);
        if (!room) {
            return null;
        }
        Arrival arrival = new Arrival(new OwnConnection(name), bundle, share.pending, RequestDeadlines.NEVER, () -> {});
        Entry entry = new Entry(arrival, share.pending, now, true);
        copies.computeIfAbsent(bundle.digest(), digest -> new ArrayList<>(1)).add(entry);
        return entry;
    }

    /**
     * {@code entry} enters a batch, so its copies need no slot. The copies of a forward still use up their turns: a
     * client must gain nothing by sending a flood to all members.
     */
    void proposed(Entry entry) {
        settle(entry.bundle(), entry.forwarded ? Need.TURN : Need.NOTHING);
        Entry ofClient = entry.forwarded ? clients.find(entry.bundle()) : entry;
        if (ofClient != null) {
            ofClient.need = Need.TURN;
        }
    }

    /** The bundles may come from a batch of an earlier view, which has not passed this queue. */
    void decided(List<Bundle> bundles) {
        for (Bundle bundle : bundles) {
            settle(bundle, Need.NOTHING);
        }
    }

    private void settle(Bundle bundle, Need left) {
        List<Entry> same = copies.isEmpty() ? null : copies.remove(bundle.digest());
        if (same != null) {
            same.forEach(copy -> copy.need = left);
        }
    }

    /** No client waits here for a forward, so it ends when it leaves the queue. */
    void leftQueue(Entry entry) {
        if (entry.forwarded) {
            entry.giveBack();
            List<Entry> same = copies.get(entry.bundle().digest());
            if (same != null && same.remove(entry) && same.isEmpty()) {
                copies.remove(entry.bundle().digest());
            }
        }
    }
}
