package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.model.internal.IsolationLevel;
import java.util.List;
import java.util.stream.Stream;

/** The anomalies of transactions, the gravest first, each with the weakest level that forbids it. */
public enum AnomalyKind {
    G0("G0", IsolationLevel.READ_COMMITTED),
    DUPLICATE_ELEMENTS("duplicate-elements", IsolationLevel.READ_COMMITTED),
    TORN_APPEND("torn-append", IsolationLevel.READ_COMMITTED),
    INCOMPATIBLE_ORDER("incompatible-order", IsolationLevel.READ_COMMITTED),
    G1A("G1a", IsolationLevel.READ_COMMITTED),
    DIRTY_UPDATE("dirty-update", IsolationLevel.READ_COMMITTED),
    G1B("G1b", IsolationLevel.READ_COMMITTED),
    FUTURE_READ("future-read", IsolationLevel.READ_COMMITTED),
    G1C("G1c", IsolationLevel.READ_COMMITTED),
    INTERNAL("internal", IsolationLevel.SNAPSHOT_ISOLATION),
    LOST_UPDATE("lost-update", IsolationLevel.SNAPSHOT_ISOLATION),
    G_SINGLE("G-single", IsolationLevel.SNAPSHOT_ISOLATION),
    G_NONADJACENT("G-nonadjacent", IsolationLevel.SNAPSHOT_ISOLATION),
    G2_ITEM("G2-item", IsolationLevel.SERIALIZABLE);

    final String word;
    public final IsolationLevel breaks;

    AnomalyKind(String word, IsolationLevel breaks) {
        this.word = word;
        this.breaks = breaks;
    }

    /** How many kinds are graver. Any other word comes last. */
    static int rank(String word) {
        return (int)
                Stream.of(values()).takeWhile(kind -> !kind.word.equals(word)).count();
    }

    static AnomalyKind ofCycle(List<Dependency> cycle) {
        int missed = 0;
        for (int i = 0; i < cycle.size(); i++) {
            if (cycle.get(i).relation() == Relation.RW) {
                if (cycle.get((i + 1) % cycle.size()).relation() == Relation.RW) {
                    return G2_ITEM;
                }
                missed++;
            }
        }
        if (missed > 0) {
            return missed == 1 ? G_SINGLE : G_NONADJACENT;
        }
        return cycle.stream().anyMatch(step -> step.relation() == Relation.WR) ? G1C : G0;
    }
}
