package io.concordat.engine.internal.handover;

import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.pacing.internal.LargeStates;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The snapshots that other nodes offer, and which of them a correct one vouches for. */
public final class SnapshotOffers {
    private final EpochHistory history;
    private final TreeMap<Integer, List<SnapshotId>> offers = new TreeMap<>();

    /** A snapshot, and the nodes that have it. */
    public record Choice(SnapshotId id, List<Integer> sources) {
        /** The transfer of a large state takes long, so nodes whose offers come later must keep it too. */
        public List<Integer> sourcesAmong(Collection<Integer> others) {
            return !LargeStates.takesLongToFetch(id.bytes(), id.leastStoreBytes())
                    ? sources
                    : Stream.concat(sources.stream(), others.stream())
                            .distinct()
                            .toList();
        }
    }

    public SnapshotOffers(EpochHistory history) {
        this.history = history;
    }

    public void put(int node, List<SnapshotId> snapshots) {
        offers.put(node, snapshots);
    }

    public void clear() {
        offers.clear();
    }

    /** The newest of those {@code wanted} that enough voters offer; null if there is none. */
    public @Nullable Choice best(Predicate<SnapshotId> wanted) {
        return offers.values().stream()
                .flatMap(List::stream)
                .filter(wanted)
                .map(id -> new Choice(
                        id,
                        offers.keySet().stream()
                                .filter(node ->
                                        offers.getOrDefault(node, List.of()).contains(id))
                                .toList()))
                .filter(this::vouched)
                .max(Comparator.comparingLong((Choice choice) -> choice.id().index())
                        .thenComparingInt(choice -> choice.sources().size()))
                .orElse(null);
    }

    /**
     * Right after a handover, the base may exist only at the voters of the epoch before. The newest epoch sets the
     * trust, so one of them is not enough after a switch from Raft to PBFT.
     */
    private boolean vouched(Choice choice) {
        Roster present = history.roster();
        Roster before = history.roster(Math.max(0, history.epoch() - 1));
        boolean base = choice.id().position().equals(history.boundary(history.epoch()));
        return voters(present, choice) >= present.oneCorrect()
                || (base && voters(before, choice) >= Math.max(before.oneCorrect(), present.oneCorrect()));
    }

    /**
     * Whether the voters that have written the base agree on {@code choice}: a quorum of them offers it, or all that
     * are {@code connected}.
     */
    boolean undisputed(Choice choice, Collection<Integer> connected) {
        Roster before = history.roster(Math.max(0, history.epoch() - 1));
        return history.roster().byzantine()
                || voters(before, choice) >= before.quorum()
                || connected.stream()
                        .filter(node -> before.voter(node).isPresent())
                        .allMatch(choice.sources()::contains);
    }

    private static long voters(Roster roster, Choice choice) {
        return choice.sources().stream()
                .filter(node -> roster.voter(node).isPresent())
                .count();
    }
}
