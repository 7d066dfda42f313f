package io.concordat.records.internal.legacy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.records.internal.cbor.CborInput;
import io.concordat.records.internal.cbor.CborOutput;
import io.concordat.records.internal.cbor.RegularCbor;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets any Jackson read what 2.22, the version of releases 0.2 and 0.3, has made of irregular bytes: it accepted much
 * invalid UTF-8, and took the first bit of a big number for a sign. Such text can have half of a surrogate pair, which
 * no valid bytes express. So the parser gets a placeholder, and its caller the text.
 */
public final class ThirdRevisionInput {
    public static final int REVISION = 3;

    private final Map<String, String> texts = new HashMap<>();
    private final ByteWriter out;
    /** No text of the input can begin with the input's own hash. */
    private final String prefix;

    public ThirdRevisionInput(Bytes bytes) throws IOException {
        out = new ByteWriter(bytes.length());
        prefix = Hash.of(bytes).bytes().slice(0, 12).toHex();
        CborInput in = new CborInput(bytes);
        boolean chunked = false;
        boolean positiveBig = false;
        while (!in.atEnd()) {
            int start = in.position();
            int major = in.next();
            boolean string = major == CborInput.TEXT || major == CborInput.BYTES;
            Bytes content = string ? in.content() : Bytes.EMPTY;
            chunked = string && (chunked || in.indefinite());
            String text = major == CborInput.TEXT && !chunked && !RegularCbor.isUtf8(content) ? decode(content) : null;
            if (text != null) {
                String placeholder = prefix + texts.size();
                texts.put(placeholder, text);
                CborOutput.string(out, CborInput.TEXT, Bytes.utf8(placeholder));
            } else if (positiveBig && major == CborInput.BYTES && !content.isEmpty() && content.get(0) < 0) {
                out.u8(CborInput.TAG << 5 | CborInput.NEGATIVE_BIG_TAG);
                CborOutput.string(
                        out,
                        major,
                        Bytes.wrap(new BigInteger(content.toArray()).negate().toByteArray()));
            } else {
                if (positiveBig) {
                    out.u8(CborInput.TAG << 5 | CborInput.POSITIVE_BIG_TAG);
                }
                if (!isPositiveBig(in)) {
                    out.raw(bytes.slice(start, in.position() - start));
                }
            }
            // This tag is written with the item after it, which may turn out to be negative.
            positiveBig = isPositiveBig(in);
        }
    }

    private static boolean isPositiveBig(CborInput in) {
        return in.major() == CborInput.TAG && in.argument() == CborInput.POSITIVE_BIG_TAG && !in.atEnd();
    }

    public JsonParser open(JsonFactory factory) throws IOException {
        return new ReplacedTexts(factory.createParser(out.toBytes().toArray()), texts);
    }

    /** Allows long forms and surrogates, and any three bytes after the first of four. Null if even that fails. */
    private static @Nullable String decode(Bytes bytes) {
        StringBuilder text = new StringBuilder();
        int at = 0;
        while (at < bytes.length()) {
            int first = bytes.get(at++) & 0xff;
            int ones = Integer.numberOfLeadingZeros(~first << 24);
            if (ones == 1 || ones > 4 || at + ones - 1 > bytes.length()) {
                return null;
            }
            int code = first & (0x7f >> ones);
            for (int i = 1; i < ones; i++) {
                int further = bytes.get(at++);
                if (ones < 4 && (further & 0xc0) != 0x80) {
                    return null;
                }
                code = (code << 6) | (further & 0x3f);
            }
            if (ones == 4) {
                text.append((char)
                        (Character.MIN_HIGH_SURROGATE | ((code - Character.MIN_SUPPLEMENTARY_CODE_POINT) >> 10)));
                code = Character.lowSurrogate(code);
            }
            text.append((char) code);
        }
        return text.toString();
    }
}
