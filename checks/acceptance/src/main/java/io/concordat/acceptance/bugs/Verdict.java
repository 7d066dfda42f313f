package io.concordat.acceptance.bugs;

/** Whether a bug was caught, and by what or why not. */
record Verdict(boolean caught, String reason) {
    Verdict and(Verdict other) {
        return new Verdict(caught && other.caught, reason + "; " + other.reason);
    }
}
