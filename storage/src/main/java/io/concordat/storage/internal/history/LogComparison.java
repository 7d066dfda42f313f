package io.concordat.storage.internal.history;

import io.concordat.engine.internal.log.LogPositions;
import io.concordat.engine.internal.log.StoredGroups;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/** Decides how much of a history the member's log confirms. That log may be an older copy. Blocks. */
final class LogComparison {
    private static final Logger LOG = Logs.of(LogComparison.class);

    private final KeyValueStore store;
    private final Map<Integer, Long> endsAtStart = new HashMap<>();

    /** Call it before the replicas start, because a fetched snapshot would hide that the log had gone back. */
    LogComparison(KeyValueStore store) {
        this.store = store;
        try {
            for (int group : StoredGroups.in(store)) {
                endsAtStart.put(group, new LogPositions(store, group).end());
            }
        } catch (IOException e) {
            endsAtStart.clear();
            LOG.warn("The history is not compared with the log, which cannot be read: {}", e.getMessage());
        }
    }

    boolean hadLog(int group) {
        return endsAtStart.containsKey(group);
    }

    /** The last index that may stay of the {@code files} of earlier runs, which end at {@code last}. */
    long confirmedAtStart(int group, List<EntryFile> files, long last) throws IOException {
        long end = endsAtStart.isEmpty() ? last : Math.min(last, endsAtStart.getOrDefault(group, 0L));
        return match(group, files, end) == ChainMatch.DIFFERENT ? confirmedBefore(group, files, end) : end;
    }

    /** The last entry before a {@code differing} one that the log shares; 0 if the log does not reach that far back. */
    long confirmedBefore(int group, List<EntryFile> files, long differing) throws IOException {
        long low = 0;
        long high = differing;
        while (high - low > 1) {
            long middle = low + (high - low) / 2;
            if (match(group, files, middle) == ChainMatch.DIFFERENT) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return match(group, files, low) == ChainMatch.SAME ? low : 0;
    }

    private ChainMatch match(int group, List<EntryFile> files, long index) throws IOException {
        return ChainMatch.at(files, index, new LogPositions(store, group).hash(index));
    }
}
