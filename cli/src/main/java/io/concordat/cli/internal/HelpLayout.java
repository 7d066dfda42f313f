package io.concordat.cli.internal;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Fits the help into 80 columns. Picocli only aligns it, because it would break lines inside {@code cluster.toml}, and
 * wrap an example so that it cannot be pasted into a shell.
 */
public final class HelpLayout {
    private static final int WIDTH = 80;
    private static final int UNWRAPPED = 2_000;
    private static final int WIDEST_OPTION = 20;
    private static final Pattern COLOUR = Pattern.compile("\\e\\[[0-9;]*m");

    /** What precedes the text of a line: an indent, the name in a row of a table, or the command in the synopsis. */
    private static final Pattern MARGIN = Pattern.compile(" {7,}| +(-\\w, |\\S+ -- )?\\S+ +|Usage: [^\\[]*");

    private HelpLayout() {}

    /** Applies to the subcommands that the program has by now. */
    public static void apply(CommandLine program) {
        program.setUsageHelpWidth(UNWRAPPED).setUsageHelpLongOptionsMaxWidth(WIDEST_OPTION);
        Map<String, IHelpSectionRenderer> sections = program.getHelpSectionMap();
        sections.remove(UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING);
        sections.put(UsageMessageSpec.SECTION_KEY_SYNOPSIS, CommandLine.Help::fullSynopsis);
        sections.replaceAll((key, section) -> help -> section.render(help)
                .lines()
                .map(line -> key.equals(UsageMessageSpec.SECTION_KEY_FOOTER) && line.startsWith("  ")
                        ? example(line.strip())
                        : text(line))
                .collect(Collectors.joining()));
        program.setHelpSectionMap(sections);
    }

    private static String text(String line) {
        Matcher margin = MARGIN.matcher(plain(line));
        return wrap(line.split(" ", -1), "", margin.lookingAt() ? margin.end() : 0);
    }

    /** Two or more spaces separate the command from its explanation, if it has one. */
    private static String example(String line) {
        String[] parts = line.split(" {2,}", 2);
        String comment = parts.length == 2 ? "  # " + parts[1] + System.lineSeparator() : "";
        return comment + wrap(("  " + parts[0]).split(line.contains(" && ") ? " (?=&& )" : " (?=--)", -1), " \\", 6);
    }

    private static String wrap(String[] words, String continued, int indent) {
        StringBuilder lines = new StringBuilder(words[0]);
        int column = plain(words[0]).length();
        for (int i = 1; i < words.length; i++) {
            int length = plain(words[i]).length();
            boolean fits = column + 1 + length + continued.length() <= WIDTH;
            lines.append(fits ? " " : continued + System.lineSeparator() + " ".repeat(indent));
            lines.append(words[i]);
            column = (fits ? column + 1 : indent) + length;
        }
        return lines + System.lineSeparator();
    }

    private static String plain(String text) {
        return COLOUR.matcher(text).replaceAll("");
    }
}
