package io.concordat.node;

import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Counts commands in a durable store. */
record StoredTally(Supplier<Store> store) implements StateMachine {
    @Override
    public DurableStore durableStore() {
        return store.get();
    }

    @Override
    public Bytes apply(Command command) {
        Store own = store.get();
        own.value = Bytes.utf8(Long.toString(own.value.isEmpty() ? 1 : Long.parseLong(own.value.toUtf8()) + 1));
        return own.value;
    }

    @Override
    public Bytes query(Query query) {
        return store.get().value;
    }

    /** It outlives a node, as a disk does. */
    static final class Store implements DurableStore {
        final Map<String, Bytes> saved = new ConcurrentHashMap<>();
        volatile Bytes value = Bytes.EMPTY;
        volatile boolean failsToDelete;
        volatile CompletableFuture<Void> mayDelete = CompletableFuture.completedFuture(null);
        final AtomicInteger deleting = new AtomicInteger();
        volatile boolean usedDuringDeletion;
        private final Runnable whenRemoved;

        Store(Runnable whenRemoved) {
            this.whenRemoved = whenRemoved;
        }

        private void noteUse() {
            if (deleting.get() > 0) {
                usedDuringDeletion = true;
            }
        }

        private static Summary of(Bytes content) {
            return new Summary(Hash.of(content), content.length());
        }

        @Override
        public Summary summary() {
            noteUse();
            return of(value);
        }

        @Override
        public void save(String checkpoint) {
            saved.put(checkpoint, value);
        }

        @Override
        public void revert(String checkpoint) {
            value = Objects.requireNonNull(saved.get(checkpoint));
        }

        @Override
        public InputStream read(String checkpoint) {
            return new ByteArrayInputStream(
                    Objects.requireNonNull(saved.get(checkpoint)).toArray());
        }

        @Override
        public Summary receive(String checkpoint, InputStream content) throws IOException {
            Bytes received = Bytes.wrap(content.readAllBytes());
            saved.put(checkpoint, received);
            return of(received);
        }

        @Override
        public List<String> checkpoints() {
            return List.copyOf(saved.keySet());
        }

        @Override
        public void delete(String checkpoint) throws IOException {
            if (failsToDelete) {
                throw new IOException("it cannot delete");
            }
            noteUse();
            deleting.incrementAndGet();
            mayDelete.join();
            deleting.decrementAndGet();
            saved.remove(checkpoint);
        }

        @Override
        public void removed() {
            if (saved.isEmpty() && value.isEmpty()) {
                whenRemoved.run();
            }
        }
    }
}
