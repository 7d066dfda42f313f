package io.concordat.batch.internal;

/** A protocol whose members check that their leader orders the requests that wait. */
public interface RequestWatcher {
    /** What a leader with this member's load would put into one batch at most. Called between steps. */
    void fullBatch(Work most);
}
