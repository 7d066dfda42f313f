package io.concordat.benchmark.jraft;

import java.io.Serializable;

/** A client's request. Bolt encodes it with Hessian. The reply is the new value, or a text that says what failed. */
public final class Increment implements Serializable {
    private static final long serialVersionUID = 1L;

    private byte[] payload;

    public Increment(byte[] payload) {
        this.payload = payload;
    }

    byte[] payload() {
        return payload;
    }
}
