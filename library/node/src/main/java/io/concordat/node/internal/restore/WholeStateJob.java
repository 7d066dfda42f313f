package io.concordat.node.internal.restore;

/** The offline jobs that need a whole state in the heap. All others stream it. */
public enum WholeStateJob {
    RECOVERY("a recovery executes the log, so the heap must hold the states of all groups, as in a running member"),
    DUMP("a dump of a service is converted in memory, so the heap must hold all its data");

    private final String reason;

    WholeStateJob(String reason) {
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }

    /** Call it where the state is no longer reachable, because it allocates. */
    public OutOfMemoryError explained(OutOfMemoryError cause) {
        OutOfMemoryError error = new OutOfMemoryError(cause.getMessage() + "; " + reason);
        error.initCause(cause);
        return error;
    }
}
