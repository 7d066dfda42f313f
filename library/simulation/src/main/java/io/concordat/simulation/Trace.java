package io.concordat.simulation;

import java.io.PrintStream;
import java.util.Locale;

/** Receives one line per event of a simulation, for people who replay a seed. */
public interface Trace {
    Trace NONE = new Trace() {
        @Override
        public boolean on() {
            return false;
        }

        @Override
        public void line(long nanos, int process, String what, String detail) {}
    };

    /** Whether lines are wanted; if not, no text is built. */
    default boolean on() {
        return true;
    }

    /** {@code process}: the number of a node, 0 for the surroundings, higher numbers than all nodes for clients. */
    void line(long nanos, int process, String what, String detail);

    /** Prints a legend, then the lines. */
    static Trace to(PrintStream out) {
        out.println("# seconds    virtual time");
        out.println("# who        1..N a node, above N a client, 0 the world (network, disks, faults)");
        out.println("# what       loop timer pool connect deliver client disk fault workload control cpu: what ran");
        out.println("#            send role write apply execute answer attack: what it did");
        out.printf(Locale.ROOT, "%-12s %-4s %-10s %s%n", "seconds", "who", "what", "detail");
        return (nanos, process, what, detail) ->
                out.printf(Locale.ROOT, "%12.6f %4d %-10s %s%n", nanos / 1e9, process, what, detail);
    }
}
