package io.concordat.client.internal;

import io.concordat.transport.Transport.ClientDialer;

/**
 * Dials for a group that the program has asked for by its name. The client's files may be so old that the name belongs
 * to a later group, so the number is final only after the first contact with the cluster. Thread-safe.
 */
public interface DialerByName extends ClientDialer {
    /** The group's number, by the epochs that are known now. It changes only if that group has answered nothing. */
    int group();

    /** Later connections are for {@code group}. The caller closes the earlier ones. */
    void dialFor(int group);

    /** The group has given an answer in {@code epoch}. */
    void answeredIn(long epoch);
}
