package io.concordat.client;

/** The leader of a group after a transfer. Under PBFT, these are the primary and its view. */
public record Leadership(int leader, long term) {}
