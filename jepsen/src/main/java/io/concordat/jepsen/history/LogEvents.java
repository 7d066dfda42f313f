package io.concordat.jepsen.history;

import io.concordat.jepsen.history.internal.SafeText;
import java.io.IOException;
import java.io.Reader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads history.txt and jepsen.log: {@code PROCESS :TYPE :F VALUE ERROR}, after any prefix of a logger. Jepsen
 * separates the columns by tabs; text from a terminal has blanks. Other lines are skipped.
 */
final class LogEvents {
    /** Starts only at the beginning of a word and never backtracks, so a search takes linear time. */
    private static final Pattern EVENT = Pattern.compile(
            "(?<!\\S)(?<process>\\S++)(?<gap>\\s++):(?<type>invoke|ok|fail|info)(?:\\s++|$)(?<f>\\S*+)");

    private static final Pattern NUMBER = Pattern.compile("-?\\d++");
    private static final Pattern COLOR = Pattern.compile("\\e\\[[0-9;]*+[mK]");

    private LogEvents() {}

    /** Whether the line is an event exactly as Jepsen prints it. No other format has such lines. */
    static boolean isEvent(String line) {
        Matcher event = EVENT.matcher(line);
        return line.contains("\t:invoke\t")
                && event.find()
                && NUMBER.matcher(event.group("process")).matches();
    }

    static void read(Reader text, EventCollector events) throws IOException {
        Lines lines = new Lines(text);
        boolean started = false;
        boolean complete = false;
        boolean byJepsen = false;
        for (String raw = lines.next(); raw != null; raw = lines.next()) {
            String line = withoutColors(raw);
            Matcher event = EVENT.matcher(line);
            if (!event.find() || !isOfClient(line, event) || (byJepsen && isOtherMessage(line, event))) {
                complete |= started && line.contains("jepsen.core") && line.contains("Run complete");
            } else if (!complete) {
                started = true;
                byJepsen = byJepsen || (hasJepsensLogger(line, event) && hasTab(event));
                HistoryEvent.Type type = EventCollector.type(event.group("type"), lines.number());
                long process = lines.process(event.group("process"));
                String f = events.shared(function(event.group("f"), lines));
                Column column = value(type, line.substring(event.end()), lines);
                events.accept(new HistoryEvent(type, process, f, column.value, null, -1), column.text, lines.number());
            } else if (line.lastIndexOf("jepsen", event.start()) >= 0) {
                // The analysis may repeat events, but without the logger's prefix.
                throw lines.expected("one run in a log, but a second one begins here");
            }
        }
    }

    /** Escape sequences between quotes belong to a value. */
    private static String withoutColors(String line) {
        if (line.indexOf(0x1b) < 0) {
            return line;
        }
        int first = line.indexOf('"');
        int last = line.lastIndexOf('"');
        return COLOR.matcher(line).replaceAll(color -> first < color.start() && color.start() < last ? "$0" : "");
    }

    /** A test's own messages may look like events: {@code (info process type f value)} prints them with blanks. */
    private static boolean isOtherMessage(String line, Matcher event) {
        return event.start() > 0 && !hasTab(event) && !hasJepsensLogger(line, event);
    }

    private static boolean hasJepsensLogger(String line, Matcher event) {
        return line.lastIndexOf("jepsen.util", event.start()) >= 0
                || line.lastIndexOf("jepsen.print", event.start()) >= 0;
    }

    private static boolean hasTab(Matcher event) {
        return event.group("gap").contains("\t");
    }

    /** A damaged event counts, too, so that it is refused. A printed map or a sentence that contains :ok does not. */
    private static boolean isOfClient(String line, Matcher event) {
        String process = event.group("process");
        boolean number = NUMBER.matcher(process).matches();
        if (process.endsWith("nemesis") || (!number && event.group("type").equals("info"))) {
            return false;
        }
        if (hasTab(event)) {
            return true;
        }
        String prefix = line.substring(0, event.start()).strip();
        boolean inMap = prefix.startsWith(":") || prefix.lastIndexOf('{') > prefix.lastIndexOf('}');
        boolean startsMessage = prefix.isEmpty() || prefix.endsWith("-") || prefix.endsWith(":");
        return !inMap
                && event.group("f").startsWith(":")
                && (number || (startsMessage && Character.isLetterOrDigit(process.charAt(0))));
    }

    private static String function(String column, Lines lines) {
        if (column.isEmpty()) {
            throw lines.expected("PROCESS :TYPE :F VALUE");
        }
        return EventCollector.name(Lines.intact(column, lines.number()).replace("\"", ""));
    }

    private record Column(@Nullable Object value, String text) {}

    /** After :fail and :info the column may hold the reason instead of the value. */
    private static Column value(HistoryEvent.Type type, String columns, Lines lines) throws IOException {
        if (type == HistoryEvent.Type.FAIL || type == HistoryEvent.Type.INFO || columns.isBlank()) {
            return new Column(null, "");
        }
        EdnReader in = new EdnReader(columns, lines.number());
        Object value = in.read();
        String text = columns.substring(0, (int) in.offset()).strip();
        while (in.peek() == ' ') {
            in.next();
        }
        boolean errorMayFollow = in.peek() < ' ' || (type == HistoryEvent.Type.OK && !columns.startsWith("\t"));
        if (!errorMayFollow && in.peekPast() != -1) {
            throw lines.expected("one value, not " + SafeText.excerpt(columns.strip()));
        }
        return new Column(value, text);
    }
}
