package io.concordat.node.internal.founding;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.files.ConfigRefused;
import io.concordat.net.Ed25519Key;
import io.concordat.runtime.internal.SavedText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The text {@code KIND FIELDS… KEY SIGNATURE}. The signature covers all words before it. It shows that the line is
 * undamaged and that its author has the key, but not who that author is.
 */
record SignedLine(List<String> fields, Bytes key) {
    static final String FOUNDER = "concordat-founder-1";
    static final String ADMINISTRATOR = "concordat-administrator-1";

    private static final int SHOWN = 50;

    static String write(String kind, List<String> fields, Ed25519Key key) {
        List<String> words = new ArrayList<>(List.of(kind));
        words.addAll(fields);
        words.add(key.publicKey().toHex());
        words.add(new Signer.Ed25519Signer(key.seed()).sign(joined(words)).toHex());
        return String.join(" ", words);
    }

    /**
     * Accepts any white space between the words, because mail programs wrap lines. Throws {@link ConfigRefused}.
     *
     * @param source names the text in a refusal
     * @param patterns a regular expression for each field
     */
    static SignedLine read(String text, String source, String kind, List<String> patterns) {
        String line = SavedText.withoutMarks(text).replaceAll("[\\s\\h]+", " ").strip();
        String ofFields = patterns.stream().map(pattern -> " " + pattern).collect(Collectors.joining());
        if (!line.matches(kind + ofFields + " [0-9a-f]{64} [0-9a-f]{128}")) {
            throw ConfigRefused.usage(
                    shown(line, source) + " is not exactly one whole line of the kind " + kind,
                    "what prepare has printed for one " + (kind.equals(FOUNDER) ? "founder" : "administrator"));
        }
        List<String> words = List.of(line.split(" "));
        int last = words.size() - 1;
        Bytes key = Bytes.fromHex(words.get(last - 1));
        if (!new Verifier.Ed25519Verifier()
                .verify(key, joined(words.subList(0, last)), Bytes.fromHex(words.get(last)))) {
            throw ConfigRefused.usage(
                    shown(line, source) + " was changed: its signature is invalid", "a new copy from its author");
        }
        return new SignedLine(words.subList(1, last - 1), key);
    }

    private static Bytes joined(List<String> words) {
        return Bytes.utf8(String.join(" ", words));
    }

    /** Other text may be a private key that was passed by mistake. */
    private static String shown(String line, String source) {
        return line.startsWith("concordat-")
                ? "'" + line.substring(0, Math.min(line.length(), SHOWN)).replaceAll("[^ -~]", "?") + "…'"
                : source;
    }
}
