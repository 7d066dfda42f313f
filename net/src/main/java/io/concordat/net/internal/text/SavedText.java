package io.concordat.net.internal.text;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;
import static org.apache.commons.io.ByteOrderMark.UTF_BOM;

import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.Objects;
import org.apache.commons.io.input.BOMInputStream;

/** Text as editors and shells save it: UTF-8, or what its byte order mark says. PowerShell writes UTF-16. */
public final class SavedText {
    /** Stands for bytes that are no text. It is half of a surrogate pair, which no valid text has alone. */
    public static final char DAMAGE = (char) 0xdfff;

    private SavedText() {}

    /** The caller must refuse what it uses of the text if that {@linkplain #isDamaged is damaged}. */
    public static Reader reader(InputStream saved) throws IOException {
        return reader(saved, true);
    }

    private static Reader reader(InputStream saved, boolean isText) throws IOException {
        @SuppressWarnings("deprecation") // A program may bring a version before 2.12, which lacks the builder.
        BOMInputStream in = new BOMInputStream(saved, UTF_8, UTF_16LE, UTF_16BE);
        return new InputStreamReader(
                isText && in.hasBOM(UTF_16LE) ? new WithoutAppendedLines(in) : in,
                Charset.forName(Objects.requireNonNullElse(in.getBOMCharsetName(), "UTF-8"))
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .replaceWith(String.valueOf(DAMAGE)));
    }

    public static boolean isDamaged(String text) {
        return text.indexOf(DAMAGE) >= 0 && text.codePoints().anyMatch(c -> c == DAMAGE);
    }

    /** Throws {@link CharConversionException}, with {@code origin} and the line, unless all of it is text. */
    public static String decode(byte[] saved, String origin) throws IOException {
        String text = decodeAround(saved, origin);
        if (isDamaged(text)) {
            long intact = text.lines().takeWhile(line -> !isDamaged(line)).count();
            throw new CharConversionException(origin + ": " + refusal(intact + 1));
        }
        return text;
    }

    /**
     * For a mail or sheet, whose remarks may be in a local code page. It leaves {@link #DAMAGE} in their place. Zero
     * characters are refused, because UTF-16 without a mark has them.
     */
    public static String decodeAround(byte[] saved, String origin) throws IOException {
        String text = all(reader(new ByteArrayInputStream(saved)));
        int zero = text.indexOf(0);
        if (zero >= 0) {
            throw new CharConversionException(
                    origin + ": " + refusal(text.substring(0, zero + 1).lines().count()));
        }
        return text;
    }

    /** For a search in a file that may be binary. */
    public static String decodeAnything(byte[] saved) throws IOException {
        return all(reader(new ByteArrayInputStream(saved), false));
    }

    private static String all(Reader reader) throws IOException {
        StringWriter text = new StringWriter();
        reader.transferTo(text);
        return text.toString();
    }

    /** Lines of UTF-8 that a shell has appended to UTF-16 would read as one line of Chinese, and be skipped. */
    private static final class WithoutAppendedLines extends FilterInputStream {
        private byte last;
        private boolean inCharacter;
        /** Gurmukhi and Gujarati letters end with the byte of a line break too. */
        private boolean onlyIndicInWord = true;

        WithoutAppendedLines(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] to, int from, int most) throws IOException {
            int count = super.read(to, from, most);
            for (int i = 0; i < count; i++) {
                follow(to[from + i]);
            }
            if (count < 0 && last == '\n' && (inCharacter || !onlyIndicInWord)) {
                throw new CharConversionException(
                        "the text begins in UTF-16, but ends in another encoding; save all of it as UTF-8");
            }
            return count;
        }

        private void follow(byte next) {
            if (inCharacter) {
                char character = (char) (next << 8 | (last & 0xff));
                boolean indic = next == '\n' && Character.isDefined(character);
                boolean joins = Character.getType(character) == Character.FORMAT;
                onlyIndicInWord = next == 0 || (onlyIndicInWord && (indic || joins));
            }
            inCharacter = !inCharacter;
            last = next;
        }
    }

    public static String refusal(long line) {
        return "line " + line + " is not UTF-8; save the text as UTF-8, or as UTF-16 with a byte order mark";
    }

    /** For the content of a file that a shell or a program has read, because they keep the mark. */
    public static String withoutMark(String text) {
        return text.isEmpty() || text.charAt(0) != UTF_BOM ? text : text.substring(1);
    }
}
