package io.concordat.client.internal.reads;

import io.concordat.client.internal.link.ClientContext;

/**
 * The size that the answer to a read is expected to have: the mean of the latest answers. These are chosen by bytes,
 * not by number. So a few large answers outweigh any number of earlier small ones, but a single one does not.
 *
 * <p>Without recent answers the size is 0, so that a burst of small reads takes one round trip. If that is wrong, the
 * member sends the answers that fit, which show the size, and refuses the others. Confined to the client's loop.
 */
final class ExpectedAnswers {
    /** Two samples are complete before a member refuses an answer. */
    private static final int SAMPLES_PER_CONNECTION = 8;

    private final ClientContext context;
    private Sample previous = Sample.NONE;
    private Sample current = Sample.NONE;
    private long keepUntil = Long.MIN_VALUE;

    private record Sample(long bytes, long answers) {
        static final Sample NONE = new Sample(0, 0);
    }

    ExpectedAnswers(ClientContext context) {
        this.context = context;
    }

    long bytes() {
        return (previous.bytes + current.bytes) / Math.max(1, previous.answers + current.answers);
    }

    /** Under PBFT, f+1 voters must have sent the answer. Otherwise one of them could hold back all reads. */
    void add(long bytes) {
        current = new Sample(current.bytes + bytes, current.answers + 1);
        if (current.bytes >= context.setup.limits().connectionOutboundBytes() / SAMPLES_PER_CONNECTION) {
            restart(current);
        }
    }

    /** Answers were late without showing their size. With the size of the window, reads go one at a time. */
    void assume(long bytes) {
        restart(new Sample(bytes, 1));
    }

    /** A read has had to wait. A burst that follows soon is probably of the same kind. */
    void keep() {
        keepUntil = context.now() + context.setup.timeouts().attempt();
    }

    /** No read is under way. */
    void idle() {
        if (context.now() >= keepUntil) {
            restart(Sample.NONE);
        }
    }

    private void restart(Sample known) {
        previous = known;
        current = Sample.NONE;
    }
}
