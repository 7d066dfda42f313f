package io.concordat.client.internal;

import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.config.Limits;
import io.concordat.crypto.Verifier;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The verified epochs of a cluster. The clients of several groups may share them. Thread-safe. */
public final class KnownEpochs {
    private final Verifier verifier;
    private final Function<Configuration, Limits> limits;
    private final List<Consumer<EpochHistory>> listeners = new CopyOnWriteArrayList<>();
    private volatile EpochHistory history;
    private volatile @Nullable Configuration newest;

    /**
     * @param history the history of group 0, verified
     * @param limits reads the limits from the settings of a configuration
     */
    public KnownEpochs(EpochHistory history, Verifier verifier, Function<Configuration, Limits> limits) {
        this.history = history;
        this.newest = history.configuration();
        this.verifier = verifier;
        this.limits = limits;
    }

    public EpochHistory history() {
        return history;
    }

    /** Null in epoch 0. While the history grows by several updates, it is that of an earlier epoch. */
    public @Nullable Configuration newestConfiguration() {
        return newest;
    }

    /** Whether the group with this number is known to be removed. */
    public boolean hasRemoved(int group) {
        Configuration known = newest;
        return known != null && known.hasRemoved(group);
    }

    public Verifier verifier() {
        return verifier;
    }

    public Limits limits(Configuration configuration) {
        return limits.apply(configuration);
    }

    /**
     * Calls {@code listener} with each longer history, in order, on the thread that has learned it. It must not block.
     * The result ends the calls.
     */
    public Runnable listen(Consumer<EpochHistory> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /**
     * Returns whether {@code update} held something new.
     *
     * @throws MalformedException for a forged certificate or configuration
     */
    public synchronized boolean learn(EpochUpdate update) throws MalformedException {
        EpochHistory longer = history.extend(update, verifier);
        if (longer == history) {
            return false;
        }
        newest = longer.configuration() == null ? newest : longer.configuration();
        history = longer;
        listeners.forEach(listener -> listener.accept(longer));
        return true;
    }
}
