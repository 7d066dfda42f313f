package io.concordat.client;

/** Where the other members and the clients reach a node. */
public record MemberAddress(String host, int peerPort, int clientPort) {}
