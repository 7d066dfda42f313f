package io.concordat.client.internal;

import io.concordat.text.internal.Logs;
import org.slf4j.Logger;

/** Calls listeners of users. */
public final class UserCode {
    private static final Logger LOG = Logs.of(UserCode.class);

    private UserCode() {}

    /** Logs what {@code listener} throws, errors too: the listeners after it must still be called. */
    public static void run(String what, Runnable listener) {
        try {
            listener.run();
        } catch (Throwable e) {
            LOG.error("{} has failed. The client continues.", what, e);
        }
    }
}
