package io.concordat.jepsen.check;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.jepsen.check.SearchBudget}
 */
@Deprecated
public final class Budget {
    final SearchBudget current;

    private Budget(SearchBudget current) {
        this.current = current;
    }

    public static Budget of(long nanos) {
        return new Budget(SearchBudget.of(nanos));
    }

    public void cancel() {
        current.cancel();
    }
}
