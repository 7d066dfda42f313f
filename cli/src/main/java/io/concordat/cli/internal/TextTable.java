package io.concordat.cli.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Aligns rows under the names of their columns. */
public final class TextTable {
    private static final String GAP = "  ";

    private TextTable() {}

    /** The head and the rows. To fit into {@code width}, the longest texts lose their middle. Numbers stay whole. */
    public static List<String> lines(Collection<String> names, List<? extends Map<String, ?>> rows, int width) {
        List<Column> columns =
                names.stream().map(name -> new Column(name, rows)).toList();
        int needed =
                columns.stream().mapToInt(column -> column.width + GAP.length()).sum() - GAP.length();
        for (; needed > width; needed--) {
            columns.stream()
                    .filter(column -> column.width > column.leastWidth)
                    .max(Comparator.comparingInt(column -> column.width))
                    .ifPresent(column -> column.width--);
        }
        return IntStream.rangeClosed(0, rows.size())
                .mapToObj(line -> columns.stream()
                        .map(column -> column.fitted(line))
                        .collect(Collectors.joining(GAP))
                        .stripTrailing())
                .toList();
    }

    /** One value on one line; empty if the row lacks it. */
    public static String text(Map<String, ?> row, String column) {
        return row.containsKey(column) ? PlainText.line(String.valueOf(row.get(column))) : "";
    }

    private static final class Column {
        private final List<String> cells = new ArrayList<>();
        private final int leastWidth;
        private int width;

        Column(String name, List<? extends Map<String, ?>> rows) {
            cells.add(name);
            for (Map<String, ?> row : rows) {
                String text = text(row, name);
                cells.add(name.endsWith("Hash") && text.length() > 16 ? text.substring(0, 16) + "…" : text);
            }
            width = cells.stream().mapToInt(String::length).max().orElse(0);
            leastWidth = rows.stream().anyMatch(row -> row.get(name) instanceof Number) ? width : name.length();
        }

        String fitted(int line) {
            String cell = PlainText.shortened(cells.get(line), width);
            return cell + " ".repeat(width - cell.length());
        }
    }
}
