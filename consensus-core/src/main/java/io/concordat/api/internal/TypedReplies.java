package io.concordat.api.internal;

/** The first byte of what a typed machine answers. Sessions store it, so no release may change it. */
public final class TypedReplies {
    /** The encoded reply follows. */
    public static final int REPLY = 0;
    /** The machine could not decode the request. */
    public static final int MALFORMED = 1;

    private TypedReplies() {}
}
