package io.concordat.memory.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.MemoryReport;
import io.concordat.change.internal.settings.AgreedLimits;
import io.concordat.config.Settings;
import io.concordat.pacing.internal.PeerAccount;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The smallest heap and the largest states that the voters report. Under PBFT the f most extreme claims are skipped, so
 * among 2f+1 reports each value lies between those of two correct voters.
 */
public final class ClusterMemory {
    /** The heap for a Byzantine peer is rounded up, so that the default limits give all releases the same plan. */
    private static final long STEP = 10 * MemorySetting.MIB;

    private final Roster roster;
    private final SortedMap<Integer, MemoryReport> withLearners;
    private final SortedMap<Integer, MemoryReport> reports;

    /** {@code answers}: by node. Learners set no limit, because a change neither waits for them nor asks them. */
    public ClusterMemory(Roster roster, Map<Integer, MemoryReport> answers) {
        this.roster = roster;
        this.withLearners = new TreeMap<>(answers);
        this.reports = new TreeMap<>(answers);
        reports.keySet().removeIf(node -> roster.voter(node).isEmpty());
    }

    /** Whether a voter without a report may have less than {@link #heap}. Under PBFT, f of them count as faulty. */
    boolean isIncomplete() {
        return roster.voters().size() - reports.size() >= roster.oneCorrect();
    }

    long heap() {
        return -attested(report -> -report.heap());
    }

    /** What a node uses without counting it in the check of its heap. */
    long uncounted(Settings agreed) {
        long ofPeer = (PeerAccount.capacity(AgreedLimits.in(agreed)) + STEP - 1) / STEP * STEP;
        return attested(MemoryReport::keptChanges) + (roster.oneCorrect() - 1) * ofPeer;
    }

    /** The members that claim a heap below {@code demand}. */
    List<Integer> tooSmallFor(HeapDemand demand) {
        return withLearners.entrySet().stream()
                .filter(each -> demand.spare(each.getValue().heap()) < 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    List<Integer> withUnknownHeap() {
        return roster.members().stream()
                .map(ClusterMember::node)
                .filter(node -> !withLearners.containsKey(node))
                .toList();
    }

    GroupUse useOf(int group) {
        Function<MemoryReport, GroupUse> use = report -> report.groups().getOrDefault(group, GroupUse.NONE);
        Map<Bytes, Long> keys = new TreeMap<>();
        for (MemoryReport each : reports.values()) {
            for (Bytes key : use.apply(each).ofKeys().keySet()) {
                keys.put(key, attested(report -> use.apply(report).ofKeys().getOrDefault(key, 0L)));
            }
        }
        // Members at different positions may agree that a key is so full, but not on which one.
        long fullest = attested(report -> use.apply(report).ofFullestKey());
        if (!keys.containsValue(fullest)) {
            keys.put(Bytes.EMPTY, fullest);
        }
        return new GroupUse(attested(report -> use.apply(report).state()), keys, attested(report -> use.apply(report)
                .ofEtcd()));
    }

    /** The highest value that a correct voter reaches; 0 if too few have reported. */
    private long attested(ToLongFunction<MemoryReport> value) {
        return reports.values().stream()
                .map(value::applyAsLong)
                .sorted(Comparator.reverseOrder())
                .skip(roster.oneCorrect() - 1)
                .findFirst()
                .orElse(0L);
    }
}
