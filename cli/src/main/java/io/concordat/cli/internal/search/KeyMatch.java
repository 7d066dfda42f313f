package io.concordat.cli.internal.search;

/** How much of a key a search names. */
public enum KeyMatch {
    /** The whole key, or whole neighbouring components of a record. */
    COMPONENTS,
    /** Its beginning, which may end within a text or a UUID. */
    PREFIX,
    /** Any part of it. */
    PART
}
