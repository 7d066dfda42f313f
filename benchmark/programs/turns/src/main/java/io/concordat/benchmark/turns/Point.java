package io.concordat.benchmark.turns;

import java.util.Locale;

/** One load: {@code outstanding} commands in all, spread over the connections. */
record Point(int connections, int outstanding) {
    String label() {
        return connections == 1 ? String.format(Locale.ROOT, "%,d outstanding", outstanding) : connections + " clients";
    }
}
