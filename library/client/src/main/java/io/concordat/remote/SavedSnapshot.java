package io.concordat.remote;

/** A durable snapshot of {@code group} on {@code node}, which holds all batches up to {@code index}. */
public record SavedSnapshot(String group, int node, long index) {}
