package io.concordat.cli.backup;

import io.concordat.cli.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Prints the warnings of a command at once, and keeps them for its result. */
final class Warnings implements Consumer<String> {
    private final List<String> all = new ArrayList<>();

    @Override
    public void accept(String warning) {
        Output.say("WARNING: " + warning);
        all.add(warning);
    }

    void addTo(Map<String, Object> result) {
        if (!all.isEmpty()) {
            result.put("warnings", List.copyOf(all));
        }
    }
}
