package io.concordat.engine.internal.replica;

import io.concordat.api.Condition;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that the states of the members differ. It needs no quorum and no new batch: each member sends its newest
 * {@link Fingerprint} to all others in every round.
 *
 * <p>Among trusted members, one that sees a difference stays ready only if a majority has its state. Among Byzantine
 * ones, f peers may claim anything, so it takes f+1 differences.
 */
final class DivergenceWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceWatch.class);
    private static final int KEPT_BATCHES = 2_048;
    private static final int KEPT_SAMPLES = 128;
    /** The peer that differs may be the first to report; the others get so many rounds to confirm the own state. */
    private static final int CONFIRMING_ROUNDS = 3;

    /** The size of the log stays bounded when a difference comes and goes. */
    private static final int QUIET_ROUNDS = 60;

    /** A sleeping group takes part in one of so many rounds. */
    private static final int ROUNDS_ASLEEP = 30;

    final StateComparison keyed;
    final StateComparison structure;
    private final String group;
    private final List<Integer> peers;
    private final boolean byzantine;
    private final Conditions conditions;
    private long round;
    private long newestAtRound;
    private long calmRounds;
    private long unconfirmedRounds;
    private long nextError;
    private long nextWarning;

    DivergenceWatch(String group, List<Integer> peers, boolean byzantine, Conditions conditions) {
        this.group = group;
        this.peers = peers;
        this.byzantine = byzantine;
        this.conditions = conditions;
        this.keyed = new StateComparison(Fingerprint.KEYED_STATE, KEPT_BATCHES, peers);
        this.structure = new StateComparison(Fingerprint.OWN_STRUCTURE, KEPT_SAMPLES, peers);
    }

    /** Any thread. */
    void received(int from, Fingerprint theirs) {
        (theirs.part() == Fingerprint.KEYED_STATE ? keyed : structure).received(from, theirs);
    }

    /** For a sleeping group: whether this round is needless, because earlier ones have sent the same fingerprints. */
    boolean skipsRound() {
        boolean skips = calmRounds > CONFIRMING_ROUNDS
                && (round + 1) % ROUNDS_ASLEEP != 0
                && newest() == newestAtRound
                && keyed.differing().isEmpty()
                && structure.differing().isEmpty();
        round += skips ? 1 : 0;
        return skips;
    }

    private long newest() {
        return keyed.newestIndex() + structure.newestIndex();
    }

    /** Once a second, on the replica's loop. */
    void round(BiConsumer<Integer, Fingerprint> send) {
        round++;
        long newest = newest();
        int majority = (peers.size() + 1) / 2 + 1;
        SortedMap<Integer, Long> differing = new TreeMap<>();
        boolean confirmed = true;
        for (StateComparison part : List.of(structure, keyed)) {
            peers.forEach(peer -> part.toSend(peer).forEach(own -> send.accept(peer, own)));
            SortedMap<Integer, Long> found = part.differing();
            differing.putAll(found);
            confirmed &= found.isEmpty() || 1 + part.agreeingFrom(Collections.max(found.values())) >= majority;
        }
        calmRounds = newest == newestAtRound && differing.isEmpty() ? calmRounds + 1 : 0;
        newestAtRound = newest;
        unconfirmedRounds = confirmed ? 0 : unconfirmedRounds + 1;
        boolean suspect = byzantine
                ? differing.size() > peers.size() / 3
                : peers.size() + 1 - differing.size() < majority || unconfirmedRounds > CONFIRMING_ROUNDS;
        if (suspect) {
            alarm(describe(differing));
            return;
        }
        conditions.clear(Condition.STATES_DIFFER);
        if (!differing.isEmpty() && round >= nextWarning) {
            nextWarning = round + QUIET_ROUNDS;
            LOG.warn(
                    "group {}: {}. Too few members differ to doubt the state here. Run `concordat health`.",
                    group,
                    describe(differing));
        }
    }

    private static String describe(SortedMap<Integer, Long> differing) {
        return "the state differs from that of "
                + (differing.size() == 1 ? "node " + differing.firstKey() : "nodes " + differing.keySet())
                + ", found at index " + Collections.min(differing.values());
    }

    private void alarm(String difference) {
        if (round >= nextError) {
            nextError = round + QUIET_ROUNDS;
            LOG.error(
                    "group {}: REPLICAS HAVE DIVERGED: {}. Clients may get different answers, and this member is not"
                            + " ready. The state machine is not deterministic (wall clock, random numbers, hash order,"
                            + " locale), or members run different code. Correct that, then see \"Differing states\" in"
                            + " docs/use/embed.md.",
                    group,
                    difference);
        }
        conditions.raise(Condition.STATES_DIFFER, difference);
    }
}
