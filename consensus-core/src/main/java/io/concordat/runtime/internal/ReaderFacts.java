package io.concordat.runtime.internal;

/** The facts of a node that has chosen how many queries its readers run at once. */
public interface ReaderFacts {
    int MOST_QUERIES = 32;

    int queriesAtOnce();
}
