package io.concordat.benchmark.turns;

import io.concordat.benchmark.load.Operation;
import java.util.Locale;

/**
 * One load: {@code outstanding} operations in all, spread over the connections. An embedded ledger has no connections:
 * its load comes from {@link #THE_LEADER} or from {@link #ALL_MEMBERS}.
 *
 * @param outstanding for an operation that {@link Operation#arrives}, the number per second
 */
record Point(Operation operation, int connections, int outstanding, Delays delays) {
    static final int THE_LEADER = 1;
    static final int ALL_MEMBERS = 0;

    Point(Operation operation, int connections, int outstanding) {
        this(operation, connections, outstanding, Delays.NONE);
    }

    Point with(Delays added) {
        return new Point(operation, connections, outstanding, added);
    }

    boolean isDelayed() {
        return !delays.equals(Delays.NONE);
    }

    String label() {
        return load() + delays.suffix();
    }

    private String load() {
        return switch (operation) {
            case COMMAND -> connections == 1 ? number() + " outstanding" : connections + " clients";
            case WRITE -> count(connections == ALL_MEMBERS ? "writing thread" : "write");
            case READ -> count(connections == ALL_MEMBERS ? "reading thread" : "read");
            case ARRIVING_WRITE -> count("write") + " a second";
            case ARRIVING_READ -> count("read") + " a second";
            case LOCAL_READ -> count(connections == ALL_MEMBERS ? "locally reading thread" : "local read");
            case TRANSFER -> connections == ALL_MEMBERS ? count("caller") : number() + " outstanding";
            case EXPIRING_TRANSFER -> count("caller") + " while ids expire";
            case TRANSFER_BESIDE_QUERY -> count("transfer") + " a second beside a query of 1 s";
            case LOCK -> connections == 1 ? count("thread") + " of one client" : connections + " clients";
            case CONTENDED_LOCK -> connections + " clients, one lock";
        };
    }

    private String count(String noun) {
        return number() + " " + noun + (outstanding == 1 ? "" : "s");
    }

    private String number() {
        return String.format(Locale.ROOT, "%,d", outstanding);
    }
}
