package io.concordat.benchmark.load;

import java.util.concurrent.CompletableFuture;

/** A replicated ledger, as the program that embeds one of its members sees it. Calls work at any member. */
public interface EmbeddedLedger {
    CompletableFuture<Long> add(String account, long amount) throws Exception;

    /** A linearizable read. */
    CompletableFuture<Long> balance(String account) throws Exception;

    /** A read that may be stale, but sees the writes of this program. */
    default CompletableFuture<Long> localBalance(String account) {
        throw new UnsupportedOperationException("this library has no local reads");
    }

    boolean leads();
}
