package io.concordat.cli.internal;

import io.concordat.files.OutputFile;
import io.concordat.node.internal.json.Json;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** Writes results to stdout, as text or as JSON; mixed into every command. */
public final class Output {
    private static final int STDIN = 0;
    private static final int STDOUT = 1;
    private static final int STDERR = 2;
    private static final String BOLD = "\u001b[1m";
    private static final String PLAIN = "\u001b[0m";

    /** How results are written. */
    public enum Form {
        text,
        json
    }

    @Option(
            names = {"-o", "--output"},
            paramLabel = "text|json",
            description = "The format of the results: ${COMPLETION-CANDIDATES} (default text).")
    private Form form = Form.text;

    private boolean besideData;

    /** Results go to stderr from now on, because stdout carries the content of a file. */
    public void leaveStdout() {
        besideData = true;
    }

    /** Opens a file for the command's product, which may be stdout. */
    public OutputFile open(Path file) throws IOException {
        OutputFile opened = OutputFile.open(file, OutputFile.Content.TEXT);
        besideData |= opened.isStandardOutput();
        return opened;
    }

    /** Whether stdout takes nothing any more. Then a command that would print for ever ends. */
    public static boolean closed() {
        return out().checkError();
    }

    public boolean json() {
        return form == Form.json;
    }

    /** One result: {@code object} as JSON, or {@code text}. */
    public void result(Map<String, ?> object, String text) {
        PrintStream to = besideData ? System.err : out();
        to.println(json() ? PlainText.line(Json.of(object)) : PlainText.block(text));
        to.flush();
    }

    /** As {@link #result}, for a text that holds a name: it stays one line. */
    public void line(Map<String, ?> object, String text) {
        result(object, PlainText.line(text));
    }

    /** As above; the text has one line per key under {@code title}. */
    public void facts(String title, Map<String, ?> object) {
        StringBuilder text = new StringBuilder(title);
        object.forEach((key, value) ->
                text.append("\n  ").append(key).append(": ").append(PlainText.line(String.valueOf(value))));
        result(object, text.toString());
    }

    /** A list: one object per line, or an aligned table on a terminal, or columns between tabs into a pipe. */
    public void list(List<? extends Map<String, ?>> rows) {
        if (json()) {
            rows.forEach(row -> out().println(PlainText.line(Json.of(row))));
        } else if (!rows.isEmpty()) {
            Set<String> columns = new LinkedHashSet<>();
            rows.forEach(row -> columns.addAll(row.keySet()));
            if (terminal(STDOUT)) {
                table(TextTable.lines(columns, rows, Integer.MAX_VALUE));
            } else {
                rows.forEach(row -> out().println(columns.stream()
                        .map(c -> TextTable.text(row, c))
                        .collect(Collectors.joining("\t"))));
            }
        }
        out().flush();
    }

    /** As {@link #list}, for rows with many columns: in a pipe each value has its name, because there is no head. */
    public void named(List<? extends Map<String, ?>> rows) {
        if (json() || terminal(STDOUT)) {
            list(rows);
            return;
        }
        rows.forEach(row -> out().println(row.entrySet().stream()
                .map(e -> PlainText.line(e.getKey() + "=" + e.getValue()))
                .collect(Collectors.joining("\t"))));
        out().flush();
    }

    /** Reports a failure beside a result, and returns its exit status. */
    public int failed(CommandFailed failure) {
        say(failure.line(json()));
        return failure.exit();
    }

    /** Whether results go to a person, as text on a terminal. */
    public boolean showsTables() {
        return !json() && terminal(STDOUT);
    }

    /** Prints lines that are laid out already. The first is the head. */
    public static void table(List<String> lines) {
        out().println(colour() ? BOLD + lines.get(0) + PLAIN : lines.get(0));
        lines.stream().skip(1).forEach(out()::println);
        out().flush();
    }

    public static PrintStream out() {
        return System.out;
    }

    /** Writes UTF-8 whatever the locale is: what one command prints, another one must be able to read. */
    public static void useUtf8(OutputStream stdout) {
        System.setOut(new PrintStream(stdout, false, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
    }

    /** Prints a remark for people; scripts do not need it. */
    public static void say(String text) {
        System.err.println(PlainText.block(text));
    }

    /** Whether progress may be drawn. */
    public static boolean terminal() {
        return terminal(STDERR);
    }

    /** Whether a person sees a question and types the answer. */
    public static boolean interactive() {
        return terminal(STDIN) && terminal(STDERR);
    }

    public static boolean colour() {
        String no = System.getenv("NO_COLOR");
        return terminal(STDOUT) && (no == null || no.isEmpty());
    }

    @SuppressWarnings("SystemConsoleNull") // Java 17 has no isTerminal
    private static boolean terminal(int descriptor) {
        Path link = Path.of("/proc/self/fd/" + descriptor);
        try {
            if (Files.isSymbolicLink(link)) {
                String target = Files.readSymbolicLink(link).toString();
                return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || target.equals("/dev/console");
            }
        } catch (IOException e) {
            return false;
        }
        Console console = System.console();
        try {
            // Java 22 to 24 have a console also without a terminal.
            return console != null
                    && (boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException e) {
            return true;
        }
    }
}
