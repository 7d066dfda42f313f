package io.concordat.jepsen.history;

import io.concordat.jepsen.history.internal.Edn.Keyword;
import java.io.IOException;
import java.io.Reader;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads lines such as {@code [1] call add(3)} and {@code [1] return empty}. {@code #} opens a comment. */
final class CallEvents {
    private static final Pattern EVENT = Pattern.compile("\\s*+\\[\\s*+(\\d++)\\s*+]\\s++(call|return)\\b");
    private static final Pattern CALL = Pattern.compile("([^(\\s]++)\\s*+(?:\\((.*)\\))?");
    private static final Pattern OBJECT = Pattern.compile("\\s*+#\\s*+@object\\s++(\\S++)");
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,18}");
    private static final String FORM = "[PROCESS] call F(VALUE) or return VALUE";

    private CallEvents() {}

    static boolean isEvent(String line) {
        return EVENT.matcher(line).lookingAt();
    }

    static void read(Reader text, EventCollector events) throws IOException {
        Lines lines = new Lines(text);
        Map<Long, String> open = new HashMap<>();
        for (String line = lines.next(); line != null; line = lines.next()) {
            if (line.isBlank() || line.strip().startsWith("#")) {
                Matcher object = OBJECT.matcher(line);
                if (object.lookingAt()) {
                    events.declare(object.group(1));
                }
                continue;
            }
            Matcher event = EVENT.matcher(line);
            if (!event.lookingAt()) {
                throw lines.expected(FORM);
            }
            long process = lines.process(event.group(1));
            String rest =
                    Lines.intact(line, lines.number()).substring(event.end()).strip();
            if (event.group(2).equals("call")) {
                Matcher call = CALL.matcher(rest);
                if (!call.matches()) {
                    throw lines.expected(FORM);
                }
                String f = events.shared(call.group(1));
                open.put(process, f);
                String argument = Objects.requireNonNullElse(call.group(2), "").strip();
                events.accept(
                        new HistoryEvent(HistoryEvent.Type.INVOKE, process, f, value(argument), null, -1),
                        argument,
                        lines.number());
            } else {
                String f = Objects.requireNonNullElse(open.remove(process), "return");
                events.accept(
                        new HistoryEvent(HistoryEvent.Type.OK, process, f, value(rest), null, -1),
                        rest,
                        lines.number());
            }
        }
    }

    private static @Nullable Object value(String text) {
        if (text.isEmpty()) {
            return null;
        }
        if (NUMBER.matcher(text).matches()) {
            return Long.valueOf(text);
        }
        return text.equals("empty") ? Keyword.of("empty") : text;
    }
}
