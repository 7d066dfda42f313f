package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.crypto.Signer;
import org.jspecify.annotations.Nullable;

/** How the front of a service proves that it runs in a member. Its key is in no state, and so in no backup. */
public interface MemberIdentity {
    Configuration configuration();

    /** Has the member's key in {@link #configuration}; null if it has none there. Use a domain of your own. */
    @Nullable
    Signer memberSigner();

    /** The public key with which this member sends commands. */
    Bytes clientKey();
}
