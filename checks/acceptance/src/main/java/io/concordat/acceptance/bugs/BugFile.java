package io.concordat.acceptance.bugs;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a file of planted bugs. Unknown lines are errors, because a typing mistake must not switch off a check. */
final class BugFile {
    private static final Pattern START = Pattern.compile("(?m)^(?=bug )");
    private static final Pattern TITLE = Pattern.compile("bug ([A-Z]\\d+[a-z]?): (.+\\.)\\n");
    private static final Pattern PART = Pattern.compile("(#.*)?\\n"
            + "|(?<key>from|test|sim|breaks): (?<value>.+)\\n"
            + "|--- (?<file>\\S+)\\n"
            + "|(?s:<<<\\n(?<original>.*?)\\n===\\n(?<replacement>.*?)(?<=\\n)>>>\\n)");

    private BugFile() {}

    static List<Bug> parse(String module, String text) {
        return START.splitAsStream(text + "\n")
                .filter(entry -> !entry.lines().allMatch(line -> line.isEmpty() || line.startsWith("#")))
                .map(entry -> parseBug(module, entry))
                .toList();
    }

    private static Bug parseBug(String module, String entry) {
        Matcher title = TITLE.matcher(entry);
        require(title.lookingAt(), "expected 'bug ID: A sentence.' at: " + firstLine(entry));
        String id = title.group(1);
        Map<String, List<String>> words = new HashMap<>();
        List<Patch> patches = new ArrayList<>();
        String file = "";
        Matcher part = PART.matcher(entry);
        for (int at = title.end(); at < entry.length(); at = part.end()) {
            require(
                    part.region(at, entry.length()).lookingAt(),
                    id + " cannot be read at: " + firstLine(entry.substring(at)));
            if (part.group("key") != null) {
                words.computeIfAbsent(part.group("key"), key -> new ArrayList<>())
                        .addAll(List.of(part.group("value").split(" +")));
            } else if (part.group("file") != null) {
                file = part.group("file");
            } else if (part.group("original") != null) {
                require(!file.isEmpty(), id + " needs a line '--- FILE' before its patch");
                patches.add(new Patch(file, part.group("original"), part.group("replacement")));
            }
        }
        require(!patches.isEmpty(), id + " has no patch");
        require(words.containsKey("test") || words.containsKey("sim"), id + " needs a line 'test:' or 'sim:'");
        require(words.containsKey("breaks") || !words.containsKey("sim"), id + " needs a line 'breaks:'");
        return new Bug(
                id,
                module,
                title.group(2),
                words.getOrDefault("test", List.of()),
                words.getOrDefault("sim", List.of()),
                words.getOrDefault("breaks", List.of()),
                patches);
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
