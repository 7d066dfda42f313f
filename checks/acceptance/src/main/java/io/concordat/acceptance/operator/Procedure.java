package io.concordat.acceptance.operator;

/** What the operator can do. A plan names each in lower case. {@link Operator} has the steps. */
enum Procedure {
    RESTART(Kind.HOSTS, 1),
    RESTART_ALL(Kind.HOSTS, 2),
    AWAY(Kind.HOSTS, 2),
    BACK(Kind.HOSTS, 1),
    WIPE(Kind.HOSTS, 2),
    COPY(Kind.HOSTS, 1),
    LOG_STORE(Kind.HOSTS, 1),
    INSPECT(Kind.HOSTS, 3),
    ADD(Kind.HOSTS, 1),
    REPLICA(Kind.HOSTS, 1),
    REMOVE(Kind.HOSTS, 1),
    REPLACE(Kind.HOSTS, 1),
    SUCCEED(Kind.HOSTS, 1),
    PROTOCOL(Kind.HOSTS, 1),
    VERSION(Kind.HOSTS, 1),
    TO_DISK(Kind.HOSTS, 1),
    PRUNE(Kind.HOSTS, 1),
    RESTORE(Kind.NEW_CLUSTER, 1),
    RECOVER(Kind.NEW_CLUSTER, 1),
    SET(Kind.COMMAND, 1),
    KEY(Kind.COMMAND, 1),
    ROTATE(Kind.COMMAND, 1),
    MOVE(Kind.COMMAND, 1),
    LEAD(Kind.COMMAND, 1),
    CREATE(Kind.COMMAND, 2),
    DROP(Kind.COMMAND, 1),
    SNAPSHOT(Kind.COMMAND, 1),
    PURGE(Kind.COMMAND, 1),
    BACKUP(Kind.COMMAND, 1),
    PAD(Kind.CIRCUMSTANCE, 3),
    IDLE(Kind.CIRCUMSTANCE, 2),
    HANG(Kind.CIRCUMSTANCE, 1),
    THROW(Kind.CIRCUMSTANCE, 1),
    BLINK(Kind.CIRCUMSTANCE, 3);

    enum Kind {
        /** Starts or stops members. */
        HOSTS,
        /** Replaces the cluster, so nothing runs beside it. */
        NEW_CLUSTER,
        /** Needs only the command line, and may run beside another procedure. */
        COMMAND,
        /** Changes what the following steps meet, and does not count as a step. */
        CIRCUMSTANCE
    }

    final Kind kind;

    /** Its cards in the deck from which a plan is dealt. */
    final int weight;

    Procedure(Kind kind, int weight) {
        this.kind = kind;
        this.weight = weight;
    }

    boolean mayRunBeside(Procedure command) {
        return kind != Kind.NEW_CLUSTER && this != command && !(changesGroups() && command.changesGroups());
    }

    private boolean changesGroups() {
        return this == CREATE || this == DROP;
    }
}
