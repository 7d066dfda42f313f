package io.concordat.pacing.internal;

/**
 * The part of a connection that the answers to reads may fill: about half. A read can be repeated, but if the result
 * of a command or an event finds no room, the connection must close. Members apply this rule to real answers, and
 * clients to those that they expect.
 */
public final class AnswerRoom {
    private AnswerRoom() {}

    /** Whether an answer may follow the {@code waiting} bytes. It must leave as many free. */
    public static boolean fits(long answer, long waiting, long bound) {
        return waiting == 0 || 2 * waiting + answer <= bound;
    }
}
