package io.concordat.engine.internal.group.prepare;

import io.concordat.error.internal.Advice;

/** The stored data refuses the new version. The message names the place. */
final class UnfitData extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnfitData(String cause, String remedy) {
        super(Advice.with(cause, remedy), null, false, false);
    }
}
