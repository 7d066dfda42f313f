package io.concordat.client.internal.survey;

import io.concordat.client.ClientException;
import io.concordat.client.internal.link.RequestFailures;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** One question to several nodes, which does not wait long for the silent ones. Confined to the client's loop. */
public final class Poll<T> {
    public final SortedMap<Integer, T> answers = new TreeMap<>();
    /** The failures of all awaited nodes without an answer, and of others that have failed. */
    public final SortedMap<Integer, ClientException> failures = new TreeMap<>();

    private final Loop loop;
    private final Collection<Integer> nodes;
    private final CompletableFuture<Poll<T>> done = new CompletableFuture<>();
    private final List<CompletableFuture<T>> asked = new ArrayList<>();
    private IntPredicate awaited = node -> true;
    private boolean ending;

    public Poll(Loop loop, Collection<Integer> nodes) {
        this.loop = loop;
        this.nodes = List.copyOf(nodes);
    }

    /** The other nodes get no grace, and their silence is no failure. Call it before {@link #ask}. */
    public Poll<T> awaiting(IntPredicate needed) {
        awaited = needed;
        return this;
    }

    /**
     * Completes when all nodes have answered or failed, or {@code graceNanos} after the answers are {@code enough}.
     *
     * @param question completes on the loop, and in bounded time
     */
    public CompletableFuture<Poll<T>> ask(
            IntFunction<CompletableFuture<T>> question, Predicate<SortedMap<Integer, T>> enough, long graceNanos) {
        for (int node : nodes) {
            CompletableFuture<T> answer = question.apply(node);
            asked.add(answer);
            CompletableFuture<?> unused = answer.whenComplete((result, failure) -> {
                if (done.isDone() || failures.containsKey(node)) {
                    return;
                }
                if (failure == null) {
                    answers.put(node, result);
                } else {
                    failures.put(node, RequestFailures.of(failure));
                }
                if (answers.size() + failures.size() == nodes.size() || (silent().isEmpty() && enough.test(answers))) {
                    end();
                } else if (!ending && enough.test(answers)) {
                    ending = true;
                    loop.schedule(graceNanos, this::end);
                }
            });
        }
        if (nodes.isEmpty()) {
            end();
        }
        return done;
    }

    private List<Integer> silent() {
        return nodes.stream()
                .filter(node -> awaited.test(node) && !answers.containsKey(node) && !failures.containsKey(node))
                .toList();
    }

    private void end() {
        silent().forEach(node -> failures.put(node, new ClientException(ErrorCode.TIMEOUT, "no answer in time")));
        if (done.complete(this)) {
            asked.forEach(answer -> answer.cancel(false));
        }
    }
}
