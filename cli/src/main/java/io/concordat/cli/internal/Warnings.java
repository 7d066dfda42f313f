package io.concordat.cli.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Prints the warnings of a command at once, and keeps them for its result. */
public final class Warnings implements Consumer<String> {
    private final List<String> all = new ArrayList<>();

    @Override
    public void accept(String warning) {
        Output.say("WARNING: " + warning);
        all.add(warning);
    }

    public void addTo(Map<String, Object> result) {
        if (!all.isEmpty()) {
            result.put("warnings", List.copyOf(all));
        }
    }
}
