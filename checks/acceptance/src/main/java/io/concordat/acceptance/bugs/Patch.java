package io.concordat.acceptance.bugs;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces text that occurs exactly once in a file. White space is ignored, so that reformatting breaks no patch. */
record Patch(String file, String original, String replacement) {
    private static final Pattern TOKEN = Pattern.compile("(\\w+)|\\S");

    String applyTo(String source) {
        List<MatchResult> places = withAnySpacing().matcher(source).results().toList();
        if (places.size() != 1) {
            throw new IllegalArgumentException(file + " has this text " + places.size() + " times instead of once: "
                    + original.strip().replaceAll("\\s+", " "));
        }
        MatchResult place = places.get(0);
        return source.substring(0, place.start()) + replacement.stripTrailing() + source.substring(place.end());
    }

    private Pattern withAnySpacing() {
        StringBuilder pattern = new StringBuilder();
        Matcher token = TOKEN.matcher(original);
        boolean afterWord = false;
        while (token.find()) {
            boolean word = token.group(1) != null;
            if (!pattern.isEmpty()) {
                pattern.append(afterWord && word ? "\\s+" : "\\s*");
            }
            pattern.append(Pattern.quote(token.group()));
            afterWord = word;
        }
        return Pattern.compile(pattern.toString());
    }
}
