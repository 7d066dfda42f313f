package io.concordat.records;

import org.jspecify.annotations.Nullable;

/** A part of a value that came back changed. The text leaves out the values: they may be secret, and it is logged. */
record Difference(String path, @Nullable Object given, @Nullable Object read) {
    private static final int MAX_PATH_CHARS = 200;

    Difference below(String step) {
        return new Difference(shortened(step + path), given, read);
    }

    static String shortened(String path) {
        return path.length() <= MAX_PATH_CHARS ? path : path.substring(0, MAX_PATH_CHARS) + "...";
    }

    @Override
    public String toString() {
        if (given != null && read != null && given.getClass() != read.getClass()) {
            return path + " is a " + given.getClass().getName() + " and would come back as a "
                    + read.getClass().getName() + " that differs; declare its exact type, or a sealed interface";
        }
        return path + " would come back " + (read == null ? "as null" : "changed")
                + "; check the constructor and the Jackson annotations";
    }
}
