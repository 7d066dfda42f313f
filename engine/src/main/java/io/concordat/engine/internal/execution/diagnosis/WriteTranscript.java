package io.concordat.engine.internal.execution.diagnosis;

import io.concordat.api.internal.ReadableState.Decoder;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.diagnosis.WriteComparison.Call;
import io.concordat.engine.internal.execution.diagnosis.WriteComparison.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries a member's writes to a {@link WriteComparison} in another process, as one line for each call. Executing the
 * log again would not show them, because hash order, for example, belongs to the process. Keys and values come with
 * their texts, because only the member has the codecs of its maps. Thread-safe.
 */
public final class WriteTranscript extends WriteListener {
    /** A line without it was cut off by a crash. */
    private static final String END = " .";

    private static final String ABSENT = "-";

    private final Predicate<String> lines;
    private final boolean firstStart;
    private boolean opened;
    private boolean stopped;
    /** The index of the last command. It orders the lines of all members. */
    private long index;

    /** {@code lines} returns whether it takes more. */
    public WriteTranscript(boolean firstStart, Predicate<String> lines) {
        this.firstStart = firstStart;
        this.lines = lines;
    }

    @Override
    synchronized boolean opensFirst(int member) {
        boolean first = firstStart && !opened;
        opened = true;
        return first;
    }

    @Override
    synchronized void stop() {
        stopped = true;
    }

    @Override
    synchronized void wrote(
            int member, Call call, @Nullable Bytes command, SortedMap<Bytes, Write> writes, @Nullable Bytes reply) {
        if (command != null) {
            index = call.at();
        }
        if (stopped || (index == 0 && !firstStart)) {
            return;
        }
        StringJoiner line = new StringJoiner(" ", "", END);
        line.add(Long.toString(index)).add(field(Bytes.utf8(call.kind()))).add(Long.toString(call.at()));
        line.add(field(call.subject())).add(Long.toString(call.number()));
        line.add(field(command)).add(field(reply));
        writes.forEach((key, write) -> {
            TypedMap map = write.map();
            line.add(field(key)).add(field(write.before())).add(field(write.after()));
            line.add(field(map == null ? null : Bytes.utf8(map.name())));
            if (map != null) {
                line.add(Integer.toString(map.scopeBytes()));
                line.add(field(Printable.text(map.ownKey(key), map.keys())));
                line.add(field(Printable.text(write.before(), map.values())));
                line.add(field(Printable.text(write.after(), map.values())));
            }
        });
        stopped = !lines.test(line.toString());
    }

    private record Line(int member, long index, String text) {}

    private record Value(String map, @Nullable Bytes bytes) {}

    /** Passes the members' lines to {@code comparison}, in the order of the log. */
    public static void replay(SortedMap<Integer, List<String>> byMember, WriteComparison comparison) {
        List<Line> all = new ArrayList<>();
        byMember.forEach((member, lines) -> lines.stream()
                .filter(line -> line.endsWith(END))
                .map(line -> line.substring(0, line.length() - END.length()).split(" ", 2))
                .forEach(parts -> all.add(new Line(member, Long.parseLong(parts[0]), parts[1]))));
        all.sort(Comparator.comparingLong(Line::index));
        Map<Value, @Nullable String> texts = new HashMap<>();
        for (Line line : all) {
            Iterator<String> fields = Arrays.asList(line.text().split(" ", -1)).iterator();
            Call call = new Call(
                    Objects.requireNonNull(text(fields)),
                    Long.parseLong(fields.next()),
                    Objects.requireNonNull(bytes(fields)),
                    Long.parseLong(fields.next()));
            Bytes command = bytes(fields);
            Bytes reply = bytes(fields);
            SortedMap<Bytes, Write> writes = new TreeMap<>();
            while (fields.hasNext()) {
                writes.put(Objects.requireNonNull(bytes(fields)), write(fields, texts));
            }
            comparison.wrote(line.member(), call, command, writes, reply);
        }
    }

    private static Write write(Iterator<String> fields, Map<Value, @Nullable String> texts) {
        Bytes before = bytes(fields);
        Bytes after = bytes(fields);
        String map = text(fields);
        if (map == null) {
            return new Write(before, after, null);
        }
        int scopeBytes = Integer.parseInt(fields.next());
        String key = text(fields);
        texts.put(new Value(map, before), text(fields));
        texts.put(new Value(map, after), text(fields));
        Decoder values = bytes -> texts.get(new Value(map, bytes));
        return new Write(before, after, new TypedMap(map, scopeBytes, bytes -> key, values));
    }

    private static String field(@Nullable Bytes bytes) {
        return bytes == null ? ABSENT : Base64.getEncoder().encodeToString(bytes.toArray());
    }

    private static @Nullable Bytes bytes(Iterator<String> fields) {
        String field = fields.next();
        return field.equals(ABSENT) ? null : Bytes.wrap(Base64.getDecoder().decode(field));
    }

    private static @Nullable String text(Iterator<String> fields) {
        Bytes bytes = bytes(fields);
        return bytes == null ? null : bytes.toUtf8();
    }
}
