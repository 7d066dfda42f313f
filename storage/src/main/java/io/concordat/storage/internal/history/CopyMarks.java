package io.concordat.storage.internal.history;

import io.concordat.engine.internal.log.StoredGroups;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.platform.internal.PortableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * How far each group had been copied when its newest file was removed. Without that, a restart would copy expired
 * commands from the log again. A mark is an empty file named GROUP-INDEX.copied, so it also fits on a full disk.
 */
final class CopyMarks {
    private static final Pattern NAME = Pattern.compile("\\d{1,9}-(\\d{12}|[1-9]\\d{12,17})\\.copied");

    private final Path folder;
    private final Map<Integer, Long> marks = new HashMap<>();

    CopyMarks(Path folder) {
        this.folder = folder;
    }

    /** Finds the marks of earlier runs, and deletes those of the groups that no longer have a log. */
    void scan(KeyValueStore log) throws IOException {
        List<Path> found = EntryFile.list(folder, NAME);
        Set<Integer> withLog = found.isEmpty() ? Set.of() : StoredGroups.in(log);
        marks.keySet().retainAll(withLog);
        for (Path path : found) {
            int group = EntryFile.groupOf(path);
            if (withLog.contains(group) && EntryFile.numberOf(path) >= of(group)) {
                set(group, EntryFile.numberOf(path));
            } else {
                PortableFiles.deleteIfExists(path);
            }
        }
    }

    Set<Integer> groups() {
        return Set.copyOf(marks.keySet());
    }

    /** 0 if there is none. */
    long of(int group) {
        return marks.getOrDefault(group, 0L);
    }

    void set(int group, long index) throws IOException {
        Path before = path(group);
        marks.put(group, index);
        if (Files.exists(before)) {
            PortableFiles.rename(before, path(group));
        } else if (!Files.exists(path(group))) {
            Files.createFile(path(group));
        }
    }

    private Path path(int group) {
        return folder.resolve(EntryFile.name(group, of(group)) + ".copied");
    }
}
