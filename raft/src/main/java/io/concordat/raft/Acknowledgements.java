package io.concordat.raft;

import io.concordat.raft.RaftMessage.Position;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * How far the log is known to match the leader's of one term, and which positions wait for the disk before they may
 * be acknowledged.
 */
final class Acknowledgements {
    private final ArrayDeque<Position> waiting = new ArrayDeque<>();
    private @Nullable Position durable;
    private long term = -1;
    private long session;
    private long verified;

    /** A message of {@code newTerm}'s leader arrived in {@code newSession}: what an earlier term left is void. */
    void from(long newTerm, long newSession) {
        if (newTerm != term) {
            waiting.clear();
            durable = null;
            verified = 0;
            term = newTerm;
        }
        session = newSession;
    }

    long session() {
        return session;
    }

    /** How far the log is known to equal that of the leader of {@code currentTerm}. */
    long verified(long currentTerm) {
        return currentTerm == term ? verified : 0;
    }

    void matched(Position position) {
        if (position.index() > verified) {
            verified = position.index();
            waiting.addLast(position);
        }
    }

    /** The entries that waited are in the snapshot, or were never committed. */
    void logReplaced() {
        waiting.clear();
        verified = 0;
    }

    /** The newest position of {@code currentTerm} that {@code durableIndex} has newly reached, or null. */
    @Nullable
    Position advance(long currentTerm, long durableIndex) {
        if (currentTerm != term) {
            return null; // a write that is done after its term acknowledges nothing
        }
        Position reached = null;
        while (!waiting.isEmpty() && waiting.getFirst().index() <= durableIndex) {
            reached = waiting.removeFirst();
        }
        if (reached != null) {
            durable = reached;
        }
        return reached;
    }

    /** The last durable position of {@code currentTerm}, or null. */
    @Nullable
    Position durable(long currentTerm) {
        return currentTerm == term ? durable : null;
    }
}
