package io.concordat.engine.internal.context;

/**
 * Divides a group's capacity among its sessions. Each answer names a session's share, so that further commands wait in
 * the client. Only there can they be refused under both protocols.
 *
 * @param capacity how many commands all sessions together should have under way
 * @param pending how many they have under way
 * @param active the sessions that have a request under way
 * @param connected these, and the idle ones
 */
public record SessionShares(long capacity, long pending, int active, int connected) {
    /** A bundle takes half a share, so a share grows fourfold with each round trip. */
    private static final int GROWTH = 8;

    /** The share of a session whose last bundle had so many commands; 0 if there is not one for each. */
    int after(int commands) {
        long equal = capacity / Math.max(1, active);
        long ofWhatOthersLeave = commands * capacity / Math.max(1, pending);
        // Idle sessions may all begin at once, so more than their part must be earned by use.
        long earned = Math.max(1, capacity / Math.max(1, connected)) + (long) GROWTH * commands;
        return (int) Math.min(Integer.MAX_VALUE, Math.min(earned, Math.max(equal, ofWhatOthersLeave)));
    }
}
