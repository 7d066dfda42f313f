package io.concordat.records.internal.cbor;

import io.concordat.bytes.Bytes;
import java.io.IOException;

/** Reads the heads of items (RFC 8949, section 3), and the contents of strings. */
public final class CborInput {
    public static final int UNSIGNED = 0;
    public static final int NEGATIVE = 1;
    public static final int BYTES = 2;
    public static final int TEXT = 3;
    public static final int ARRAY = 4;
    public static final int MAP = 5;
    public static final int TAG = 6;
    public static final int SIMPLE = 7;

    public static final int POSITIVE_BIG_TAG = 2;
    public static final int NEGATIVE_BIG_TAG = 3;
    public static final int DECIMAL_TAG = 4;

    /** The byte that begins a map of indefinite length. */
    public static final int OPEN_MAP = 0xbf;

    /** The byte that ends an item of indefinite length. */
    public static final int BREAK = 0xff;

    private static final int INDEFINITE = 31;

    private final Bytes bytes;
    private int at;
    private int head;
    private long argument;
    private boolean hadEmptyText;

    public CborInput(Bytes bytes) {
        this.bytes = bytes;
    }

    /** Reads the next head, and returns its major type. */
    public int next() throws IOException {
        head = nextByte();
        int info = head & INDEFINITE;
        argument = info < 24 ? info : 0;
        if (info >= 24 && info <= 27) {
            for (int width = 1 << (info - 24); width > 0; width--) {
                argument = (argument << 8) | nextByte();
            }
        } else if (info > 27 && (info != INDEFINITE || major() < BYTES || major() == TAG)) {
            throw new IOException("the byte at " + (at - 1) + " begins no item of CBOR");
        }
        return major();
    }

    private int nextByte() throws IOException {
        if (atEnd()) {
            throw new IOException("the input ends within a value");
        }
        return bytes.get(at++) & 0xff;
    }

    /** Whether the next byte has this value. */
    public boolean comesNext(int value) {
        return !atEnd() && (bytes.get(at) & 0xff) == value;
    }

    /** Passes over the next byte if it has this value. */
    public boolean skip(int value) {
        boolean found = comesNext(value);
        at += found ? 1 : 0;
        return found;
    }

    /** Passes over these bytes if they come next. */
    public boolean skip(Bytes expected) {
        if (expected.length() > bytes.length() - at) {
            return false;
        }
        for (int i = 0; i < expected.length(); i++) {
            if (bytes.get(at + i) != expected.get(i)) {
                return false;
            }
        }
        at += expected.length();
        return true;
    }

    /** The first byte of the last head. */
    public int head() {
        return head;
    }

    public int major() {
        return head >> 5;
    }

    /** Unsigned, so it is negative from 2^63 on. */
    public long argument() {
        return argument;
    }

    public boolean indefinite() {
        return (head & INDEFINITE) == INDEFINITE;
    }

    /** The argument as a number of bytes or items that follow; 0 if that is indefinite. */
    public int length() throws IOException {
        if (argument < 0 || argument > bytes.length() - at) {
            throw new IOException("a string, list or map is longer than the input");
        }
        return (int) argument;
    }

    /** Reads the string whose head was the last one. */
    public Bytes content() throws IOException {
        Bytes content = bytes.slice(at, length());
        at += content.length();
        hadEmptyText |= content.isEmpty() && major() == TEXT;
        return content;
    }

    public boolean hadEmptyText() {
        return hadEmptyText;
    }

    public int position() {
        return at;
    }

    public boolean atEnd() {
        return at == bytes.length();
    }
}
