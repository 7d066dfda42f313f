package io.concordat.engine.internal.replica;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.runtime.HostRuntime.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Limits how often one administrator may unseat a leader where administrators decide jointly. Otherwise it could keep
 * the group from ever committing its revocation. Confined to the loop.
 */
final class UnseatingLimit {
    private static final long PERIOD_NANOS = 60_000_000_000L;

    private final boolean limited;
    private final int most;
    private final Clock clock;
    private final Map<Bytes, Deque<Long>> recent = new TreeMap<>();

    /** Under PBFT, reaching a named voter takes up to one move for each of the {@code voters}. */
    UnseatingLimit(Settings agreed, int voters, Clock clock) {
        this.clock = clock;
        this.limited = Threshold.isJoint(agreed);
        this.most = voters;
    }

    /** Counts a move, or returns why {@code key} may make none now. */
    Optional<AdminRequest.Outcome> refusal(Bytes key) {
        if (!limited) {
            return Optional.empty();
        }
        long nowNanos = clock.monotonicNanos();
        Deque<Long> times = recent.computeIfAbsent(key, first -> new ArrayDeque<>());
        times.removeIf(time -> nowNanos - time >= PERIOD_NANOS);
        if (times.size() < most) {
            times.add(nowNanos);
            return Optional.empty();
        }
        return Optional.of(new AdminRequest.Outcome.Refused(
                ErrorCode.TRANSFER_FAILED,
                "with " + Threshold.KEY + " above 1, one key may unseat a leader " + most
                        + " times a minute; try again later"));
    }
}
