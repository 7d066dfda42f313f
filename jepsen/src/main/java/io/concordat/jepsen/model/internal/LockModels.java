package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.Model;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Locks: with and without owners, shared, and counted. */
public final class LockModels {
    private LockModels() {}

    /** A lock without owners: {@code acquire} when free, {@code release} when held. The state is whether it is held. */
    public record Mutex(Boolean initial) implements Model<Boolean> {
        @Override
        public @Nullable Boolean step(Boolean held, Operation operation) {
            return switch (operation.f()) {
                case "acquire" -> held ? null : Boolean.TRUE;
                case "release" -> held ? Boolean.FALSE : null;
                default -> throw operation.unknownTo("mutex");
            };
        }

        @Override
        public void examine(Operation operation) {
            operation.examineAnswer();
        }

        @Override
        public Object effect(Operation operation) {
            return operation.f();
        }

        @Override
        public String describe(Boolean held) {
            return held ? "held" : "free";
        }
    }

    /**
     * {@code acquire} and {@code release} by the owner named in the value. With fences an acquire is answered [owner
     * token], and tokens rise strictly over all grants. An unknown token is taken to be the least possible one.
     */
    public record OwnedMutex(boolean fenced) implements Model<OwnedMutex.Hold> {
        /** @param owner null when the lock is free */
        public record Hold(@Nullable Object owner, long token) {
            @Override
            public String toString() {
                return (owner == null ? "free" : "held by " + owner) + (token == 0 ? "" : ", last token " + token);
            }
        }

        @Override
        public Hold initial() {
            return new Hold(null, 0);
        }

        @Override
        public @Nullable Hold step(Hold hold, Operation operation) {
            Object owner = owner(operation);
            switch (operation.f()) {
                case "acquire" -> {
                    if (hold.owner != null) {
                        return null;
                    }
                    if (!fenced) {
                        return new Hold(owner, 0);
                    }
                    Long token = token(operation);
                    long granted = token == null ? hold.token + 1 : token;
                    return granted > hold.token ? new Hold(owner, granted) : null;
                }
                case "release" -> {
                    return owner.equals(hold.owner) ? new Hold(null, hold.token) : null;
                }
                default -> throw operation.unknownTo(fenced ? "fenced-mutex" : "owner-mutex");
            }
        }

        @Override
        public void examine(Operation operation) {
            operation.examineAnswer();
            Object result = operation.result();
            boolean known = result instanceof List<?> pair && pair.size() == 2 && pair.get(1) instanceof Long;
            boolean silent =
                    result == null || result.equals(HistoryBuilder.ABSENT) || result.equals(operation.argument());
            if (fenced && operation.f().equals("acquire") && !known && !silent) {
                throw operation.malformed("[owner token] as the answer");
            }
        }

        @Override
        public Object shape(Hold hold) {
            return hold.owner == null ? "free" : List.of(hold.owner);
        }

        @Override
        public boolean hopeless(Hold hold, Operation pending) {
            Long token = fenced && pending.f().equals("acquire") ? token(pending) : null;
            return token != null && token <= hold.token;
        }

        /** A smaller last token permits more. */
        @Override
        public boolean covers(Hold hold, Hold other) {
            return hold.token <= other.token;
        }

        @Override
        public @Nullable Object effect(Operation operation) {
            boolean granted = fenced && operation.f().equals("acquire") && token(operation) != null;
            return granted ? null : List.of(operation.f(), owner(operation));
        }

        public static Object owner(Operation operation) {
            Object argument = operation.argument();
            return argument == null ? (Object) operation.process() : argument;
        }

        /** The token in the answer to an acquire; null when it is unknown. */
        public static @Nullable Long token(Operation operation) {
            Object result = operation.result();
            return result instanceof List<?> ? (Long) operation.number(operation.element(result, 1)) : null;
        }
    }

    /**
     * A readers-writer lock, without upgrades: {@code acquire} (alone), {@code acquire-shared} and {@code release} by
     * the owner named in the value. One owner holds it at most once.
     */
    public record ReadWriteLock() implements Model<ReadWriteLock.Holders> {
        /** Owners in a canonical order; alone if {@code exclusive}. */
        public record Holders(boolean exclusive, List<Object> owners) {
            public Holders {
                owners = List.copyOf(owners);
            }

            @Override
            public String toString() {
                return owners.isEmpty() ? "free" : (exclusive ? "held by " : "shared by ") + owners;
            }
        }

        private static final Holders FREE = new Holders(false, List.of());

        @Override
        public Holders initial() {
            return FREE;
        }

        @Override
        public @Nullable Holders step(Holders state, Operation operation) {
            Object owner = OwnedMutex.owner(operation);
            List<Object> owners = state.owners;
            switch (operation.f()) {
                case "acquire" -> {
                    return owners.isEmpty() ? new Holders(true, List.of(owner)) : null;
                }
                case "acquire-shared" -> {
                    if (state.exclusive || owners.contains(owner)) {
                        return null;
                    }
                    List<Object> more = new ArrayList<>(owners);
                    more.add(owner);
                    more.sort((a, b) -> a.toString().compareTo(b.toString()));
                    return new Holders(false, more);
                }
                case "release" -> {
                    if (!owners.contains(owner)) {
                        return null;
                    }
                    List<Object> fewer = new ArrayList<>(owners);
                    fewer.remove(owner);
                    return new Holders(false, fewer);
                }
                default -> throw operation.unknownTo("rw-lock");
            }
        }

        @Override
        public void examine(Operation operation) {
            operation.examineAnswer();
        }

        @Override
        public Object effect(Operation operation) {
            return List.of(operation.f(), OwnedMutex.owner(operation));
        }
    }

    /** {@code acquire} n and {@code release} n permits (1 when not said); a state is the number of free ones. */
    public record Semaphore(long permits) implements Model<Long> {
        @Override
        public Long initial() {
            return permits;
        }

        @Override
        public @Nullable Long step(Long free, Operation operation) {
            long n = operation.argument() == null ? 1 : operation.number(operation.argument());
            if (n < 0) {
                throw operation.malformed("a number of permits");
            }
            return switch (operation.f()) {
                case "acquire" -> free >= n ? (Long) (free - n) : null;
                case "release" -> free + n <= permits ? (Long) (free + n) : null;
                default -> throw operation.unknownTo("semaphore");
            };
        }

        @Override
        public void examine(Operation operation) {
            operation.examineAnswer();
        }

        @Override
        public Object effect(Operation operation) {
            return List.of(operation.f(), operation.argument() == null ? (Long) 1L : operation.argument());
        }
    }
}
