package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.model.Model;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Queues, stacks and sets. */
public final class CollectionModels {
    private CollectionModels() {}

    /**
     * An unbounded queue (first in, first out) or stack (last in); to remove from an empty one answers {@code empty}.
     */
    public record QueueOrStack(boolean firstOut) implements Model<Sequence> {
        /** The answer of a removal that finds nothing. */
        public static final Keyword EMPTY = Keyword.of("empty");

        @Override
        public Sequence initial() {
            return Sequence.EMPTY;
        }

        @Override
        public @Nullable Sequence step(Sequence state, Operation operation) {
            if (adds(operation)) {
                return state.append(operation.present(operation.argument()));
            }
            Object result = operation.result();
            if (state.size() == 0) {
                return result == null || isEmpty(result) ? state : null;
            }
            if (isEmpty(result)) {
                return null;
            }
            if (result != null && !result.equals(firstOut ? state.first() : state.last())) {
                return null;
            }
            return firstOut ? state.withoutFirst() : state.withoutLast();
        }

        @Override
        public boolean readOnly(Operation operation) {
            return !adds(operation) && isEmpty(operation.result());
        }

        @Override
        public @Nullable Object effect(Operation operation) {
            if (adds(operation)) {
                return List.of("add", operation.present(operation.argument()));
            }
            // A completed removal is possible only where the indeterminate one does the same.
            return readOnly(operation) ? null : "remove";
        }

        private static boolean isEmpty(@Nullable Object result) {
            return EMPTY.equals(result);
        }

        private boolean adds(Operation operation) {
            return switch (operation.f()) {
                case "add", "enq", "enqueue", "push" -> true;
                case "remove", "deq", "dequeue", "pop" -> false;
                default -> throw operation.unknownTo(firstOut ? "fifo-queue" : "stack");
            };
        }
    }

    /**
     * A set: {@code add} and {@code remove} an element, {@code contains} an element, answered [element true|false] or
     * the bare truth, and {@code read} of all elements.
     */
    public record ElementSet(Set<Object> initial) implements Model<Set<Object>> {
        public ElementSet {
            initial = Set.copyOf(initial);
        }

        @Override
        public @Nullable Set<Object> step(Set<Object> state, Operation operation) {
            Object argument = operation.argument();
            switch (operation.f()) {
                case "add", "broadcast" -> {
                    Set<Object> more = new HashSet<>(state);
                    return more.add(operation.present(argument)) ? more : state;
                }
                case "remove" -> {
                    Set<Object> fewer = new HashSet<>(state);
                    return fewer.remove(argument) ? fewer : state;
                }
                case "contains" -> {
                    Object result = operation.result();
                    Object said = result instanceof List<?> ? operation.element(result, 1) : result;
                    return said == null || said.equals(state.contains(askedFor(operation))) ? state : null;
                }
                case "read" -> {
                    return fits(state, operation.result()) ? state : null;
                }
                default -> throw operation.unknownTo("set");
            }
        }

        /** A call may leave room for its answer, as in [element nil], or leave the choice to the client. */
        private static @Nullable Object askedFor(Operation contains) {
            Object argument = contains.argument();
            if (contains.result() instanceof List<?> answer
                    && (argument == null || argument.equals(Arrays.asList(answer.get(0), null)))) {
                return answer.get(0);
            }
            return argument;
        }

        private static boolean fits(Set<Object> state, @Nullable Object result) {
            if (result == null) {
                return true;
            }
            return result instanceof java.util.Collection<?> all
                    && all.size() == state.size()
                    && state.equals(new HashSet<>(all));
        }

        @Override
        public boolean readOnly(Operation operation) {
            return operation.f().equals("contains") || operation.f().equals("read");
        }

        @Override
        public @Nullable Object effect(Operation operation) {
            return readOnly(operation) || operation.argument() == null
                    ? null
                    : List.of(operation.f(), operation.argument());
        }
    }

    /**
     * An immutable sequence that grows at the end, and shrinks at either the beginning or the end, in amortized
     * constant time. Its hash is kept up to date, so that equal histories of states are found without comparing
     * elements.
     */
    public static final class Sequence {
        static final Sequence EMPTY = new Sequence(null, null, 0, 0);
        private static final long FACTOR = 0x9E3779B97F4A7C15L | 1;
        private static final long INVERSE = inverse();

        private record Cell(Object value, @Nullable Cell rest) {}

        /** The first elements, in order. */
        private final @Nullable Cell front;
        /** The others, the last one first. */
        private final @Nullable Cell back;

        private final int size;
        private final long hash;

        private Sequence(@Nullable Cell front, @Nullable Cell back, int size, long hash) {
            this.front = front;
            this.back = back;
            this.size = size;
            this.hash = hash;
        }

        public int size() {
            return size;
        }

        Sequence append(Object value) {
            return new Sequence(front, new Cell(value, back), size + 1, hash * FACTOR + mixed(value));
        }

        /** The same sequence, prepared for access to its first element. */
        private Sequence turned() {
            if (front != null) {
                return this;
            }
            Cell turned = null;
            for (Cell c = back; c != null; c = c.rest) {
                turned = new Cell(c.value, turned);
            }
            return new Sequence(turned, null, size, hash);
        }

        public Object first() {
            return some(turned().front).value;
        }

        Sequence withoutFirst() {
            Sequence turned = turned();
            Cell first = some(turned.front);
            return new Sequence(first.rest, turned.back, size - 1, hash - mixed(first.value) * power(size - 1));
        }

        /** Only for a sequence from which no first element was removed. */
        public Object last() {
            return some(back).value;
        }

        /** As {@link #last}. */
        Sequence withoutLast() {
            Cell last = some(back);
            return new Sequence(front, last.rest, size - 1, (hash - mixed(last.value)) * INVERSE);
        }

        private static Cell some(@Nullable Cell cell) {
            if (cell == null) {
                throw new NoSuchElementException();
            }
            return cell;
        }

        /** The inverse of the odd {@link #FACTOR}, modulo 2^64. */
        private static long inverse() {
            long x = FACTOR;
            for (int i = 0; i < 6; i++) {
                x *= 2 - FACTOR * x;
            }
            return x;
        }

        private static long power(int exponent) {
            long result = 1;
            long square = FACTOR;
            for (int e = exponent; e > 0; e >>= 1) {
                result *= (e & 1) == 1 ? square : 1;
                square *= square;
            }
            return result;
        }

        private static long mixed(Object value) {
            long h = value.hashCode() * 0xBF58476D1CE4E5B9L;
            return h ^ (h >>> 29) ^ 0x5DEECE66DL;
        }

        private List<Object> elements() {
            List<Object> all = new ArrayList<>();
            for (Cell c = back; c != null; c = c.rest) {
                all.add(c.value);
            }
            Collections.reverse(all);
            List<Object> first = new ArrayList<>();
            for (Cell c = front; c != null; c = c.rest) {
                first.add(c.value);
            }
            first.addAll(all);
            return first;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other
                    || (other instanceof Sequence that
                            && size == that.size
                            && hash == that.hash
                            && ((front == that.front && back == that.back)
                                    || elements().equals(that.elements())));
        }

        @Override
        public int hashCode() {
            return Long.hashCode(hash) * 31 + size;
        }

        @Override
        public String toString() {
            return elements().stream().map(String::valueOf).collect(Collectors.joining(" ", "[", "]"));
        }
    }
}
