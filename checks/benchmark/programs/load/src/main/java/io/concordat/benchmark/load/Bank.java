package io.concordat.benchmark.load;

import java.util.concurrent.CompletableFuture;

/** A system that books transfers and delivers a message for each. Thread-safe. */
public interface Bank {
    /** The most threads that call {@link #book} at once. */
    int CALLERS = 48;

    /** Creates the accounts that do not exist yet. */
    void openAccounts() throws Exception;

    /** Waits for the transfer's number in the trail. Each concurrent caller has its own number, counted from 0. */
    long book(int caller, Transfer transfer) throws Exception;

    /** As {@link #book}, without waiting. */
    CompletableFuture<Long> submit(Transfer transfer);

    /** Whether the outbox is empty, and the replicas that this process is in charge of have executed everything. */
    boolean hasCaughtUp() throws Exception;

    /** The messages that the receiver has got from the whole system, without repeats. */
    Tally delivered() throws Exception;

    /** Reads the whole trail. */
    Tally trail() throws Exception;

    /** The sum of all {@link Transfer#weighted} balances. */
    long weightedBalances() throws Exception;

    /** True in exactly one process of a healthy system. */
    boolean leads();
}
