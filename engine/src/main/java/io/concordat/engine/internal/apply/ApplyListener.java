package io.concordat.engine.internal.apply;

import io.concordat.batch.LogEntry;
import io.concordat.change.Configuration;
import io.concordat.change.internal.Handover;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import java.util.List;

/** The replica; called on the applying loop, about snapshots also in the pool. */
public interface ApplyListener {
    Effect.RoleChanged role();

    void applied(long index, long nextDeadline, List<LogEntry> entries);

    /** A change has ended the epoch. Comes before the call of {@link #applied} for its entry. */
    void ended(Handover handover, Configuration next);

    /** A snapshot was taken or refused. */
    void snapshotEnded(Event event);

    void failed(Throwable cause);
}
