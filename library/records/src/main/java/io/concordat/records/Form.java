package io.concordat.records;

/** The ways to write a value, in the order in which they are tried. One reader reads both. */
enum Form {
    /** State hashes cover these bytes, so they must never change for a value that comes back equal. */
    PLAIN,

    /**
     * For a value that the plain form would change. Integers keep their width, sets have a tag, components are taken
     * from their fields instead of their accessors, and {@code @JsonInclude} leaves nothing out.
     */
    EXPLICIT
}
