package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The index of the last change for listeners in each snapshot that this member has taken. Listeners store only such
 * indexes, so without it they would get a gap for batches that have changed nothing.
 *
 * <p>A manifest is the same at all members and releases, so the index stands beside it, in the name of an empty file.
 * That needs no sync of its own, and losing it only causes the gap. Thread-safe.
 */
public final class LastChanges {
    private static final Pattern FILE = Pattern.compile("changed-(\\d{1,18})-in-(.+)");

    private final SnapshotFolder folder;
    private final Map<String, Long> byManifest = new TreeMap<>();
    /** The newest two, because a stop may save the state while a snapshot is being written. */
    private volatile List<Expected> next = List.of(new Expected(0, 0));

    private record Expected(long snapshot, long lastChange) {}

    LastChanges(SnapshotFolder folder) {
        this.folder = folder;
    }

    /** The snapshot at the index {@code snapshot} is about to be written. */
    public synchronized void expect(long snapshot, long lastChange) {
        next = List.of(new Expected(snapshot, lastChange), next.get(0));
    }

    /** No batch after the result, up to the snapshot's own, has had a change. */
    public synchronized long in(Manifest snapshot) {
        return Math.min(snapshot.index(), byManifest.getOrDefault(snapshot.file(), Long.MAX_VALUE));
    }

    synchronized void found(String file) {
        Matcher name = FILE.matcher(file);
        if (name.matches()) {
            byManifest.put(name.group(2), Long.parseLong(name.group(1)));
        }
    }

    void write(Manifest snapshot) throws IOException {
        for (Expected expected : next) {
            if (expected.snapshot() == snapshot.index() && expected.lastChange() < snapshot.index()) {
                String file = "changed-" + expected.lastChange() + "-in-" + snapshot.file();
                folder.write(file, Bytes.EMPTY);
                found(file);
                return;
            }
        }
    }

    /** Returns whether {@code file} belongs to a snapshot that is no longer among {@code manifests}. */
    synchronized boolean forgets(String file, Set<String> manifests) {
        Matcher name = FILE.matcher(file);
        boolean outdated = name.matches() && !manifests.contains(name.group(2));
        if (outdated) {
            byManifest.remove(name.group(2));
        }
        return outdated;
    }
}
