package io.concordat.benchmark.turns;

import java.util.Locale;

/** The comparisons. A run makes one of them. */
enum Suite {
    REMOTE("Synced commands of 256 bytes"),
    EMBEDDED("A ledger, embedded in the programs that use it"),
    QUEUE("A queue of 20,000 orders with an index and timers, embedded in the programs that use it"),
    ORDERS("200,000 orders, embedded in the programs that change them"),
    DOCUMENTS("500 documents of 100 kB, embedded in the programs that replace them"),
    PAYMENTS("Transfers between 100,000 accounts on disk, with request ids, a trail and an outbox"),
    LARGE("One server with many accounts on disk, request ids and an outbox"),
    LOCKS("Acquiring and releasing a lock"),
    FAILOVER("The longest time without an answered write at a follower, after the leader has failed"),
    SNAPSHOT("Steady writes to 200,000 orders, while every member writes a snapshot");

    final String title;

    Suite(String title) {
        this.title = title;
    }

    /** Whether Concordat's nodes are programs that load themselves, without a client. */
    boolean embeds() {
        return this != REMOTE && this != LOCKS;
    }

    static Suite ofOption(String option) {
        return valueOf(option.toUpperCase(Locale.ROOT));
    }

    /** Whether a snapshot that has begun in a turn may go on for seconds after it. */
    boolean writesLargeSnapshots() {
        return this == QUEUE || this == ORDERS || this == DOCUMENTS;
    }
}
