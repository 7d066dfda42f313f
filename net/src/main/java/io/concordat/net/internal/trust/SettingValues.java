package io.concordat.net.internal.trust;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares the settings of two sides of a connection. Each side sends them as its file spells them. */
@FunctionalInterface
public interface SettingValues {
    SettingValues AS_TEXT = (key, ours, theirs) -> Objects.equals(ours, theirs);

    /** Null stands for a key that is not set. {@code key} and {@code theirs} may be any text. */
    boolean same(String key, @Nullable String ours, @Nullable String theirs);
}
