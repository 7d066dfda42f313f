package io.concordat.engine.internal.execution;

/** How a call of a machine has ended. Unless it is done, it has changed nothing. */
enum Called {
    DONE,
    FAILED,
    NEEDS_DATE
}
