package io.concordat.pbft;

import java.util.stream.LongStream;

/**
 * Tells an operator when the window is used up and no checkpoint moves it. Members that have signed different states
 * stay bound by their signatures, even if a restart with corrected code has made the states equal.
 */
final class StallWatch {
    /** A full window is usual while large states are hashed. */
    private static final long PATIENCE_NANOS = 10_000_000_000L;

    private final PbftCore core;
    private final SlotExecution execution;
    private final Checkpoints checkpoints;
    private final PeerContact contact;
    private long reportFrom = Long.MAX_VALUE;
    private boolean waited;

    /** Such a replica may have waited for long, or may only be behind. The beats of a quorum show which. */
    private boolean waitsSinceStart = true;

    StallWatch(PbftCore core, SlotExecution execution, Checkpoints checkpoints, PeerContact contact) {
        this.core = core;
        this.execution = execution;
        this.checkpoints = checkpoints;
        this.contact = contact;
    }

    /** Whether all slots of the window are executed, and none of its checkpoints has a proof. */
    boolean waits() {
        return execution.executed() >= core.slots.high() && checkpoints.highestProved() == checkpoints.stableIndex();
    }

    void stepped() {
        if (!waited) {
            reportFrom = core.now() + PATIENCE_NANOS;
        }
        waited = waits();
        waitsSinceStart &= waited;
    }

    /** Empty unless the group is stalled. */
    String describe() {
        if (!waits() || contact.executedByOthers() > core.slots.high()) {
            return "";
        }
        String stopped = "the group orders no commands after index " + core.slots.high() + ", because ";
        if (!anyProvable()) {
            return stopped + "its members have signed checkpoints with different states. A restart does not help."
                    + " The state machine may not be deterministic, or may change an array after Bytes.wrap."
                    + " Correct it, stop all members, and run `concordat recover` on one of them"
                    + " (docs/use/machine-failures.md)";
        }
        return core.now() < reportFrom && !(waitsSinceStart && contact.hasQuorum())
                ? ""
                : stopped + "too few members have signed the same checkpoint. Start the members that are down, and"
                        + " check the conditions of the others. If their states differ, restart them with a corrected"
                        + " state machine (docs/use/machine-failures.md)";
    }

    private boolean anyProvable() {
        int every = core.config.checkpointEvery();
        return LongStream.rangeClosed(core.slots.low() / every + 1, core.slots.high() / every)
                .anyMatch(number -> checkpoints.provable(number * every));
    }
}
