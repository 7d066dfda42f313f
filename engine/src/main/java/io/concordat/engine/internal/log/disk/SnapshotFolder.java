package io.concordat.engine.internal.log.disk;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.util.List;

/**
 * A group's plain files beside the log: a flat folder. Blocks, so do not call it on a loop; thread-safe, but one name
 * belongs to one thread at a time. Nothing is durable before {@link #sync} of the file <em>and</em> {@link #syncNames}.
 */
public interface SnapshotFolder {
    /** The names of all files, ascending. */
    List<String> list() throws IOException;

    /**
     * The whole file; throws {@link java.nio.file.NoSuchFileException} when there is none.
     *
     * @param most refuses a longer file before it takes memory
     */
    Bytes read(String name, int most) throws IOException;

    /**
     * Creates the file or replaces its content. Refused when the disk would come near its reserve, see {@link
     * Disk#shortOfSpace}: a snapshot must not take the space that the log needs.
     */
    void write(String name, Bytes content) throws IOException;

    /**
     * As {@link #write}, but it may take half of the reserve: for a small file that the next start must find. A node
     * with little space still runs, so it must still be able to record what it has found out.
     */
    default void writeFromReserve(String name, Bytes content) throws IOException {
        write(name, content);
    }

    /** While true, writes may take half of the reserve: for a snapshot without which the node cannot start. */
    default void spendReserve(boolean allowed) {}

    /** After a failed sync, of a file or of the names, a real disk takes no more changes until it is opened again. */
    void sync(String name) throws IOException;

    /** Replaces {@code to} atomically. */
    void rename(String from, String to) throws IOException;

    /** Removes the file if it is there. */
    void delete(String name) throws IOException;

    /** Makes the creation, renaming and removal of files durable. */
    void syncNames() throws IOException;
}
