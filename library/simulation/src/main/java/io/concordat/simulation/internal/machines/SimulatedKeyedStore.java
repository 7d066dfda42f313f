package io.concordat.simulation.internal.machines;

import io.concordat.api.DurableStore.Summary;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.store.RunCounter;
import io.concordat.engine.internal.state.store.StoreContent;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.engine.internal.state.store.StoreTotals;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.TreeMap;

/** The keyed store of production, with memory in place of RocksDB. It outlasts the incarnations of its node. */
public final class SimulatedKeyedStore implements KeyedStore {
    private final TreeMap<String, Saved> checkpoints = new TreeMap<>();
    private MemoryDatabase working = new MemoryDatabase();
    private final StoreState state = new StoreState(working, new RunCounter() {
        private long last;

        @Override
        public long last() {
            return last;
        }

        @Override
        public void begin(long run) {
            last = run;
        }
    });

    private record Saved(Bytes totals, MemoryDatabase entries) {}

    /** A restart ends the fault too. */
    public void failWrites(boolean failing) {
        working.failsWrites = failing;
    }

    /** Only a machine that is hosted on disk notices it. A restart ends the fault too. */
    public void runLow(boolean low) {
        working.lowOnSpace = low;
    }

    private Saved saved(String checkpoint) throws IOException {
        Saved saved = checkpoints.get(checkpoint);
        if (saved == null) {
            throw new IOException("there is no checkpoint " + checkpoint);
        }
        return saved;
    }

    @Override
    public KeyedState state() {
        return state;
    }

    @Override
    public Summary summary() {
        return state.summary();
    }

    @Override
    public void save(String checkpoint) {
        checkpoints.put(checkpoint, new Saved(state.flush(), working.snapshot()));
    }

    @Override
    public void revert(String checkpoint) throws IOException {
        Saved saved = saved(checkpoint);
        working = saved.entries().snapshot();
        state.replace(StoreTotals.decode(saved.totals()), () -> working);
    }

    @Override
    public InputStream read(String checkpoint) throws IOException {
        return new StoreContent(saved(checkpoint).entries());
    }

    @Override
    public Summary receive(String checkpoint, InputStream content) throws IOException {
        MemoryDatabase received = new MemoryDatabase();
        StoreTotals totals = StoreContent.copy(content, received);
        checkpoints.put(checkpoint, new Saved(totals.encode(), received));
        return totals.summary();
    }

    @Override
    public List<String> checkpoints() {
        return List.copyOf(checkpoints.keySet());
    }

    @Override
    public void delete(String checkpoint) {
        checkpoints.remove(checkpoint);
    }
}
