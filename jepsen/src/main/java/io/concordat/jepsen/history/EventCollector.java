package io.concordat.jepsen.history;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.history.internal.SafeText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the events of a file within a limit of memory, and adds the line to every error. */
final class EventCollector {
    /** The fields of an event that have a meaning. */
    static final Set<String> FIELDS = Set.of("process", "type", "f", "value", "key", "time", "index");

    /** The fields on which a verdict depends. */
    private static final Set<String> DECIDING = Set.of("process", "type", "f", "value", "key");

    /** The fields whose text is kept for explanations. */
    static final Set<String> QUOTED = Set.of("value", "key");

    /** The {@code :f} of {@link HistoryWriter#initialState}. */
    static final String INITIAL_STATE = "initial-state";

    /** Operations that mean nothing without a value. */
    private static final Set<String> UPDATES =
            Set.of("write", "cas", "put", "append", "txn", "transfer", "broadcast", "enqueue", "push");

    /** Bounds the number of spellings that one event can make a reader keep. */
    private static final int LONGEST_SPELLING = 8;

    /** An operation, its copies, and what the checker keeps for it. */
    private static final int OPERATION_BYTES = 340;

    private final HistoryBuilder builder;
    private final List<Operation> failed = new ArrayList<>();
    private final Map<String, String> names = new HashMap<>();
    private final EventPlaces places = new EventPlaces();
    private final UnnamedProcesses unnamed = new UnnamedProcesses();
    private final long limitBytes;
    private boolean withoutProcesses;
    private boolean hasValues;
    private boolean needsValues;
    private long bytes;
    private int calls;
    private String declaredObject = "";
    private OptionalLong declaredInitial = OptionalLong.empty();

    EventCollector(Notation notation, long limitBytes) {
        this.builder = new HistoryBuilder(notation, failed::add);
        this.limitBytes = limitBytes;
    }

    /** Whether the key is a deciding field in another spelling. Readers pass on such a key, without its value. */
    static boolean isMisspelled(String key) {
        return !FIELDS.contains(key) && key.length() <= LONGEST_SPELLING && DECIDING.contains(usualSpelling(key));
    }

    private static String usualSpelling(String key) {
        return key.replace(" ", "").toLowerCase(Locale.ROOT);
    }

    /** False for the nemesis and for other processes that only leave markers. */
    boolean isOfClient(Map<String, @Nullable Object> fields) {
        Object process = fields.get("process");
        return process instanceof Long
                || (withoutProcesses && process == null)
                || !(name(process).equals("nemesis") || name(fields.get("type")).equals("info"));
    }

    void accept(Map<String, @Nullable Object> fields, Map<String, String> texts, long line) {
        for (String key : fields.keySet()) {
            if (isMisspelled(key) && !fields.containsKey(usualSpelling(key))) {
                throw expected("the key \"" + usualSpelling(key) + "\"", key, line);
            }
        }
        if (!fields.containsKey("process") && !fields.containsKey("f") && !fields.containsKey("type")) {
            throw new MalformedHistoryException("line " + line
                    + ": expected an event with :process, :type, :f and :value, not a map with other keys");
        }
        Object named = fields.get("process");
        withoutProcesses |= calls == 0 && named == null;
        if (withoutProcesses ? named != null : !(named instanceof Long)) {
            throw expected(
                    withoutProcesses ? "no :process, as in the first event" : "a number or :nemesis as :process",
                    named,
                    line);
        }
        HistoryEvent.Type type = type(fields.get("type"), line);
        Long process = withoutProcesses ? unnamed.processOf(type, fields, line) : (Long) named;
        if (process == null) {
            return;
        }
        Object f = fields.get("f");
        hasValues |= fields.containsKey("value");
        needsValues |= type == HistoryEvent.Type.OK && UPDATES.contains(name(f));
        if (f == null && type == HistoryEvent.Type.INVOKE && !isTransaction(fields.get("value"))) {
            throw expected("the name of an operation as :f", null, line);
        }
        accept(
                new HistoryEvent(
                        type,
                        process,
                        shared(f == null ? "txn" : name(f)),
                        fields.get("value"),
                        fields.get("key"),
                        fields.get("time") instanceof Long time ? time : -1),
                texts,
                line,
                fields.get("index") instanceof Long index ? index : -1);
    }

    /** Elle does not look at :f, so its files may lack it. */
    private static boolean isTransaction(@Nullable Object value) {
        return value instanceof List<?> steps && steps.stream().allMatch(step -> step instanceof List<?>);
    }

    void accept(HistoryEvent event, String valueText, long line) {
        accept(event, Map.of("value", valueText), line, -1);
    }

    private void accept(HistoryEvent event, Map<String, String> texts, long line, long index) {
        if (event.type() == HistoryEvent.Type.INVOKE) {
            calls++;
            bytes += OPERATION_BYTES + size(event.key()) + size(event.value());
        } else if (event.type() == HistoryEvent.Type.OK) {
            bytes += size(event.value());
        }
        if (bytes > limitBytes) {
            throw new MalformedHistoryException("line " + line + ": with " + calls
                    + " operations the history is too large for " + ReadLimits.heapAdvice());
        }
        try {
            builder.accept(event);
            if (builder.positions() > places.events()) {
                places.add(line, index);
                bytes += places.keys.add(texts.getOrDefault("key", ""));
                bytes += places.values.add(texts.getOrDefault("value", ""));
            }
        } catch (MalformedHistoryException e) {
            throw new MalformedHistoryException(
                    "line " + line + ": " + SafeText.excerpt(String.valueOf(e.getMessage())));
        }
    }

    /** An event that is not {@linkplain #isOfClient of a client}. */
    void marker(Map<String, @Nullable Object> fields) {
        if (name(fields.get("f")).equals(INITIAL_STATE) && fields.get("value") instanceof Long value) {
            declaredInitial = OptionalLong.of(value);
        }
    }

    void declare(String object) {
        declaredObject = object;
    }

    /** One copy of the name for all operations that have it. */
    String shared(String f) {
        String known = names.putIfAbsent(f, f);
        if (known != null) {
            return known;
        }
        bytes += size(f);
        return f;
    }

    Recording finish(String format) {
        if (calls == 0) {
            throw new MalformedHistoryException("no client has called an operation in it (read as " + format + ")"
                    + (format.equals("log") ? "; EDN and JSON must have no other text before the events" : ""));
        }
        if (needsValues && !hasValues) {
            throw new MalformedHistoryException(
                    "the history has updates, but no event has the key \"value\"; put arguments and results there");
        }
        return new Recording(
                builder.finish(), failed, format, new Recording.Declared(declaredObject, declaredInitial), places);
    }

    static HistoryEvent.Type type(@Nullable Object type, long line) {
        return switch (name(type).toLowerCase(Locale.ROOT)) {
            case "invoke" -> HistoryEvent.Type.INVOKE;
            case "ok" -> HistoryEvent.Type.OK;
            case "fail" -> HistoryEvent.Type.FAIL;
            case "info" -> HistoryEvent.Type.INFO;
            default -> throw expected(":type :invoke, :ok, :fail or :info", type, line);
        };
    }

    /** Some converters to JSON keep the colon of a keyword. */
    static String name(@Nullable Object value) {
        String text = value instanceof Keyword keyword ? keyword.name() : String.valueOf(value);
        return text.startsWith(":") ? text.substring(1) : text;
    }

    private static MalformedHistoryException expected(String what, @Nullable Object found, long line) {
        return new MalformedHistoryException(
                "line " + line + ": expected " + what + ", not " + SafeText.excerpt(Edn.write(found)));
    }

    private static long size(@Nullable Object value) {
        if (value == null) {
            return 0;
        }
        if (value instanceof Long) {
            return 24;
        }
        if (value instanceof Map<?, ?> map) {
            return size(map.keySet()) + size(map.values());
        }
        if (value instanceof Collection<?> elements) {
            long sum = value instanceof Set<?> ? 160 + 48L * elements.size() : 80 + 6L * elements.size();
            for (Object element : elements) {
                sum += size(element);
            }
            return sum;
        }
        return 48 + 2L * value.toString().length();
    }
}
