package io.concordat.cli.change;

import static io.concordat.cli.change.TableRow.refusal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file of {@code client apply} as people type it: {@code NAME RIGHTS [LINE-FILE]}, comments after {@code #}. */
final class AlignedText {
    static final String FORM = "NAME RIGHTS [LINE-FILE], with spaces or tabs between them, or a sheet with the"
            + " headings NAME and RIGHTS";

    static final Pattern COMMENT = Pattern.compile("(?<!\\S)\"?#");
    static final Pattern KEY_ROW = Pattern.compile("[^#\\s]++\\s++" + TableRow.RIGHTS);

    private static final Pattern ERROR_AS_NAME =
            Pattern.compile("\"?" + TableRow.ERROR_VALUE + "\\s++\"?(?:#|" + TableRow.RIGHTS + ")");

    /** A comment that follows a prefix without a tab, and reads like the rest of that prefix or its cell. */
    private static final Pattern REST_OF_PREFIX = Pattern.compile("^#\\S|\t|, *+(?i:read|write):");

    /** People type spaces around a comma. */
    private static final Pattern COLUMNS = Pattern.compile("(\\S++) ++(\"[^\"]*+\"|\\S.*?(?<![, ]))(?: ++([^,].*))?");

    private AlignedText() {}

    static List<TableRow> rows(String text) throws IOException {
        requireNoSheet(Sheet.Cells.of(text, '\t'));
        List<TableRow> rows = new ArrayList<>();
        int number = 0;
        for (String line : text.lines().map(String::strip).toList()) {
            number++;
            String words = withoutComment(number, line).replace('\t', ' ').strip();
            if (!words.isEmpty() && !isHeading(number, words)) {
                rows.add(read(number, words));
            }
        }
        return rows;
    }

    /** A sheet with tabs that has lost its headings must not show other rows than are read here. */
    private static void requireNoSheet(Sheet.Cells cells) {
        List<List<String>> all = cells.rows();
        List<List<String>> keys = all.stream().filter(AlignedText::isKey).toList();
        boolean columns = keys.stream().map(List::size).distinct().count() == 1
                && keys.stream().anyMatch(row -> row.size() > 2 && !row.get(1).isEmpty());
        for (int i = 0; i < all.size(); i++) {
            List<String> row = all.get(i);
            if (row.stream().anyMatch(cell -> cell.lines().count() > 1)) {
                throw refusal(
                        i + 1,
                        "a quote stays open, so the next lines of that cell would become rows",
                        "cells without line breaks");
            }
            if (columns && isKey(row) && row.get(1).isEmpty()) {
                throw refusal(i + 1, "its RIGHTS cell is empty", "the rights, or none, after a single tab");
            }
        }
        cells.requireComplete();
    }

    private static boolean isKey(List<String> row) {
        return !row.get(0).isEmpty() && !row.get(0).startsWith("#");
    }

    private static String withoutComment(int number, String line) {
        if (ERROR_AS_NAME.matcher(line).lookingAt()) {
            throw refusal(number, "its name is a spreadsheet's error value", "the key's name, or a space after #");
        }
        Matcher start = COMMENT.matcher(line);
        if (!start.find()) {
            return line;
        }
        String before = line.substring(0, start.start());
        String comment = line.substring(start.start());
        if (comment.startsWith("\"") && comment.chars().filter(c -> c == '"').count() % 2 == 1) {
            throw refusal(number, "a quote stays open", "a quote at the end of that comment");
        }
        String words = before.stripTrailing();
        String last = words.substring(Math.max(words.lastIndexOf(' '), words.lastIndexOf('\t')) + 1);
        if (TableRow.SINGLE_RIGHT.matcher(last).find()
                && before.indexOf('\t', words.length()) < 0
                && REST_OF_PREFIX.matcher(comment).find()) {
            throw refusal(
                    number,
                    "its last prefix may go on after ' #', which starts a comment",
                    "a tab before a comment or a space after #, or `client grant` for a prefix with a space");
        }
        return before;
    }

    private static boolean isHeading(int number, String words) {
        List<String> headings =
                List.of(words.toUpperCase(Locale.ROOT).replace("\"", "").split(" ++"));
        if (!headings.contains("NAME") || !headings.contains("RIGHTS")) {
            return false;
        }
        if (headings.indexOf("NAME") != 0 || headings.indexOf("RIGHTS") != 1) {
            throw refusal(number, "its headings do not begin with NAME RIGHTS", FORM);
        }
        return true;
    }

    private static TableRow read(int number, String words) {
        Matcher columns = COLUMNS.matcher(words);
        if (!columns.matches()) {
            throw refusal(number, "its rights are missing, incomplete, or not in a column of their own", FORM);
        }
        String line = columns.group(3) == null ? "" : columns.group(3);
        return new TableRow(number, unquoted(columns.group(1)), unquoted(columns.group(2)), unquoted(line));
    }

    private static String unquoted(String cell) {
        return cell.matches("\"[^\"]*\"") ? cell.substring(1, cell.length() - 1).strip() : cell;
    }
}
