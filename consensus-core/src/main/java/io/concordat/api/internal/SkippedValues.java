package io.concordat.api.internal;

import io.concordat.api.Codec;
import io.concordat.text.internal.Logs;
import org.jspecify.annotations.Nullable;

/** What a codec has skipped in one value. */
public final class SkippedValues implements Codec.Skips {
    private static final int LONGEST_NAME = 80;

    public boolean any;
    /** The first component whose value would be lost, for a message. */
    public @Nullable String lost;

    @Override
    public void skipped(Class<?> owner, String component, boolean blank) {
        any = true;
        if (!blank && lost == null) {
            lost = "the component '" + Logs.oneLine(component, LONGEST_NAME) + "' of " + owner.getName();
        }
    }
}
