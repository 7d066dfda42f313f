package io.concordat.node;

import java.util.concurrent.CompletableFuture;

/** A node that has returned to the program before it runs. */
interface StartingNode {
    CompletableFuture<? extends HostedNode> running();
}
