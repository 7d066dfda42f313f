package io.concordat.engine.internal.group.prepare;

import io.concordat.api.Codec;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.text.internal.Logs;
import io.concordat.text.internal.Thrown;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Whether a codec reads stored bytes rightly. Each rule returns the end of a sentence about the entry, or null. */
final class ValueRules {
    static final String TWO_WAYS = "gives another value each time that the new version reads it, so the members would"
            + " differ: the default of a new component must be a constant";

    private static final int LONGEST_NAME = 80;

    private ValueRules() {}

    static @Nullable String ofKey(Codec<?> codec, Bytes stored) {
        try {
            Object unused = codec.decode(stored);
            return null;
        } catch (Throwable e) {
            return "has a key that the new version cannot read: " + cause(e);
        }
    }

    /** {@code changed} gets the bytes that the codec writes for the value, if they are not the stored ones. */
    static <T> @Nullable String ofValue(Codec<T> codec, Bytes stored, Consumer<Bytes> changed) {
        if (stored.equals(codec.nullBytes())) {
            return null;
        }
        List<String> lost = new ArrayList<>(0);
        try {
            T value = codec.decodeReportingSkips(stored, (owner, component, blank) -> {
                if (!blank) {
                    lost.add("the component '" + Logs.oneLine(component, LONGEST_NAME) + "' of " + owner.getName());
                }
            });
            if (!lost.isEmpty()) {
                return "would lose " + lost.get(0) + ", which the new version lacks";
            }
            Bytes written = written(codec, value);
            if (written == null || written.equals(stored)) {
                return null;
            }
            if (!written.equals(rewritten(codec, stored))) {
                return TWO_WAYS;
            }
            String merged = onlyAdds(stored, written) ? null : codec.mergedPart(stored);
            if (merged != null) {
                return "would lose entries of " + merged + ", because the new version takes some of them for equal";
            }
            changed.accept(written);
            return null;
        } catch (Throwable e) {
            return "cannot be read by the new version: " + cause(e);
        }
    }

    /** Null if the codec cannot read the bytes, or cannot write their value. */
    static <T> @Nullable Bytes rewritten(Codec<T> codec, Bytes stored) {
        try {
            return written(codec, codec.decode(stored));
        } catch (MalformedException | RuntimeException e) {
            return null;
        }
    }

    /** A codec may be able to read what it no longer writes. The copy is for codecs that use one array again. */
    private static <T> @Nullable Bytes written(Codec<T> codec, T value) {
        try {
            return Bytes.wrap(codec.encode(value).toArray());
        } catch (RuntimeException e) {
            return null;
        }
    }

    /** Whether {@code written} is {@code stored} with one insertion, as for a new component. That needs no search. */
    private static boolean onlyAdds(Bytes stored, Bytes written) {
        int head = 0;
        while (head < Math.min(stored.length(), written.length()) && stored.get(head) == written.get(head)) {
            head++;
        }
        int tail = stored.length() - head;
        return written.length() > stored.length()
                && stored.slice(head, tail).equals(written.slice(written.length() - tail, tail));
    }

    private static String cause(Throwable thrown) {
        Thrown.rethrowIfLocal(thrown);
        return Thrown.describe(thrown);
    }
}
