package io.concordat.engine.internal.log.disk;

import io.concordat.batch.LogEntry;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import java.io.IOException;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A node's disk, as the log and the snapshots use it. */
public interface Disk extends AutoCloseable {
    KeyValueStore store();

    /** Opens (and on first use creates) the group's watermark slots. */
    SlotFile slots(int group) throws IOException;

    /** The group's folder for snapshots; the same object at every call. */
    SnapshotFolder snapshots(int group) throws IOException;

    /** The groups that have slots or a folder. May block. */
    default SortedSet<Integer> groups() throws IOException {
        return new TreeSet<>();
    }

    /**
     * Deletes the slots and the folder of a group that was removed from the cluster. Its slots are not in use any more;
     * later writes to its folder may fail. A crash may leave any part. Blocks.
     */
    default void remove(int group) throws IOException {}

    /**
     * Whether so little space is free that a replica may only write its votes and its watermark. Once true, it stays
     * true until clearly more is free. May block, so do not call it on a loop; thread-safe.
     */
    default boolean shortOfSpace() throws IOException {
        return false;
    }

    /** The free bytes of the log's volume, including the reserve. May block, as {@link #shortOfSpace} does. */
    default long freeBytes() throws IOException {
        return shortOfSpace() ? 0 : Long.MAX_VALUE;
    }

    /** The bytes that must stay free, here and on the volume of a machine that is hosted on disk. */
    default long reserveBytes() {
        return 0;
    }

    /** Why the disk cannot be used until it is opened again, such as a snapshot's failed sync. Thread-safe. */
    default Optional<String> failure() {
        return Optional.empty();
    }

    /**
     * Lets the disk keep a committed entry after the log has dropped it. Called before the entry is executed, and again
     * if a restart repeats it. Never blocks or throws. Thread-safe.
     *
     * @param epochs ends with the epoch of the entry
     * @param charter the charter of that epoch; null in epoch 0
     */
    default void keep(EpochHistory epochs, @Nullable Configuration charter, LogEntry entry) {}

    /** Closes everything; a clean close leaves a seal behind where the disk has one. */
    @Override
    void close() throws IOException;

    /**
     * Closes everything after a start that was refused. There is no seal: the disk may be damaged, and a seal would
     * make the damage look like what was written.
     */
    default void abandon() throws IOException {
        close();
    }

    /** Writes the first entry of every group's log to a disk that was never used. */
    interface Format {
        void on(Disk disk) throws IOException;
    }
}
