package io.concordat.engine.internal.state.store;

import java.io.IOException;

/** Counts the starts of a node on a store, so that an older copy of its log notices those that it has missed. */
public interface RunCounter {
    /** 0 if none was counted. */
    long last() throws IOException;

    /** Durable when it returns. */
    void begin(long run) throws IOException;

    /** For a store that keeps nothing but its checkpoints. */
    RunCounter NONE = new RunCounter() {
        @Override
        public long last() {
            return 0;
        }

        @Override
        public void begin(long run) {}
    };
}
