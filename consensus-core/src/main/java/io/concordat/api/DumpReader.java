package io.concordat.api;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Settings;
import java.io.IOException;
import java.nio.channels.FileChannel;

/**
 * Reads a file that holds the data of one service and is no backup of a cluster, such as the snapshot of a system that
 * the service replaces. {@code concordat restore} makes a new cluster from such a file, and
 * {@code concordat verify} checks it.
 */
public interface DumpReader {
    /** How many bytes {@link #recognizes} gets, unless the file is shorter. */
    int START_BYTES = 64;

    boolean recognizes(Bytes start);

    /**
     * Writes the state on which the oldest version of the service is then opened. That gets the call {@link
     * StateMachine#restored} before its first command. Cluster time begins at 0.
     *
     * @param state empty
     * @param agreed the settings of the new cluster
     * @throws MalformedException if the file is damaged
     * @throws IllegalArgumentException if the file is intact, but its content does not fit these settings. The message
     *     names a remedy
     */
    void read(FileChannel file, KeyedState state, Settings agreed) throws IOException, MalformedException;
}
