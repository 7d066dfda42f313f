package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.history.EdnReader;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.Edn.EdnException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the parts of a value in its EDN or JSON text, which may be cut off. */
final class SourceText {
    private static final String STRING = "\"(?:[^\"\\\\]++|\\\\.)*+\"?";
    private static final String NUMBER = "(?<![\\w./+-])[+-]?\\d(?:[\\w/+-]|\\.\\d)*+";
    private static final Pattern GAP = Pattern.compile(STRING + "|\\\\.|((?:\\s|;.*+)++)");
    private static final Pattern BRACKET = Pattern.compile(STRING + "|\\\\.|([\\[({])|([\\])}])");
    private static final Pattern STEP = Pattern.compile("[\\[(] ?\"?:?(?:r|read|w|write|append)[\", ]");
    private static final Pattern LITERAL =
            Pattern.compile("(?:#[a-zA-Z][\\w./-]*+ ?)?(?:" + STRING + "|" + NUMBER + ")");

    private SourceText() {}

    /** Outside of strings, each run of white space and comments becomes one blank. */
    static String inOneLine(String text) {
        return GAP.matcher(text).replaceAll(found -> found.group(1) == null ? "$0" : " ");
    }

    /** The steps of a transaction, which stand within so many brackets. */
    static List<String> steps(String text, int depth) {
        List<String> forms = new ArrayList<>();
        int open = 0;
        int start = 0;
        Matcher bracket = BRACKET.matcher(text);
        while (bracket.find()) {
            if (bracket.group(1) != null && open++ == depth) {
                start = bracket.start();
            } else if (bracket.group(2) != null && --open == depth) {
                forms.add(text.substring(start, bracket.end()));
            }
        }
        if (open > depth) {
            forms.add(text.substring(start));
        }
        return forms.stream().filter(form -> STEP.matcher(form).lookingAt()).toList();
    }

    /** Writes each number and string of a sentence as the quotations do, unless they disagree. */
    static String respelled(String sentence, List<String> quotations) {
        Map<String, String> spellings = new HashMap<>();
        for (String quotation : quotations) {
            LITERAL.matcher(quotation).results().forEach(literal -> {
                String usual = usualSpelling(literal.group());
                spellings.merge(usual, literal.group(), (one, other) -> one.equals(other) ? one : usual);
            });
        }
        return LITERAL.matcher(sentence)
                .replaceAll(found -> Matcher.quoteReplacement(spellings.getOrDefault(found.group(), found.group())));
    }

    private static String usualSpelling(String literal) {
        try {
            return Edn.write(EdnReader.parse(literal));
        } catch (EdnException e) {
            return literal;
        }
    }
}
