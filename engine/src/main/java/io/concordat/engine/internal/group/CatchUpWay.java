package io.concordat.engine.internal.group;

import io.concordat.batch.LogEntry;
import io.concordat.engine.internal.handover.BaseFetch;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.handover.TailFetch;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.protocol.Message;
import io.concordat.runtime.internal.Invariant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The way in which {@link EpochCatchUp} is getting the state of the newest epoch, and how that may change. */
sealed interface CatchUpWay {
    /** Nothing is under way, so the next step chooses. */
    record Undecided() implements CatchUpWay {}

    /** The group is new, and the member writes the state with which it begins. */
    record WritingFirst() implements CatchUpWay {}

    /** The replica lacks only the last entries of its epoch. */
    record Tail(TailFetch fetch, Consumer<List<LogEntry>> proved) implements CatchUpWay {
        @Override
        public Tail tail() {
            return this;
        }

        @Override
        public void received(int from, Message message, long now) {
            if (message instanceof EpochMessage.Entries answer) {
                List<LogEntry> entries = fetch.received(from, answer, now);
                if (entries != null) {
                    proved.accept(entries);
                }
            } else if (message instanceof EpochMessage.Offers) {
                fetch.unavailable(from, now);
            }
        }
    }

    /** A snapshot of other members replaces the state. */
    record Transfer(BaseFetch fetch) implements CatchUpWay {
        @Override
        public Transfer transfer() {
            return this;
        }

        @Override
        public void received(int from, Message message, long now) {
            if (message instanceof EpochMessage.Offers offers) {
                fetch.received(from, offers);
            } else if (message instanceof EpochMessage.LaterOffer offer) {
                fetch.received(from, offer);
            } else if (message instanceof SnapshotMessage piece) {
                fetch.received(from, piece);
            }
        }
    }

    /**
     * The replica's state has become usable during a transfer, as when a quorum confirms it. The tail is cheaper but
     * may fail, so the transfer is kept.
     */
    record TailBesideTransfer(Tail tail, Transfer transfer) implements CatchUpWay {
        @Override
        public void received(int from, Message message, long now) {
            (message instanceof EpochMessage.Entries ? tail : transfer).received(from, message, now);
        }
    }

    /** A member with a large store executes the epochs that it has missed. */
    record RollingForward(RollForward run) implements CatchUpWay {
        @Override
        public void received(int from, Message message, long now) {
            run.received(from, message);
        }
    }

    default @Nullable Tail tail() {
        return null;
    }

    default @Nullable Transfer transfer() {
        return null;
    }

    default void received(int from, Message message, long now) {}

    /** All legal beginnings. Only a tail may join another way, because it leaves the store alone. */
    default CatchUpWay begin(CatchUpWay next) {
        if (this instanceof Undecided) {
            return next;
        }
        if (this instanceof Transfer transfer && next instanceof Tail tail) {
            return new TailBesideTransfer(tail, transfer);
        }
        throw new Invariant.Violation("an illegal change from " + this + " to " + next);
    }

    /** What remains when {@code part} has ended. Nothing changes if that is not under way. */
    default CatchUpWay end(@Nullable CatchUpWay part) {
        if (this instanceof TailBesideTransfer both) {
            if (both.tail().equals(part)) {
                return both.transfer();
            } else if (both.transfer().equals(part)) {
                return both.tail();
            }
        }
        return equals(part) ? new Undecided() : this;
    }
}
