package io.concordat.cli.internal;

import io.concordat.text.internal.ControlCharacters;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes names that users chose so that they cannot add rows, move the cursor or become markup. */
public final class PlainText {
    private PlainText() {}

    /** One line, with control characters escaped as in JSON. A line of JSON keeps its meaning. */
    public static String line(String text) {
        return ControlCharacters.escape(text);
    }

    /** As {@link #line}, but line feeds and tabs stay. */
    public static String block(String text) {
        return Pattern.compile("[^\n\t]+").matcher(text).replaceAll(run -> Matcher.quoteReplacement(line(run.group())));
    }

    /** As {@link #line}, broken into lines of at most {@code width} characters. All but the first are indented. */
    public static List<String> wrapped(String text, int width) {
        List<String> lines = new ArrayList<>();
        int room = width - 2;
        Matcher piece =
                Pattern.compile(".{1," + room + "}( |$)|.{" + room + "}").matcher(line(text));
        while (piece.find()) {
            lines.add((lines.isEmpty() ? "" : "  ") + piece.group().strip());
        }
        return lines;
    }

    /** Leaves out the middle of a longer text, because names often differ only at their ends. */
    public static String shortened(String text, int length) {
        return text.length() <= length
                ? text
                : text.substring(0, (length - 1) / 2) + "…" + text.substring(text.length() - length / 2);
    }

    /** A label between quotes in a Mermaid diagram, where HTML, Markdown and directives would apply. */
    public static String mermaid(String text) {
        StringBuilder out = new StringBuilder();
        line(text).codePoints().forEach(c -> {
            if (Character.isLetterOrDigit(c) || " ./-".indexOf(c) >= 0) {
                out.appendCodePoint(c);
            } else {
                out.append(c == '"' ? "#quot;" : "#" + c + ";");
            }
        });
        return out.toString();
    }
}
