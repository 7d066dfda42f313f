package io.concordat.net.internal.frame;

/** A frame is well-formed so far, but the budget has no room for the rest of it. */
public final class NoRoomForFrame extends Exception {
    private static final long serialVersionUID = 1;

    NoRoomForFrame() {
        super(null, null, false, false);
    }
}
