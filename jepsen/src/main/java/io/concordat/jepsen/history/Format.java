package io.concordat.jepsen.history;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.internal.Edn.EdnException;
import java.io.IOException;
import java.io.Reader;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The formats of history files. The content decides, not the name: Porcupine keeps EDN in .txt files. */
enum Format {
    EDN(Notation.EDN),
    JSON(Notation.EDN),
    LOG(Notation.LOG),
    CALLS(Notation.CALLS);

    private static final Pattern JSON_START = Pattern.compile("\\[?\\s*+\\{\\s*+\"[^\"]*+\"\\s*+:");
    /** A log may begin with a bracket, too, as in "[main] INFO". */
    private static final Pattern EDN_START = Pattern.compile("[\\[(]?+[\\s,]*+(?:[{\\])^;]|#[a-zA-Z_:]|[\\[(]{2}|\\z)");

    /** Archives, UTF-32 and test.jepsen have a zero among so many characters. */
    private static final int SIGNATURE = 100;

    private final Notation notation;

    Format(Notation notation) {
        this.notation = notation;
    }

    static Format of(String head) {
        List<String> lines = head.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith(";"))
                .toList();
        if (lines.stream().filter(line -> !line.startsWith("#")).limit(1).anyMatch(CallEvents::isEvent)) {
            return CALLS;
        }
        if (lines.stream().anyMatch(LogEvents::isEvent)) {
            return LOG;
        }
        if (head.lastIndexOf(0, SIGNATURE) >= 0) {
            throw new MalformedHistoryException(
                    "it is binary, or UTF-16 without a byte order mark; save it as UTF-8. Of a Jepsen run, give the"
                            + " directory or history.edn");
        }
        String text = String.join("\n", lines);
        if (JSON_START.matcher(text).lookingAt()) {
            return JSON;
        }
        return EDN_START.matcher(text).lookingAt() ? EDN : LOG;
    }

    Recording read(Reader text, long limitBytes) throws IOException {
        EventCollector events = new EventCollector(notation, limitBytes);
        try {
            switch (this) {
                case EDN -> EdnEvents.read(text, events);
                case JSON -> JsonEvents.read(text, events);
                case LOG -> LogEvents.read(text, events);
                case CALLS -> CallEvents.read(text, events);
            }
        } catch (EdnException e) {
            throw new MalformedHistoryException(String.valueOf(e.getMessage()));
        }
        return events.finish(name().toLowerCase(Locale.ROOT));
    }
}
