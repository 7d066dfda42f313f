package io.concordat.cli.proof;

import io.concordat.text.internal.MailedText;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the JSON objects in a file that may have been mailed. No value of a proof contains a brace or a line break, so
 * wrapped rows can be joined. Only whole rows without a brace are skipped, so a damaged proof is never overlooked.
 */
final class ProofText {
    private static final Pattern ENCODED = Pattern.compile(
            "(?im)^Content-(Type: *(text/html|multipart/)|Transfer-Encoding: *(base64|quoted-printable))"
                    + "|<(html|body|div|p|pre|br)[ />]|&quot;");
    private static final Pattern MARKUP = Pattern.compile("[<&=]");

    private ProofText() {}

    /** Whether this is HTML, or a mail with more than plain text. Such parts are not decoded. */
    static boolean hasEncodedParts(String text) {
        return ENCODED.matcher(text).find();
    }

    /** A mail program may put tags, entities and escapes such as {@code =0A} even inside a long value. */
    static boolean hasMarkup(String object) {
        return MARKUP.matcher(object).find();
    }

    /** At least one text. Each is still to be parsed. */
    static List<String> objects(String text) {
        List<String> found = new ArrayList<>();
        StringBuilder object = new StringBuilder();
        long depth = 0;
        for (Iterator<String> rows = MailedText.rows(text).iterator(); rows.hasNext(); ) {
            String row = rows.next();
            long opened = row.chars().filter(c -> c == '{').count();
            long closed = row.chars().filter(c -> c == '}').count();
            if (depth + opened + closed > 0) {
                object.append(row);
                depth = Math.max(0, depth + opened - closed);
                if (depth == 0) {
                    found.add(object.toString());
                    object.setLength(0);
                }
            }
        }
        if (depth > 0 || found.isEmpty()) {
            found.add(object.toString());
        }
        return found;
    }
}
