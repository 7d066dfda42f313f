package io.concordat.client.internal;

/**
 * A session's listener that expects events only at times. While it expects none, the client does not check its leader
 * for it. All other listeners always expect events.
 */
public interface Waiting {
    /** Called on the client's loop. It may turn true only before a command of the session. */
    boolean waits();
}
