package io.concordat.benchmark.turns;

import java.util.Arrays;
import java.util.Locale;

/** The systems that can be measured. */
enum Contender {
    DEFAULT("Concordat", Family.CONCORDAT),
    SEGMENTS("Concordat, segments", Family.CONCORDAT),
    INSECURE("Concordat, segments, --insecure", Family.CONCORDAT),
    PBFT("Concordat, PBFT", Family.CONCORDAT),
    PBFT_FIXED("Concordat, PBFT without rotation", Family.CONCORDAT),
    NO_READERS("Concordat without readers", Family.YARDSTICK),
    HEAP("Concordat in the heap", Family.CONCORDAT),
    OLD("old release", Family.YARDSTICK),
    OLD_PBFT("old release, PBFT", Family.YARDSTICK),
    JGROUPS("jgroups-raft", Family.PEER),
    JRAFT("SOFAJRaft", Family.PEER),
    ETCD("etcd", Family.PEER),
    POSTGRES("PostgreSQL", Family.PEER),
    ZOOKEEPER("ZooKeeper with Curator", Family.PEER);

    enum Family {
        CONCORDAT,
        YARDSTICK,
        PEER
    }

    final String label;
    final Family family;

    Contender(String label, Family family) {
        this.label = label;
        this.family = family;
    }

    /** How many consecutive ports it needs. Concordat gives each node ten. */
    int ports() {
        return switch (this) {
            case DEFAULT, SEGMENTS, INSECURE, OLD -> 30;
            case PBFT, PBFT_FIXED, OLD_PBFT -> 40;
            case NO_READERS, HEAP, JGROUPS, JRAFT, ETCD, POSTGRES, ZOOKEEPER -> 10;
        };
    }

    boolean isPbft() {
        return this == PBFT || this == PBFT_FIXED || this == OLD_PBFT;
    }

    boolean isMeasuredAt(Point point) {
        return switch (point.operation()) {
            // The program of a peer would read its own hash map, which measures nothing of its library.
            case LOCAL_READ -> family == Family.CONCORDAT;
            case TRANSFER_BESIDE_QUERY -> this != POSTGRES;
            case EXPIRING_TRANSFER -> this != POSTGRES && this != HEAP;
            default -> this != HEAP;
        };
    }

    /** Its name in {@code --systems}. */
    String option() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static Contender ofOption(String option) {
        return valueOf(option.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    static Family familyOf(String label) {
        return Arrays.stream(values())
                .filter(contender -> contender.label.equals(label))
                .map(contender -> contender.family)
                .findFirst()
                .orElse(Family.PEER);
    }
}
