package io.concordat.simulation.internal.cpu;

import java.util.Locale;

/** What can go wrong with the CPUs, by the names that the command line uses. */
public enum CpuFault {
    /** All work on one machine takes 2 to 20 times as long. */
    SLOW_CPU,
    /** All nodes run on one core. */
    SHARED_CPU,
    /** One node, or every node, is killed and starts with a JVM that has compiled nothing yet. */
    COLD_START;

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
