package io.concordat.records.internal.cbor;

import static io.concordat.records.internal.cbor.CborInput.ARRAY;
import static io.concordat.records.internal.cbor.CborInput.BREAK;
import static io.concordat.records.internal.cbor.CborInput.BYTES;
import static io.concordat.records.internal.cbor.CborInput.DECIMAL_TAG;
import static io.concordat.records.internal.cbor.CborInput.MAP;
import static io.concordat.records.internal.cbor.CborInput.NEGATIVE;
import static io.concordat.records.internal.cbor.CborInput.NEGATIVE_BIG_TAG;
import static io.concordat.records.internal.cbor.CborInput.POSITIVE_BIG_TAG;
import static io.concordat.records.internal.cbor.CborInput.SIMPLE;
import static io.concordat.records.internal.cbor.CborInput.TAG;
import static io.concordat.records.internal.cbor.CborInput.TEXT;

import io.concordat.bytes.Bytes;
import java.io.IOException;

/**
 * The part of CBOR that every supported Jackson parses alike. It includes all that the codec writes. These rules decide
 * the results of commands, so they change only with an engine revision.
 */
public final class RegularCbor {
    private static final int STRING_REFERENCE_TAG = 25;
    private static final int STRING_REFERENCES_TAG = 256;
    private static final int FALSE = 0xf4;
    private static final int ONE_BYTE_SIMPLE = 0xf8;

    private final CborInput in;
    private final DepthLimit limit;

    /** Throws if a value is nested too deeply. */
    public interface DepthLimit {
        void check(int depth) throws IOException;
    }

    private RegularCbor(Bytes bytes, DepthLimit limit) {
        this.in = new CborInput(bytes);
        this.limit = limit;
    }

    /** Throws {@link IrregularInput}, or another exception if the bytes are not one item of CBOR at all. */
    public static void check(Bytes bytes, DepthLimit limit) throws IOException {
        RegularCbor rules = new RegularCbor(bytes, limit);
        rules.item(0);
        if (!rules.in.atEnd()) {
            throw new IOException("further bytes follow the value");
        }
    }

    public static boolean isUtf8(Bytes text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.get(i) < 0) {
                return Bytes.utf8(text.toUtf8()).equals(text);
            }
        }
        return true;
    }

    private void item(int depth) throws IOException {
        if (in.next() != TAG) {
            untagged(depth);
        } else if (isBigNumber()) {
            bigNumber();
        } else if (in.argument() == DECIMAL_TAG) {
            decimal();
        } else {
            long tag = in.argument();
            require(
                    tag != STRING_REFERENCE_TAG && tag != STRING_REFERENCES_TAG,
                    "references to strings are not supported");
            require(fitsInt() && in.next() != TAG, "an item has several tags, or one beyond 31 bits");
            untagged(depth);
        }
    }

    private void untagged(int depth) throws IOException {
        switch (in.major()) {
            case BYTES, TEXT -> string();
            case ARRAY, MAP -> container(depth + 1);
            case SIMPLE ->
                require(
                        in.head() >= FALSE && in.head() != ONE_BYTE_SIMPLE && in.head() != BREAK,
                        "a simple value is unknown");
            default -> {}
        }
    }

    private void container(int depth) throws IOException {
        limit.check(depth);
        boolean map = in.major() == MAP;
        boolean indefinite = in.indefinite();
        for (int left = in.length(); indefinite ? !in.skip(BREAK) : left > 0; left--) {
            if (map) {
                key();
            }
            item(depth);
        }
    }

    private void key() throws IOException {
        if (in.next() == TEXT) {
            string();
        } else {
            require(in.major() <= NEGATIVE && in.argument() >= 0, "a key is neither text nor a long");
        }
    }

    private void string() throws IOException {
        if (!in.indefinite()) {
            chunk();
            return;
        }
        int major = in.major();
        while (!in.skip(BREAK)) {
            require(in.next() == major && !in.indefinite(), "a part of a string is no string");
            chunk();
        }
    }

    private void chunk() throws IOException {
        Bytes content = in.content();
        require(in.major() == BYTES || isUtf8(content), "a text is not valid UTF-8");
    }

    private boolean isBigNumber() {
        return in.major() == TAG && (in.argument() == POSITIVE_BIG_TAG || in.argument() == NEGATIVE_BIG_TAG);
    }

    /** Jackson before 2.23 takes the first bit for a sign. */
    private void bigNumber() throws IOException {
        require(in.next() == BYTES && !in.indefinite(), "a big number is not one string of bytes");
        Bytes magnitude = in.content();
        require(magnitude.isEmpty() || magnitude.get(0) >= 0, "a big number does not begin with a zero bit");
    }

    private void decimal() throws IOException {
        String rule = "the parts of a decimal number are not integers";
        require(in.next() == ARRAY && in.argument() == 2 && in.next() <= NEGATIVE && fitsInt(), rule);
        if (in.next() > NEGATIVE) {
            require(isBigNumber(), rule);
            bigNumber();
        }
    }

    private boolean fitsInt() {
        return in.argument() >= 0 && in.argument() < Integer.MAX_VALUE;
    }

    private static void require(boolean holds, String otherwise) throws IrregularInput {
        if (!holds) {
            throw new IrregularInput(otherwise);
        }
    }
}
