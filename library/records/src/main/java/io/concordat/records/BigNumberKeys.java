package io.concordat.records;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.KeyDeserializer;
import io.concordat.api.internal.OldRevisionCall;
import io.concordat.records.internal.cbor.IrregularInput;
import java.io.IOException;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Reads big numbers as the keys of a map. Keys are text, and the versions of Jackson differ about long ones. */
final class BigNumberKeys extends KeyDeserializer {
    private static final Pattern FORM = Pattern.compile("-?\\d+(\\.\\d+)?([eE][+-]?\\d{1,4})?");
    /** Enough for the largest number that {@link InputLimits} allows, with a sign, a point and an exponent. */
    private static final int MAX_CHARS = 2_420;
    /** Jackson 2.23 refuses longer keys, so in the log of an old revision the member's Jackson must decide. */
    private static final int MAX_CHARS_IN_OLD_LOG = 1_000;

    private final Function<String, Number> parse;

    BigNumberKeys(Function<String, Number> parse) {
        this.parse = parse;
    }

    @Override
    public Object deserializeKey(String key, DeserializationContext context) throws IOException {
        int most = context.getAttribute(OldRevisionCall.class) instanceof OldRevisionCall old && old.readsIrregular()
                ? MAX_CHARS_IN_OLD_LOG
                : MAX_CHARS;
        if (key.length() > most || !FORM.matcher(key).matches()) {
            throw new IrregularInput("a big number as a key is too long, or has an unusual form");
        }
        return parse.apply(key);
    }
}
