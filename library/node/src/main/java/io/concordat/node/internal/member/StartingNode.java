package io.concordat.node.internal.member;

import java.util.concurrent.CompletableFuture;

/** A node that has returned to the program before it runs. */
public interface StartingNode {
    CompletableFuture<? extends HostedNode> running();
}
