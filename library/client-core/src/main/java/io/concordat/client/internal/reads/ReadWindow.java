package io.concordat.client.internal.reads;

import io.concordat.pacing.internal.AnswerRoom;

/**
 * Bounds the reads in flight to the group or to one node, by the bytes of their requests and expected answers. Once it
 * has held back a read it admits no other, so none overtakes. When it is half empty, its owner replaces it, and fills
 * the new one with the oldest reads. Confined to the client's loop.
 *
 * <p>The window holds half of {@code limits.connection-outbound-bytes}, or by default 1 MiB once answers take over half
 * a second.
 */
final class ReadWindow {
    /** Requests get half the room of answers, because too many of them close the connection. */
    private static final int REQUEST_WEIGHT = 2;

    private final ExpectedAnswers answers;
    private final int mostOrdered;
    private final long connectionBytes;
    private int reads;
    private int ordered;
    private long requestBytes;
    private boolean awaited;
    private boolean awaitedByOrdered;

    /** What one read takes. {@code ordered}: it passes through a PBFT log. */
    record Place(int requestBytes, boolean ordered) {}

    ReadWindow(ExpectedAnswers answers, int mostOrdered, long connectionBytes) {
        this.answers = answers;
        this.mostOrdered = mostOrdered;
        this.connectionBytes = connectionBytes;
    }

    /** Whether another read may be sent. If not, {@link #release} tells when to ask again. */
    boolean admits(Place place) {
        awaited |= !hasRoomAfter(bytes());
        awaitedByOrdered |= place.ordered && ordered >= mostOrdered;
        if (awaited) {
            answers.keep();
        }
        return !awaited && !(place.ordered && awaitedByOrdered);
    }

    /** Whether more reads were sent than the size of their answers now allows. */
    boolean isOverfull() {
        return reads > 0 && !hasRoomAfter((reads - 1) * answers.bytes());
    }

    boolean isEmpty() {
        return reads == 0;
    }

    long answerBytes() {
        return reads * answers.bytes();
    }

    void take(Place place) {
        reads++;
        ordered += place.ordered ? 1 : 0;
        requestBytes += place.requestBytes;
    }

    /** Returns whether it is time to send the reads that wait. */
    boolean release(Place place) {
        reads--;
        ordered -= place.ordered ? 1 : 0;
        requestBytes -= place.requestBytes;
        return awaited ? bytes() <= connectionBytes / 4 : awaitedByOrdered && ordered <= mostOrdered / 2;
    }

    /** In the fuller direction. */
    private long bytes() {
        return Math.max(REQUEST_WEIGHT * requestBytes, answerBytes());
    }

    private boolean hasRoomAfter(long bytes) {
        return AnswerRoom.fits(answers.bytes(), bytes, connectionBytes);
    }
}
