package io.concordat.node.config;

import io.concordat.config.Settings;
import java.nio.file.Path;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.files.NodeFile}
 */
@Deprecated
public record NodeFile(int node, Settings settings) {
    public static final String NAME = io.concordat.files.NodeFile.NAME;
    public static final String KEY_FILE = io.concordat.files.NodeFile.KEY_FILE;
    public static final String DATA = io.concordat.files.NodeFile.DATA;

    public static NodeFile read(Path directory) {
        var read = io.concordat.files.NodeFile.read(directory);
        return new NodeFile(read.node(), read.settings());
    }

    public String write() {
        return current().write();
    }

    public boolean sync() {
        return current().sync();
    }

    public long heapBytes() {
        return current().heapBytes();
    }

    public long reserveBytes() {
        return current().reserveBytes();
    }

    public int ioThreads() {
        return current().ioThreads();
    }

    private io.concordat.files.NodeFile current() {
        return new io.concordat.files.NodeFile(node, settings);
    }
}
