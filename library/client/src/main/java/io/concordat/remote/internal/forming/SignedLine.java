package io.concordat.remote.internal.forming;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.files.ConfigRefused;
import io.concordat.files.InputFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.text.SavedText;
import io.concordat.text.internal.MailedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text {@code KIND FIELDS… KEY SIGNATURE}. The signature covers all words before it. It shows that the line is
 * undamaged and that its author has the key, but not who that author is. Methods refuse with {@link ConfigRefused}.
 */
public record SignedLine(List<String> words) {
    /** The maximum length of the text around a line, such as a mail with its headers. */
    private static final int LONGEST_TEXT = 256 << 10;

    public static String write(LineKind kind, List<String> fields, Ed25519Key key) {
        List<String> words = new ArrayList<>(List.of(kind.firstWord));
        words.addAll(fields);
        words.add(key.publicKey().toHex());
        words.add(new Signer.Ed25519Signer(key.seed()).sign(joined(words)).toHex());
        return String.join(" ", words);
    }

    public static SignedLine read(Path file, LineKind kind) throws IOException {
        try (InputFile in = InputFile.open(file)) {
            Bytes content = in.first(LONGEST_TEXT + 1);
            requireShort(content.length(), file.toString());
            return read(SavedText.decodeAround(content.toArray(), file.toString()), file.toString(), kind);
        }
    }

    /**
     * Finds the only line of this kind in {@code text}, which may be a whole mail. A refusal never repeats the text,
     * because it may be a private key that was passed by mistake.
     *
     * @param source names the text in a refusal
     */
    public static SignedLine read(String text, String source, LineKind kind) {
        requireShort(text.length(), source);
        String flat = MailedText.rows(text).collect(Collectors.joining(" "));
        List<SignedLine> found = kind.beginning
                .matcher(flat)
                .results()
                .map(first -> parse(kind.rest.matcher(flat).region(first.end(), flat.length()), source, kind))
                .distinct()
                .toList();
        if (found.size() != 1) {
            String others = Stream.of(LineKind.values())
                    .filter(other ->
                            other != kind && other.beginning.matcher(flat).find())
                    .map(other -> "; it has a line of `prepare " + other.option + "`")
                    .collect(Collectors.joining());
            throw ConfigRefused.usage(
                    source + " has " + found.size() + " lines of the kind " + kind.firstWord + ", not exactly one"
                            + others,
                    "what `concordat prepare " + kind.option + "` has printed");
        }
        return found.get(0).verified(source);
    }

    private static void requireShort(int length, String source) {
        if (length > LONGEST_TEXT) {
            throw ConfigRefused.usage(source + " is longer than 256 KiB", "only the part with the public line");
        }
    }

    private static SignedLine parse(Matcher rest, String source, LineKind kind) {
        if (!rest.lookingAt()) {
            throw ConfigRefused.usage(
                    "the line in " + source + " is incomplete or damaged", "a new copy from its author");
        }
        List<String> words = new ArrayList<>(List.of(kind.firstWord));
        for (int i = 1; i <= rest.groupCount(); i++) {
            String word = rest.group(i);
            if (word != null) {
                words.add(word.replace(" ", ""));
            }
        }
        return new SignedLine(List.copyOf(words));
    }

    private SignedLine verified(String source) {
        int last = words.size() - 1;
        if (!new Verifier.Ed25519Verifier()
                .verify(key(), joined(words.subList(0, last)), Bytes.fromHex(words.get(last)))) {
            throw ConfigRefused.usage(
                    "the line in " + source + " was changed: its signature is invalid", "a new copy from its author");
        }
        return this;
    }

    public List<String> fields() {
        return words.subList(1, words.size() - 2);
    }

    public Bytes key() {
        return Bytes.fromHex(words.get(words.size() - 2));
    }

    /** As its author has written it. */
    public String text() {
        return String.join(" ", words);
    }

    private static Bytes joined(List<String> words) {
        return Bytes.utf8(String.join(" ", words));
    }
}
