package io.concordat;

import java.nio.file.Path;

/** Starts nodes inside a Java program. */
public final class Concordat {
    private Concordat() {}

    /**
     * A node with its data in {@code home}. With {@link NodeBuilder#peers}, or as a group of one with {@link
     * NodeBuilder#raft}, the node creates the directory at its first start. Otherwise the directory must have been
     * written before, for example by {@code concordat init}.
     */
    public static NodeBuilder node(Path home) {
        return new NodeBuilder(home);
    }

    /** A node that keeps all data in memory and opens no port, for unit tests of state machines. */
    public static NodeBuilder inMemory() {
        return new NodeBuilder(null);
    }
}
