package io.concordat.node.internal.process;

import java.util.List;

/** Options of the JIT compiler for the process of a node. */
public final class CompilerOptions {
    /** With more, the compiler has cores that the node does not need. */
    private static final int FEW_CORES = 4;

    private CompilerOptions() {}

    /**
     * The optimising compiler competes with the first minutes of load. Most of its work is inlining the long chains of
     * calls through Netty and TLS into each of their callers.
     */
    public static List<String> of(int cores) {
        return cores > FEW_CORES
                ? List.of()
                : List.of("-XX:FreqInlineSize=60", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6");
    }
}
