package io.concordat.api.internal;

/**
 * A command that takes the reason why it cannot be decoded. The reply must not contain that reason, because its text
 * may differ between members.
 */
public interface DecodeFailures {
    void undecodable(String reason);

    /** Does nothing for a {@code command} that is not the engine's, as in a unit test. */
    static void report(Object command, String reason) {
        if (command instanceof DecodeFailures failures) {
            failures.undecodable(reason);
        }
    }
}
