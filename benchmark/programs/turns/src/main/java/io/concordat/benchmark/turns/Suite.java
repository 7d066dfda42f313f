package io.concordat.benchmark.turns;

import java.util.Locale;

/** The comparisons. A run makes one of them. */
enum Suite {
    REMOTE("Synced commands of 256 bytes"),
    EMBEDDED("A ledger, embedded in the programs that use it"),
    LOCKS("Acquiring and releasing a lock");

    final String title;

    Suite(String title) {
        this.title = title;
    }

    static Suite ofOption(String option) {
        return valueOf(option.toUpperCase(Locale.ROOT));
    }
}
