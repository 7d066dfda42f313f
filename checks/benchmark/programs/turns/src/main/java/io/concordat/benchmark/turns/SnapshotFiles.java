package io.concordat.benchmark.turns;

import java.io.File;
import java.nio.file.Path;
import java.time.Instant;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Detects complete snapshots by their files, so that no member has to be asked while it writes one. */
final class SnapshotFiles {
    /** Concordat, jgroups-raft and SOFAJRaft give a snapshot these names when it is complete. */
    private static final Pattern COMPLETE =
            Pattern.compile("manifest-\\d+-\\p{XDigit}+|state_snapshot\\.raft|snapshot_\\d+");

    private SnapshotFiles() {}

    /** Whether each of a system's three members has completed a snapshot after that time. */
    static boolean allNewerThan(Instant time, Path system) {
        return IntStream.range(0, 3)
                .allMatch(member -> newestIn(system.resolve("node-" + member).toFile()) > time.toEpochMilli());
    }

    /** {@code Files.walk} would fail when the member deletes a file meanwhile. */
    private static long newestIn(File file) {
        if (COMPLETE.matcher(file.getName()).matches()) {
            return file.lastModified();
        }
        long newest = 0;
        File[] children = file.listFiles();
        if (children != null) {
            for (File child : children) {
                newest = Math.max(newest, newestIn(child));
            }
        }
        return newest;
    }
}
