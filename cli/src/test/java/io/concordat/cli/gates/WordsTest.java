package io.concordat.cli.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** One word for each thing: code, comments, messages and documentation use the terms of {@code docs/glossary.md}. */
class WordsTest {
    /** What the glossary calls differently, and what programs do not do. */
    private static final String RETIRED =
            "whoever|whomever|nobody|somebody|anybody|amnesiac?|liars?|lie|lies|lied|lying|wish|wishes"
                    + "|deeds?|treason|conspiracy|confess(es|ed)?|doubts?|doubted|desks?|newcomers?|patience"
                    + "|lineage|cloak|strangers?|life|lives|hears?|heard|believe[sd]?|remember(s|ed|ing)?|forget"
                    + "|forgets|forgotten|knows|stands|suffers?|accuse[sd]?|accusations?|polite|goes on|is told"
                    + "|are told|was told|good again|made good|traitors?|for good|in vain"
                    + "|flaws?|scribe|flawless|brief|troubles?|mend(s|ed)?|namesakes?";

    private static final Pattern WORD = Pattern.compile("\\b(" + RETIRED + ")\\b");
    /** Names of settings, which users have in their files, and of fixed quotations. */
    private static final Pattern ALLOWED = Pattern.compile("session-life(-seconds)?|sessionLife\\w*|SESSION_LIFE\\w*");

    @Test
    void retiredWordsStayRetired() {
        Path root = SourceTree.root();
        List<String> found = new ArrayList<>();
        for (Path file : SourceTree.files(root, ".java", ".proto", ".md", ".sh", ".txt")) {
            String name = root.relativize(file).toString();
            if (!name.endsWith("glossary.md") && !name.endsWith("WordsTest.java")) {
                int number = 0;
                for (String line : SourceTree.read(file).lines().toList()) {
                    number++;
                    for (String word : retired(line)) {
                        found.add(name + ":" + number + ": " + word);
                    }
                }
            }
        }
        Exceptions exceptions = Exceptions.read("word");
        assertThat(exceptions.beyond(found)).as("see docs/glossary.md").isEmpty();
        assertThat(exceptions.unused()).isEmpty();
    }

    @Test
    void wordsAreFoundInsideNames() {
        assertThat(retired("boolean withLiars = P05_aLiarIsCaught();")).hasSize(2);
        assertThat(retired("replies, earliest, supplies, limits.session-life-seconds"))
                .isEmpty();
        assertThat(retired("Then it goes on.")).containsExactly("goes on");
    }

    private static List<String> retired(String line) {
        String words = ALLOWED.matcher(line)
                .replaceAll("")
                .replaceAll("(?<=[a-z0-9])(?=[A-Z])", " ")
                .replace('_', ' ')
                .toLowerCase(Locale.ROOT);
        Matcher matcher = WORD.matcher(words);
        List<String> found = new ArrayList<>();
        while (matcher.find()) {
            found.add(matcher.group());
        }
        return found;
    }
}
