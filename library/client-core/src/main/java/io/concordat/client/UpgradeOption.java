package io.concordat.client;

/** How an upgrade treats what is held back. Without an option, it then activates nothing, and fails. */
public enum UpgradeOption {
    /** Activate whatever is not held back. */
    PARTIAL,
    /** Activate the newest engine revision even if it refuses something that a state machine does. */
    FORCE
}
