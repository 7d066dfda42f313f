package io.concordat.runtime.internal;

import java.util.function.IntFunction;

/** A protocol that charges its peers for what it stores and sends for them. Both methods are inputs without effects. */
public interface ChargesPeers {
    /** Gives it the accounts of its node, by peer, before its first step. Otherwise it uses accounts of its own. */
    void chargeTo(IntFunction<PeerAccount> accounts);

    /** Gives back all memory that it has charged, after its last step. */
    void releaseCharges();
}
