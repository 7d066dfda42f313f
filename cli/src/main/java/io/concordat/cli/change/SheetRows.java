package io.concordat.cli.change;

import io.concordat.cli.CommandFailed;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the rows that a spreadsheet shows otherwise than {@link ClientTable} would read them. A sheet has cells, which
 * may be empty or hold line breaks and {@code #}, whereas the table has words and comments. All rows have plain spaces
 * and tabs, and no indentation.
 */
final class SheetRows {
    /** Such as {@code #N/A}, {@code #REF!} and {@code #NAME?}. Spreadsheets translate them. */
    private static final String ERROR_VALUE =
            "\"?#(?:[\u00a1\u00bf]?\\p{Lu}[\\p{Lu}\\d/_.]*+[!?]|\\p{Lu}/\\p{Lu}|NV)\"?";

    private static final String RIGHTS = "\"?(?i:(?:all|none)\\b|read:|write:)";

    private static final Pattern OPEN_QUOTE = Pattern.compile("(?:^|\t|^[^#]* (?=\"#))\"[^\"]*+(?:\"\"[^\"]*+)*+$");
    private static final Pattern CLOSED_CELL = Pattern.compile("(?<=^|\t)\"[^\"]*+(?:\"\"[^\"]*+)*+\"");
    private static final Pattern ERROR_AS_NAME = Pattern.compile(ERROR_VALUE + " *+\t\\s*+(?:#|" + RIGHTS + ")");
    private static final Pattern HASH_IN_RIGHTS = Pattern.compile("[^#\\s]\\S*+ *+\t\\s*+[^#\t][^\t]* #[^\t]*+\t");
    private static final Pattern EMPTY_SECOND_CELL = Pattern.compile("\\S++ *+\t *+\t");
    private static final Pattern FULL_SECOND_CELL = Pattern.compile("\\S++ *+\t *+\\S");
    private static final Pattern RIGHTS_COLUMN = Pattern.compile("(?i)\"?(?:# *+)?name\"? *+\t *+\"?rights\\b");

    private static final Pattern HIDDEN_ROW = Pattern.compile("\"?#\\p{Lu}[^\\p{Ll}\\s]*+\\s++" + RIGHTS);
    private static final Pattern CUT_PREFIX =
            Pattern.compile("[^#\\s]\\S*+\\s++[^#\t]*:[^#\\s]*+ ++#(?:\\S|[^\t]*,(?:read|write):)");
    private static final Pattern ODD_LINE_BREAK = Pattern.compile("\\v\\s*+\\S");

    private final boolean rightsInSecondCell;

    /** People align columns with several tabs. Only a heading, or rows of equal length, show that each ends a cell. */
    SheetRows(List<String> rows) {
        List<String> keys = rows.stream()
                .filter(row -> !row.isEmpty() && !row.startsWith("#") && !row.startsWith("\"#"))
                .toList();
        long lengths = keys.stream()
                .map(row -> row.chars().filter(c -> c == '\t').count())
                .distinct()
                .count();
        rightsInSecondCell = rows.stream().anyMatch(row -> begins(row, RIGHTS_COLUMN))
                || (lengths == 1 && keys.stream().anyMatch(row -> begins(row, FULL_SECOND_CELL)));
    }

    /** Throws if the row would give a key other rights than the sheet shows. */
    void check(String row) {
        if (OPEN_QUOTE.matcher(CLOSED_CELL.matcher(row).replaceAll("cell")).find()) {
            throw CommandFailed.usage(
                    "a quote stays open, so the next lines of that cell would become rows",
                    "cells without line breaks");
        }
        if (begins(row, ERROR_AS_NAME)) {
            throw CommandFailed.usage("its name is a spreadsheet's error value", "the key's name, or no such row");
        }
        if (begins(row, HASH_IN_RIGHTS)) {
            throw CommandFailed.usage(
                    "its RIGHTS cell contains ' #', which would cut off the rest",
                    "a tab before a comment, or `client grant` for a prefix with a space");
        }
        if (rightsInSecondCell && !row.matches("(?s)\"?#.*") && begins(row, EMPTY_SECOND_CELL)) {
            throw CommandFailed.usage("its RIGHTS cell is empty", "the rights, or none, after a single tab");
        }
    }

    /** Why a comment in the row may not be meant as one. */
    static Optional<String> doubt(String row) {
        if (begins(row, HIDDEN_ROW)) {
            return Optional.of("it is skipped as a comment, but may have an error value in place of a name");
        }
        if (begins(row, CUT_PREFIX)) {
            return Optional.of("its last prefix ends before ' #', which starts a comment");
        }
        return ODD_LINE_BREAK.matcher(row).find()
                ? Optional.of("its comment goes on after an unusual line break, and may hide a row")
                : Optional.empty();
    }

    private static boolean begins(String row, Pattern pattern) {
        return pattern.matcher(row).lookingAt();
    }
}
