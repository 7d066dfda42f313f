package io.concordat.engine.internal.snapshot;

import io.concordat.text.internal.Logs;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Logs why a transfer takes long: after 10 s, and then with growing pauses. Confined to one loop. */
final class SlowTransfer {
    private static final Logger LOG = Logs.of(SlowTransfer.class);
    private static final long FIRST_PAUSE_NANOS = 10_000_000_000L;
    private static final long LONGEST_PAUSE_NANOS = 300_000_000_000L;

    /** How often each cause was seen since the last line. */
    private final Map<String, Integer> causes = new TreeMap<>();

    private final String group;
    private long since;
    private long pause = FIRST_PAUSE_NANOS;
    private long bytes;

    SlowTransfer(String group, long now) {
        this.group = group;
        this.since = now;
    }

    /**
     * What a transfer waits for at one moment.
     *
     * @param arriving the members from which a piece is in transit
     * @param asked the members that owe an answer
     * @param paced whether the next request waits because of the transfer rate
     */
    static String cause(Collection<Integer> arriving, Collection<Integer> asked, boolean paced) {
        if (!arriving.isEmpty()) {
            return "the network from nodes " + arriving + " carries no more. Let it run: no setting makes it faster";
        } else if (paced) {
            return "snapshot.transfer-rate allows no more. Raise it if the network has room";
        } else if (!asked.isEmpty()) {
            return "it waits for answers of nodes " + asked + ". Check their disks and the network";
        }
        return "it waits for this node's disk, or for the transfers of other groups";
    }

    void arrived(int pieceBytes) {
        bytes += pieceBytes;
    }

    /** Called regularly, with the present {@link #cause}. */
    void look(long now, String cause, Supplier<String> progress) {
        causes.merge(cause, 1, Integer::sum);
        long millis = (now - since) / 1_000_000;
        if (!lineIsDue(now)) {
            return;
        }
        LOG.info(
                "group {}: {} have arrived, lately at {} KiB/s: {}",
                group,
                progress.get(),
                bytes * 1_000 / millis / 1_024,
                Collections.max(causes.entrySet(), Map.Entry.comparingByValue()).getKey());
        causes.clear();
        bytes = 0;
    }

    /** Whether the pause is over. If so, the next one begins. */
    boolean lineIsDue(long now) {
        if (now - since < pause) {
            return false;
        }
        since = now;
        pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
        return true;
    }
}
