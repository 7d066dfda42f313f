package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;

/**
 * Compares the entries of a state with its fingerprint, which follows from its writes. It misses an entry that was
 * changed, hashed and changed back, because finding that would take a second pass of SHA-256. Not thread-safe.
 */
public final class EntryCheck {
    private final FingerprintRule rule;
    private int remainder;

    public EntryCheck(FingerprintRule rule, int fingerprint) {
        this.rule = rule;
        this.remainder = fingerprint;
    }

    public static EntryCheck of(TreeState tree) {
        return new EntryCheck(tree.rule, tree.fingerprint());
    }

    /** Call it after copying the entry, so that a change during the copy shows too. */
    public void add(Bytes key, Bytes value) {
        remainder -= rule.ofEntry(key, value);
    }

    /** After the last entry. */
    public boolean fails() {
        return remainder != 0;
    }
}
