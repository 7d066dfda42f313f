package io.concordat.remote;

import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A backup that was written.
 *
 * @param bytes the size of the file
 * @param indexes the last batch that it holds, by the name of the group
 */
public record Backup(Path file, long bytes, long epoch, SortedMap<String, Long> indexes) {
    public Backup {
        indexes = Collections.unmodifiableSortedMap(new TreeMap<>(indexes));
    }
}
