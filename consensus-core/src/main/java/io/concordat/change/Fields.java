package io.concordat.change;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** The checks and the encoding that the parts of a configuration share. */
final class Fields {
    private static final int KEY_LENGTH = 32;
    private static final int LONGEST_NAME = 255;

    private Fields() {}

    static void requireKey(Bytes key) {
        if (key.length() != KEY_LENGTH) {
            throw new IllegalArgumentException("an Ed25519 public key has 32 bytes, not " + key.length());
        }
    }

    /** Names go to logs and terminals as they are. */
    static void requireText(String what, String text) {
        if (text.length() > LONGEST_NAME || text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    what + " has at most " + LONGEST_NAME + " characters, and no control characters");
        }
    }

    static void requireDistinct(String what, Stream<?> values) {
        Set<Object> seen = new HashSet<>();
        values.forEach(value -> {
            if (!seen.add(value)) {
                throw new IllegalArgumentException(
                        what + " " + (value instanceof Bytes key ? key.toHex() : value) + " appears twice");
            }
        });
    }

    /** A copy: a slice would keep the whole frame in memory. */
    static Bytes key(ByteReader in) throws MalformedException {
        return in.raw(KEY_LENGTH).compact();
    }

    static String text(ByteReader in) throws MalformedException {
        return in.sized(in.remaining()).toUtf8();
    }

    static void write(String text, ByteWriter out) {
        out.sized(Bytes.utf8(text));
    }
}
