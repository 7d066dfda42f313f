package io.concordat.api.internal;

import io.concordat.api.KeyedState;
import io.concordat.api.StateTimers;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;

/**
 * Where request ids, outboxes, date timers and indexes lie in the keyed state: the byte 128, a letter, the length of
 * the name, and the name. No key of a map or of {@link StateTimers} begins with that byte, so a machine can adopt a
 * part under the name of an old map. The letter d belongs to {@code DiskMove}.
 */
public enum PartScope {
    REQUESTS('r', "request ids"),
    REQUEST_QUEUE('q', "request ids"),
    MESSAGES('m', "outbox"),
    LAST_NUMBER('n', "outbox"),
    PARTY_MESSAGES('p', "outbox"),
    PARTY_COUNTERS('c', "outbox"),
    PARTY_HEADS('h', "outbox"),
    DATE_TIMERS('t', "timers"),
    INDEX_ENTRIES('i', "index"),
    INDEX_PROGRESS('j', "index");

    private final char letter;
    private final String kind;

    PartScope(char letter, String kind) {
        this.letter = letter;
        this.kind = kind;
    }

    /** Without the name, which a map adds itself in the same form. */
    public KeyedState in(KeyedState state) {
        return state.scoped(prefix().toBytes());
    }

    public KeyedState in(KeyedState state, String name) {
        Bytes bytes = WholeText.utf8(name);
        if (bytes.isEmpty() || bytes.length() > 127) {
            String part = this == DATE_TIMERS ? kind : "request ids or of an outbox";
            throw new IllegalArgumentException("the name of " + part + " has 1 to 127 bytes, not '" + name + "'");
        }
        KeyedState scope = state.scoped(prefix().u8(bytes.length()).raw(bytes).toBytes());
        OpenCall.declare(kind, name, scope, null, null);
        return WatchedState.withName(scope, kind, name);
    }

    private ByteWriter prefix() {
        return new ByteWriter(16).u8(128).u8(letter);
    }
}
