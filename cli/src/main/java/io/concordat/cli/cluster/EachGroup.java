package io.concordat.cli.cluster;

import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.GroupOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Runs an operator's command for the group that was named, or else for all groups. */
final class EachGroup {
    /** Groups are asked side by side, so that their timeouts do not add up. */
    private static final int AT_ONCE = 16;

    private EachGroup() {}

    /** The results by group, in the order of their numbers. A failure is thrown after all groups were tried. */
    static <T> Map<String, T> run(ClientOptions target, Function<ClientOptions, T> task) {
        try (GroupOptions groups = target.eachGroup()) {
            return run(groups.each(), task);
        }
    }

    private static <T> Map<String, T> run(List<ClientOptions> groups, Function<ClientOptions, T> task) {
        if (groups.size() == 1) {
            return Map.of(groups.get(0).group(), task.apply(groups.get(0)));
        }
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try {
            Map<String, CompletableFuture<T>> asked = new LinkedHashMap<>();
            groups.forEach(
                    one -> asked.put(one.group(), CompletableFuture.supplyAsync(() -> task.apply(one), threads)));
            return collect(asked);
        } finally {
            threads.shutdownNow();
        }
    }

    private static <T> Map<String, T> collect(Map<String, CompletableFuture<T>> asked) {
        Map<String, T> results = new LinkedHashMap<>();
        List<CommandFailed> failures = new ArrayList<>();
        List<String> messages = new ArrayList<>();
        asked.forEach((group, result) -> {
            try {
                results.put(group, result.join());
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof CommandFailed failure)) {
                    throw e.getCause() instanceof RuntimeException cause ? cause : e;
                }
                failures.add(failure);
                messages.add("group " + group + ": " + failure.getMessage());
            }
        });
        if (failures.isEmpty()) {
            return results;
        }
        if (!results.isEmpty()) {
            messages.add("done in " + results.keySet());
        }
        throw CommandFailed.of(failures.get(0).code(), String.join("; ", messages));
    }
}
