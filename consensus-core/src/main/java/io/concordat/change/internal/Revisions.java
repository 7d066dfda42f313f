package io.concordat.change.internal;

/**
 * The revisions of the engine's rules that an epoch can have. A log may be of any age, so each stays executable: a
 * change after which one log gives other results or hashes belongs to a new revision. The rules that it replaces move
 * to a package called {@code legacy}.
 */
public final class Revisions {
    /** That of a cluster whose files name none. */
    public static final int OLDEST = 2;

    /** New clusters begin with it, and {@code upgrade} leads to it. */
    public static final int NEWEST = 8;

    private Revisions() {}
}
