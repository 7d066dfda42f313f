package io.concordat.engine.internal.execution.usage;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The calls into all state machines of a node, in a bounded number of rows. No row is ever removed. Thread-safe. */
public final class CallTable {
    static final String OTHER = "(other)";
    static final int MOST_ROWS = 1_000;

    /** Many groups without a type fill the table. These rows then still name the request. */
    static final int ROWS_WITHOUT_MACHINE = 200;

    private final Map<Labels, CallTotals> byKind = new ConcurrentHashMap<>();
    private final Map<String, CallTotals> byClient = new ConcurrentHashMap<>();

    /** {@code machine}: the type of the group, or its name if it has none. The last two may be empty. */
    public record Labels(String machine, String method, String request, String reply) {
        /** Such as {@code query(Report)} or {@code expire}. */
        public String call() {
            return request.isEmpty() ? method : method + "(" + request + ")";
        }
    }

    public Map<Labels, CallTotals> byKind() {
        return Collections.unmodifiableMap(byKind);
    }

    public Map<String, CallTotals> byClient() {
        return Collections.unmodifiableMap(byClient);
    }

    synchronized CallTotals ofKind(Labels wanted) {
        Labels row = fits(byKind, wanted, MOST_ROWS)
                ? wanted
                : new Labels(OTHER, wanted.method, wanted.request, wanted.reply);
        if (!fits(byKind, row, MOST_ROWS + ROWS_WITHOUT_MACHINE)) {
            row = new Labels(OTHER, OTHER, "", "");
        }
        return byKind.computeIfAbsent(row, same -> new CallTotals());
    }

    synchronized CallTotals ofClient(String name) {
        return byClient.computeIfAbsent(fits(byClient, name, MOST_ROWS) ? name : OTHER, same -> new CallTotals());
    }

    static <K> boolean fits(Map<K, ?> rows, K key, int most) {
        return rows.size() < most || rows.containsKey(key);
    }
}
