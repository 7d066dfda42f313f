package io.concordat.node.internal.process;

import java.util.List;
import java.util.stream.Stream;

/** Options of the JIT compiler for the process of a node. */
public final class CompilerOptions {
    /** With more, the compiler has cores that the node does not need. */
    private static final int FEW_CORES = 4;

    /**
     * The optimising compiler competes with the first minutes of load. Most of its work is inlining the long chains of
     * calls through Netty and TLS into each of their callers.
     */
    private static final List<String> LESS_INLINING =
            List.of("-XX:FreqInlineSize=60", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6");

    /**
     * Most code of a node runs once per batch, a few hundred times a second. With the usual threshold of 5,000 calls,
     * it would stay in the slow code that collects profiles for the first minute of load. Long loops, by contrast, are
     * typical of the start, and are over before their optimised code is ready.
     */
    private static final List<String> THRESHOLDS =
            List.of("-XX:Tier4InvocationThreshold=1000", "-XX:Tier4BackEdgeThreshold=320000");

    /**
     * Ciphers and hashes use the processor's own instructions only once their callers are optimised, and are then many
     * times faster. A caller runs once for 16 KiB or more, so a member that catches up would wait for 20 MiB.
     */
    private static final List<String> CRYPTOGRAPHY_FIRST = List.of(
            "-XX:CompileCommand=quiet",
            "-XX:CompileCommand=CompileThresholdScaling,com/sun/crypto/provider/*.*,0.1",
            "-XX:CompileCommand=CompileThresholdScaling,sun/security/provider/DigestBase.*,0.1");

    private CompilerOptions() {}

    public static List<String> of(int cores) {
        return cores > FEW_CORES
                ? List.of()
                : Stream.of(LESS_INLINING, THRESHOLDS, CRYPTOGRAPHY_FIRST)
                        .flatMap(List::stream)
                        .toList();
    }
}
