package io.concordat.jepsen.history;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Numbers the processes of a file without {@code :process}. An answer belongs to the one open call that it fits. */
final class UnnamedProcesses {
    private static final int MOST_OPEN = 1_000;

    private final Map<Long, Map<String, @Nullable Object>> open = new HashMap<>();

    /** Null for an {@code :info} that answers no call, such as a marker of the nemesis. */
    @Nullable
    Long processOf(HistoryEvent.Type type, Map<String, @Nullable Object> event, long line) {
        if (type == HistoryEvent.Type.INVOKE) {
            if (open.size() == MOST_OPEN) {
                throw refusal(line, "more than " + MOST_OPEN + " calls are open");
            }
            long free = 0;
            while (open.putIfAbsent(free, event) != null) {
                free++;
            }
            return free;
        }
        List<Long> callers = new ArrayList<>();
        open.forEach((process, call) -> {
            if (Objects.equals(call.get("f"), event.get("f"))
                    && (open.size() == 1
                            || (fits(call.get("key"), event.get("key"))
                                    && fits(call.get("value"), event.get("value"))))) {
                callers.add(process);
            }
        });
        if (callers.size() == 1) {
            open.remove(callers.get(0));
            return callers.get(0);
        }
        if (type == HistoryEvent.Type.INFO) {
            return null;
        }
        throw refusal(line, "this answer fits " + callers.size() + " open calls");
    }

    private static boolean fits(@Nullable Object call, @Nullable Object answer) {
        if (call instanceof List<?> asked && answer instanceof List<?> got && asked.size() == got.size()) {
            return IntStream.range(0, asked.size()).allMatch(i -> fits(asked.get(i), got.get(i)));
        }
        return call == null || answer == null || call.equals(answer);
    }

    private static MalformedHistoryException refusal(long line, String cause) {
        return new MalformedHistoryException("line " + line + ": the events have no :process, and " + cause);
    }
}
