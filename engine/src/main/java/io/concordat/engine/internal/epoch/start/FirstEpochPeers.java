package io.concordat.engine.internal.epoch.start;

import io.concordat.bytes.Hash;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.handover.EpochLinks;
import io.concordat.engine.internal.log.ExecutionRules;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.engine.internal.snapshot.Fingerprint;
import io.concordat.text.internal.Logs;
import io.concordat.transport.Transport;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The peers that are known to execute epoch 0 under the rules of this node. Those rules come from files and from the
 * installed code, so a node that has missed an edit has other ones. It must get no entry from its peers, and takes the
 * base of epoch 1 instead.
 *
 * <p>Until the first change the handshake compares the rules. After it the handshake admits every member, so replicas
 * that have run in epoch 0 send each other a {@link Fingerprint} of their rules. Thread-safe.
 */
public final class FirstEpochPeers {
    private static final Logger LOG = Logs.of(FirstEpochPeers.class);

    private final Transport transport;
    private final PeerIncarnations incarnations;
    private final String group;
    private final @Nullable Fingerprint own;

    /** By node: its latest incarnation with equal rules. The rules of a process never change. */
    private final ConcurrentMap<Integer, Long> equal = new ConcurrentHashMap<>();

    private final Set<Integer> reported = ConcurrentHashMap.newKeySet();

    /** {@code rules} is null if the group does not run in epoch 0 here. */
    public FirstEpochPeers(
            Transport transport, PeerIncarnations incarnations, String group, @Nullable ExecutionRules rules) {
        this.transport = transport;
        this.incarnations = incarnations;
        this.group = group;
        this.own = rules == null
                ? null
                : new Fingerprint(
                        Fingerprint.FIRST_RULES,
                        1,
                        Hash.of(rules.encode()).bytes().u64(0));
    }

    /** Before any frame of that connection. */
    public void connected(int peer, long incarnation) {
        if (transport.comparedSettings(peer)) {
            equal.put(peer, incarnation);
        }
    }

    /** Sends the rules of this node to all connected peers. */
    public void announce(EpochLinks links) {
        links.connected().forEach(peer -> announceTo(peer, links));
    }

    public void announceTo(int peer, EpochLinks links) {
        if (own != null) {
            links.send(peer, own);
        }
    }

    public void received(int peer, Fingerprint theirs) {
        if (theirs.equals(own)) {
            equal.put(peer, incarnations.incarnationOf(peer));
        } else if (own != null && reported.add(peer)) {
            LOG.warn(
                    "group {}: node {} has other limits, services or versions for epoch 0 than this node,"
                            + " so the two nodes exchange no entries of that epoch. The node that has missed an edit"
                            + " gets the state of epoch 1 from the others. If the group stays in epoch 0, give both"
                            + " nodes the same cluster.toml and the same code",
                    group,
                    peer);
        }
    }

    /** Whether the running incarnation of {@code peer} has the rules of this node. */
    public boolean sharesRules(int peer) {
        return sharesRules(peer, incarnations.incarnationOf(peer));
    }

    private boolean sharesRules(int peer, long incarnation) {
        Long known = equal.get(peer);
        return known != null && known == incarnation;
    }

    /**
     * Whether epoch 0 has ended under the rules of this node. The voters that signed READY had the rules in force, so a
     * correct one of them must have had the same rules as this node.
     */
    public boolean endedUnderOwnRules(EpochHistory history) {
        Roster first = history.roster(0);
        long witnesses = history.into(1).handover().ready().entrySet().stream()
                .filter(ready -> first.voter(ready.getKey()).isPresent())
                .filter(ready -> sharesRules(ready.getKey(), ready.getValue()))
                .count();
        return witnesses >= first.oneCorrect();
    }
}
