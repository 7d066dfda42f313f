package io.concordat.cli.inspect;

import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.PlainText;
import io.concordat.cli.internal.ProgressLine;
import io.concordat.node.internal.json.Json;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints any number of rows, one per line, and notes about them on stderr. */
final class RowStream implements AutoCloseable {
    private static final int BUFFERED_CHARS = 32 << 10;

    final ProgressLine progress = new ProgressLine();
    private final PrintStream out = Output.out();
    private final boolean json;
    private final boolean readable;
    private boolean shortened;
    private final StringBuilder pending = new StringBuilder();

    /** Ends the work when stdout takes nothing more, as after {@code | head}. */
    static final class ReaderGone extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** {@code readable}: whether text is for people. Scripts get the same columns with and without a machine. */
    RowStream(boolean json, boolean readable) {
        this.readable = readable;
        this.json = json;
        // What a state machine prints during a replay must not end up among the rows.
        System.setOut(System.err);
    }

    boolean isForPeople() {
        return readable && !json;
    }

    /** As text, tabs separate the {@code columns}. */
    void print(Map<String, Object> row, Function<Map<String, ?>, List<String>> columns) {
        pending.append(
                        json
                                ? PlainText.line(Json.of(row))
                                : columns.apply(readable ? forPeople(row) : row).stream()
                                        .map(PlainText::line)
                                        .collect(Collectors.joining("\t")))
                .append('\n');
        // The search of a history can take minutes, and a person may stop it at the first match.
        if (readable || pending.length() > BUFFERED_CHARS) {
            flush();
        }
    }

    private Map<String, ?> forPeople(Map<String, Object> row) {
        ReadableRow brief = new ReadableRow(row);
        shortened |= brief.isShortened();
        return brief.fields;
    }

    void note(String text) {
        flush();
        progress.aside(() -> Output.say(PlainText.line("note: " + text)));
    }

    private void flush() {
        progress.aside(() -> out.print(pending));
        pending.setLength(0);
        if (out.checkError()) {
            throw new ReaderGone();
        }
    }

    @Override
    public void close() {
        System.setOut(out);
        progress.close();
        flush();
        if (shortened) {
            Output.say("note: long values are shortened. `-o json` prints them in full.");
        }
    }
}
