package io.concordat.benchmark.features;

import java.util.concurrent.ThreadLocalRandom;

/** The sizes with which each feature is timed. */
enum Input {
    SMALL(20_000, 50, 10, 1, 1_024),
    LARGE(8_000, 4_000, 100, 30, 256);

    final int records;
    final int rowsOfScan;
    final int listeners;
    final int outstanding;
    final String text;

    Input(int records, int letters, int rowsOfScan, int listeners, int outstanding) {
        this.records = records;
        this.rowsOfScan = rowsOfScan;
        this.listeners = listeners;
        this.outstanding = outstanding;
        StringBuilder random = new StringBuilder();
        ThreadLocalRandom.current().ints(letters, 'a', 'z' + 1).forEach(random::appendCodePoint);
        this.text = random.toString();
    }

    static String key(int number) {
        return "item-" + number;
    }

    String anyKey() {
        return key(ThreadLocalRandom.current().nextInt(records));
    }

    /** For the services, which store no records. */
    String anyName() {
        return key(ThreadLocalRandom.current().nextInt(this == SMALL ? 100 : 50_000));
    }

    Catalog.Item item(String key) {
        return new Catalog.Item(key, ThreadLocalRandom.current().nextLong(1_000_000), text);
    }
}
