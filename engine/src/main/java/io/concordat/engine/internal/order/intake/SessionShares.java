package io.concordat.engine.internal.order.intake;

import io.concordat.bytes.Bytes;
import java.util.function.Function;

/**
 * Divides a group's capacity among the client keys, and a key's part among its sessions. Keys come first, because they
 * are enrolled, while a client can invent sessions. Each answer names a session's share, so that further commands wait
 * in the client. Only there can they be refused under both protocols.
 *
 * @param capacity how many commands all sessions together should have under way
 * @param keys the demand of the group's keys
 * @param sessionsOf the demand of one key's sessions; thread-safe
 */
public record SessionShares(long capacity, Demand keys, Function<Bytes, Demand> sessionsOf) {
    /** A bundle takes half a share, so a share grows fourfold with each round trip. */
    private static final int GROWTH = 8;

    /**
     * What some keys or sessions ask of the group.
     *
     * @param pending how many commands they have under way
     * @param active how many of them have a request under way
     * @param connected these, and the idle ones
     */
    public record Demand(long pending, int active, int connected) {}

    /** The share of a session whose last bundle had so many commands; 0 if there is not one for each. */
    int after(Bytes key, int commands) {
        Demand sessions = sessionsOf.apply(key);
        long ofKey = capacity / Math.max(1, keys.active());
        long equal = ofKey / Math.max(1, sessions.active());
        long ofWhatOthersLeave = Math.max(
                commands * capacity / Math.max(1, keys.pending()),
                Math.min(ofKey, commands * ofKey / Math.max(1, sessions.pending())));
        // Idle sessions may all begin at once, so more than their part must be earned by use.
        long whileIdle = capacity / Math.max(1, keys.connected()) / Math.max(1, sessions.connected());
        long earned = Math.max(1, whileIdle) + (long) GROWTH * commands;
        return (int) Math.min(Integer.MAX_VALUE, Math.min(earned, Math.max(equal, ofWhatOthersLeave)));
    }
}
