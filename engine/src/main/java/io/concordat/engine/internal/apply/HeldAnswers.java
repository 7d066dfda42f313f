package io.concordat.engine.internal.apply;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.order.intake.ClientFrames;
import io.concordat.engine.internal.order.intake.PendingReads.Read;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.QueryFrames;
import java.util.ArrayList;
import java.util.List;

/**
 * Answers from one state that leave together, so that they share a wake-up, a write to the socket, and where possible a
 * frame. Confined to the applying loop.
 */
final class HeldAnswers {
    /** Answers wait for this time and one more query, as they would if that query had arrived first. */
    private static final long MOST_NANOS = 500_000;

    private static final int MOST_BYTES = 64 << 10;

    private final ClientFrames frames;
    private final Sender sender;
    private final List<Held> held = new ArrayList<>();
    private long index;
    private long nanos;
    private long bytes;

    record Held(Read query, QueryFrames.Answer answer, long tookNanos) {}

    interface Sender {
        /** All {@code answered} queries have the same caller. */
        void send(List<Held> answered, Frame reply);
    }

    HeldAnswers(ClientFrames frames, Sender sender) {
        this.frames = frames;
        this.sender = sender;
    }

    /** The machine may use the array of {@code answer} again for the next query, which may be another client's. */
    void add(Read query, long stateIndex, Bytes answer, long tookNanos) {
        held.add(new Held(query, new QueryFrames.Answer(query.id(), Bytes.wrap(answer.toArray())), tookNanos));
        index = stateIndex;
        bytes += answer.length();
        waited(tookNanos);
    }

    void waited(long tookNanos) {
        nanos += tookNanos;
        if (nanos >= MOST_NANOS || bytes >= MOST_BYTES) {
            send();
        }
    }

    /** Call it before the state changes. */
    void send() {
        int from = 0;
        while (from < held.size()) {
            Held first = held.get(from);
            int to = from + 1;
            int sizes = first.answer.size();
            while (to < held.size()
                    && first.query.sharesFrameWith(held.get(to).query)
                    && QueryFrames.fit((long) sizes + held.get(to).answer.size())) {
                sizes += held.get(to++).answer.size();
            }
            List<Held> together = held.subList(from, to);
            sender.send(
                    together,
                    together.size() == 1
                            ? first.query.reply(frames, index, first.answer.bytes())
                            : frames.answers(
                                    index,
                                    QueryFrames.encode(
                                            together.stream().map(Held::answer).toList(), sizes)));
            from = to;
        }
        held.clear();
        nanos = 0;
        bytes = 0;
    }
}
