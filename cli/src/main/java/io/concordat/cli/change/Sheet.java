package io.concordat.cli.change;

import static io.concordat.cli.change.TableRow.refusal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/**
 * The file of {@code client apply} as a spreadsheet exports it. Its headings tell the separator and the columns. Titles
 * and other columns are skipped, unless they may be meant to decide about a key.
 */
final class Sheet {
    private static final String NAME = "NAME";
    private static final String RIGHTS = "RIGHTS";
    private static final String LINE_FILE = "LINE-FILE";

    private static final Pattern ERROR_VALUE = Pattern.compile(TableRow.ERROR_VALUE);
    private static final Pattern HAS_RIGHTS = Pattern.compile("(?<![^\\s,;\"])" + TableRow.RIGHTS);

    private static final String WHOLE_CELL = "(?:^|[\\t,;\"]) *+(?:all|none) *+(?:$|[\\t,;\"#])";
    private static final String AFTER_NAME = "^\\h*+\\S++\\h++(?:all|none)(?:\\h*+$|\\h++#|\\h.*[./]\\w)";
    /** The words all and none count only where a row would have them, and not as in "Keys of all partners". */
    private static final Pattern RIGHTS_IN_TEXT =
            Pattern.compile("(?im)(?<![^\\s,;\"])(?:read|write):|" + WHOLE_CELL + "|" + AFTER_NAME);

    private static final Pattern RIGHT_IN_NOTE = Pattern.compile("(?i)(?:^|\\b(?=\\w++:\\S))(?:read|write):");
    /** People align columns with several tabs, which end no cells. */
    private static final Pattern ALIGNED_HEADINGS =
            Pattern.compile("NAME\t(?:\t++RIGHTS(?:\t++LINE-FILE)?|RIGHTS\t\t++LINE-FILE)\t*+");

    private final Path file;
    private final Cells cells;
    private final int headingRow;
    private final List<String> headings;
    private final int nameColumn;
    private final int rightsColumn;
    private final int lineColumn;

    /** @param complete false if the row after the last one has a quote that stays open */
    record Cells(List<List<String>> rows, boolean complete) {
        static Cells of(String text, char separator) throws IOException {
            CSVFormat format = CSVFormat.EXCEL
                    .builder()
                    .setDelimiter(separator)
                    .setIgnoreSurroundingSpaces(true)
                    .setLenientEof(false)
                    .get();
            List<List<String>> rows = new ArrayList<>();
            try (CSVParser parser = CSVParser.parse(text, format)) {
                for (CSVRecord row : parser) {
                    rows.add(row.stream().map(String::strip).toList());
                }
            } catch (UncheckedIOException openQuote) {
                return new Cells(rows, false);
            }
            return new Cells(rows, true);
        }

        void requireComplete() {
            if (!complete) {
                throw refusal(rows.size() + 1, "a quote stays open", "a quote at the end of that cell");
            }
        }
    }

    private Sheet(Path file, Cells cells, int headingRow) {
        this.file = file;
        this.cells = cells;
        this.headingRow = headingRow;
        this.headings = headingsIn(cells.rows.get(headingRow));
        this.nameColumn = headings.indexOf(NAME);
        this.rightsColumn = headings.indexOf(RIGHTS);
        boolean third = !headings.contains(LINE_FILE)
                && rightsColumn == 1
                && cell(headings, 2).isEmpty();
        this.lineColumn = third ? 2 : headings.indexOf(LINE_FILE);
    }

    /** Empty if no row of {@code text} has the headings. */
    static Optional<Sheet> of(Path file, String text) throws IOException {
        for (char separator : "\t,;".toCharArray()) {
            Cells cells = Cells.of(text, separator);
            for (int i = 0; i < cells.rows.size(); i++) {
                List<String> headings = headingsIn(cells.rows.get(i));
                if (headings.contains(NAME) && headings.contains(RIGHTS)) {
                    // Aligned text may have a comment such as "# name, rights, file".
                    boolean prose = separator != '\t'
                            && cells.rows.get(i).get(0).startsWith("#")
                            && cells.rows.stream().skip(i + 1L).anyMatch(Sheet::isAlignedRow);
                    boolean aligned = separator == '\t'
                            && ALIGNED_HEADINGS
                                    .matcher(String.join("\t", headings))
                                    .matches();
                    return prose || aligned ? Optional.empty() : Optional.of(new Sheet(file, cells, i));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isAlignedRow(List<String> row) {
        return AlignedText.KEY_ROW.matcher(cell(row, 0)).lookingAt();
    }

    private static List<String> headingsIn(List<String> row) {
        List<String> headings = new ArrayList<>();
        for (String cell : row) {
            String word = headings.isEmpty() && cell.startsWith("#")
                    ? cell.substring(1).strip()
                    : cell;
            headings.add(word.toUpperCase(Locale.ROOT).replace(' ', '-').replace('_', '-'));
        }
        return headings;
    }

    List<TableRow> rows() {
        cells.requireComplete();
        for (String heading : List.of(NAME, RIGHTS, LINE_FILE)) {
            if (headings.indexOf(heading) != headings.lastIndexOf(heading)) {
                throw refusal(headingRow + 1, "two columns have the heading " + heading, "only one");
            }
        }
        List<TableRow> rows = new ArrayList<>();
        for (int i = 0; i < cells.rows.size(); i++) {
            List<String> row = cells.rows.get(i);
            requireNoHiddenRow(i + 1, row);
            if (i < headingRow) {
                requireTitle(i + 1, row);
            } else if (!headingsIn(row).equals(headings)) {
                read(i + 1, row).ifPresent(rows::add);
            }
        }
        return rows;
    }

    private static void requireNoHiddenRow(int number, List<String> row) {
        for (String cell : row) {
            String[] lines = cell.split("\\R", 2);
            if (lines.length > 1 && RIGHTS_IN_TEXT.matcher(lines[1]).find()) {
                throw refusal(
                        number,
                        "a cell names rights after a line break, so a quote stays open or it may hide a row",
                        "cells without line breaks");
            }
        }
    }

    private static void requireTitle(int number, List<String> row) {
        if (!cell(row, 0).startsWith("#")
                && row.stream().anyMatch(cell -> RIGHTS_IN_TEXT.matcher(cell).find())) {
            throw refusal(number, "it names rights above the headings", "the headings first, or # before a title");
        }
    }

    /** Empty for a comment, and for a row that has only notes. */
    private Optional<TableRow> read(int number, List<String> row) {
        String name = cell(row, nameColumn);
        String rights = cell(row, rightsColumn);
        String line = cell(row, lineColumn);
        boolean namesRights = HAS_RIGHTS.matcher(rights).lookingAt() || rights.startsWith("#");
        if (ERROR_VALUE.matcher(name).matches() && namesRights) {
            throw refusal(number, "its name is a spreadsheet's error value", "the key's name, or no such row");
        }
        if (name.startsWith("#") || (name.isEmpty() && rights.startsWith("# "))) {
            return Optional.empty();
        }
        if (namesRights && nameColumn != 0 && rightsColumn != 0 && cell(row, 0).startsWith("# ")) {
            throw refusal(number, "it begins with #, but its NAME does not", "# before the name to skip the row");
        }
        if (ERROR_VALUE.matcher(line).matches()) {
            throw refusal(number, "its LINE-FILE is a spreadsheet's error value", "a file, or an empty cell");
        }
        for (int column = 0; column < row.size(); column++) {
            if (column != nameColumn && column != rightsColumn && column != lineColumn) {
                requireNote(number, column, row.get(column));
            }
        }
        String lineFile = AlignedText.COMMENT.split(line, 2)[0].strip();
        if (name.isEmpty() && rights.isEmpty() && lineFile.isEmpty()) {
            return Optional.empty();
        }
        if (rights.isEmpty()) {
            throw refusal(number, "its RIGHTS cell is empty", "the rights, or none, in the column RIGHTS");
        }
        return Optional.of(new TableRow(number, name, rights, lineFile));
    }

    private void requireNote(int number, int column, String cell) {
        if (cell.isEmpty() || cell.startsWith("#")) {
            return;
        }
        String heading = cell(cells.rows.get(headingRow), column);
        String where = heading.isEmpty() ? "column " + (column + 1) : "the column '" + heading + "'";
        if (RIGHT_IN_NOTE.matcher(cell).find()) {
            throw refusal(number, where + " has a right", "all rights in the cell RIGHTS, in quotes if it has commas");
        }
        if (heading.isEmpty()) {
            throw refusal(number, where + " has no heading", "a heading for it, or quotes around a cell with commas");
        }
        if (lineColumn < 0 && isFile(cell)) {
            throw refusal(number, where + " names a file", "the heading LINE-FILE, or # before a note");
        }
    }

    private boolean isFile(String cell) {
        try {
            return Files.isRegularFile(file.resolveSibling(cell));
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static String cell(List<String> row, int column) {
        return column >= 0 && column < row.size() ? row.get(column) : "";
    }
}
