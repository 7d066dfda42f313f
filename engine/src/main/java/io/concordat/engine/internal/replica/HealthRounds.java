package io.concordat.engine.internal.replica;

import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.replica.idle.Activity;
import io.concordat.engine.internal.replica.idle.Ticker;
import io.concordat.protocol.AdminRequest;

/**
 * Once a second, compares the state with the peers', and gives up the leadership of a replica whose state machine
 * blocks. It also drives the {@link QuietSnapshot}. Confined to the loop once started.
 */
final class HealthRounds {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final ReplicaLoop replica;
    private final Ticker ticker;

    private final Applier applier;
    private final AdminRequests admin;

    private final Runnable compare;
    private long secondsLedBlocked;

    HealthRounds(ReplicaLoop replica, Ticker ticker, Applier applier, AdminRequests admin, Runnable compare) {
        this.replica = replica;
        this.ticker = ticker;
        this.applier = applier;
        this.admin = admin;

        this.compare = compare;
    }

    /** Any thread. */
    void start(QuietSnapshot quiet) {
        replica.loop.schedule(SECOND_NANOS, () -> due(quiet));
    }

    private void due(QuietSnapshot quiet) {
        if (replica.stopped) {
            return;
        }
        Activity activity = ticker.activity();
        boolean skips = activity == Activity.QUEUED || (activity == Activity.ASLEEP && applier.divergence.skipsRound());
        if (!skips || applier.blocking.executionBlocked()) {
            replica.post(this::round);
        }
        if (quiet.owed()) {
            replica.post(quiet::round);
        }
        replica.loop.schedule(ticker.untilNext(SECOND_NANOS), () -> due(quiet));
    }

    private void round() {
        compare.run();
        if (!applier.blocking.executionBlocked()) {
            secondsLedBlocked = 0;
        } else if (replica.role().role().leads() && ++secondsLedBlocked > 1 && Long.bitCount(secondsLedBlocked) == 1) {
            // Heartbeats would keep a leader that answers nothing. The intervals grow: all members may be blocked.
            admin.request(new AdminRequest.TransferLeadership(0), outcome -> {});
        }
    }
}
