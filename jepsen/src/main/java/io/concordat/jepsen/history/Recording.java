package io.concordat.jepsen.history;

import java.util.List;
import java.util.OptionalLong;

/** What a file contains, before a model gives its values a meaning. */
public final class Recording {
    private final History history;
    private final List<Operation> failed;
    private final String format;
    private final Declared declared;
    private final EventPlaces places;

    /** What a file says about its object, apart from the operations. */
    record Declared(String object, OptionalLong initial) {}

    Recording(History history, List<Operation> failed, String format, Declared declared, EventPlaces places) {
        this.places = places;
        this.declared = declared;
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
        return declared.object();
    }

    /** What {@link HistoryWriter#initialState} has recorded. */
    public OptionalLong declaredInitial() {
        return declared.initial();
    }

    /** "edn", "json", "log" or "calls". */
    public String format() {
        return format;
    }

    /** The line in which the event at {@link Operation#called} or {@link Operation#returned} begins; -1 for none. */
    public long line(int position) {
        return places.line(position);
    }

    /** The {@code :index} of an event, as in {@link #line}; -1 when it has none. */
    public long index(int position) {
        return places.index(position);
    }

    /** The value of an event in the file's own text; empty when it has none. A very long one is cut. */
    public String valueText(int position) {
        return places.values.get(position);
    }

    /** As {@link #valueText}, for the {@code :key}. */
    public String keyText(int position) {
        return places.keys.get(position);
    }
}
