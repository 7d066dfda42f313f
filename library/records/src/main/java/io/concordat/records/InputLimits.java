package io.concordat.records;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.dataformat.cbor.CBORConstants;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import io.concordat.bytes.Bytes;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * Bounds the stack, memory and time that hostile bytes can take. Jackson's own limits depend on its version and on
 * settings of the host program, so one replica could refuse a command that another one executes.
 */
final class InputLimits {
    private static final int MAX_DEPTH = 1_000;
    private static final int MAX_KEY_CHARS = 50_000;
    private static final int MAX_NUMBER_BYTES = 1_000;
    /** For decimals that are converted to another type. A component of type BigDecimal has a lower limit. */
    private static final int MAX_SCALE = 100_000;

    private static final int STRING_REFERENCES_TAG = 256;

    private InputLimits() {}

    static void replaceThoseOf(CBORFactory factory) {
        int minor = com.fasterxml.jackson.core.json.PackageVersion.VERSION.getMinorVersion();
        if (minor >= 15) {
            StreamReadConstraints.Builder reading = StreamReadConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNumberLength(MAX_NUMBER_BYTES);
            if (minor >= 16) {
                reading.maxNameLength(Integer.MAX_VALUE);
                factory.setStreamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(Integer.MAX_VALUE)
                        .build());
            }
            factory.setStreamReadConstraints(reading.build());
        }
    }

    static void check(JsonParser parser) throws IOException {
        int depth = 0;
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            if (token.isStructStart()) {
                checkDepth(++depth);
            } else if (token.isStructEnd()) {
                depth--;
            } else if (token == JsonToken.FIELD_NAME) {
                checkKey(parser.currentName());
            } else if (token.isNumeric() && parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
                checkSize(parser.getBigIntegerValue());
            } else if (token.isNumeric() && parser.getNumberType() == JsonParser.NumberType.BIG_DECIMAL) {
                checkSize(parser.getDecimalValue().unscaledValue());
                checkScale(parser.getDecimalValue(), MAX_SCALE);
            }
        }
    }

    static void checkDepth(int depth) throws IOException {
        DeepStack.reached(depth);
        if (depth > MAX_DEPTH) {
            throw exceeded("a value with more than " + MAX_DEPTH + " levels");
        }
    }

    static void checkKey(String key) throws IOException {
        if (key.length() > MAX_KEY_CHARS) {
            throw exceeded("a map key with more than " + MAX_KEY_CHARS + " characters");
        }
    }

    static void checkSize(BigInteger number) throws IOException {
        if (number.abs().bitLength() >= MAX_NUMBER_BYTES * Byte.SIZE) {
            throw exceeded("a number with more than " + MAX_NUMBER_BYTES + " bytes");
        }
    }

    /** 1E+100000000 has a few bytes, and adding 1 to it takes minutes. */
    static void checkScale(BigDecimal number, int max) throws IOException {
        if (Math.abs((long) number.scale()) > max) {
            throw exceeded("a decimal with an exponent beyond " + max + " (round it with setScale)");
        }
    }

    /** Jackson adds the path of the component to an exception of this class. */
    private static JsonMappingException exceeded(String what) {
        return new JsonMappingException(null, what);
    }

    /**
     * Walks the heads of all items (RFC 8949, section 3), because older parsers do not show all tags. References to
     * earlier strings let a few kilobytes stand for gigabytes. Decimals within decimals make the parser recurse.
     * Regular CBOR has neither, so only old revisions need this.
     */
    static void checkHeads(Bytes bytes) throws IOException {
        CborInput in = new CborInput(bytes);
        int decimalParts = 0;
        boolean decimalTag = false;
        while (!in.atEnd()) {
            int major = in.next();
            long argument = in.argument();
            if (major == CBORConstants.MAJOR_TYPE_TAG && argument == STRING_REFERENCES_TAG) {
                throw new IOException("references to strings are not supported");
            }
            if (major == CBORConstants.MAJOR_TYPE_TAG) {
                decimalTag |= argument == CBORConstants.TAG_DECIMAL_FRACTION;
                continue;
            }
            if (decimalParts > 0 && (major > CBORConstants.MAJOR_TYPE_BYTES || in.indefinite())) {
                throw new IOException("the parts of a decimal number are not integers");
            }
            decimalParts = decimalTag && major == CBORConstants.MAJOR_TYPE_ARRAY ? 2 : Math.max(0, decimalParts - 1);
            decimalTag = false;
            if (major == CBORConstants.MAJOR_TYPE_BYTES || major == CBORConstants.MAJOR_TYPE_TEXT) {
                in.content();
            }
        }
    }
}
