package io.concordat.jepsen.history;

import java.util.List;

/** What a file contains, before a model gives its values a meaning. */
public final class Recording {
    private final History history;
    private final List<Operation> failed;
    private final String format;
    private final String declaredObject;

    Recording(History history, List<Operation> failed, String format, String declaredObject) {
        this.declaredObject = declaredObject;
        this.history = history;
        this.failed = List.copyOf(failed);
        this.format = format;
    }

    /** With the values as they were written; {@code [key value]} pairs are not split. */
    public History history() {
        return history;
    }

    /** The calls that ended with {@code :fail}. They are not in the history. */
    public List<Operation> failed() {
        return failed;
    }

    /** What a comment such as {@code # @object atomic-queue} in call lines names; empty when there is none. */
    public String declaredObject() {
        return declaredObject;
    }

    /** "edn", "json", "log" or "calls". */
    public String format() {
        return format;
    }
}
