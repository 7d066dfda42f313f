package io.concordat.jepsen.model.internal;

/** A model that can ask for less than linearizability. Only its own decider can then judge a history. */
public interface RelaxedModel {
    /** Whether a history may be valid although no order of the model's steps explains it. */
    boolean relaxed();
}
