package io.concordat.jepsen.check;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.jepsen.check.Checker.Judgement}
 */
@Deprecated
public record Judgement(Validity validity, @Nullable Part<?> decisive, List<String> engines) {
    public enum Validity {
        VALID,
        INVALID,
        UNKNOWN
    }

    public record Part<S>(Problem<S> problem, Verdict verdict) {}

    static Judgement of(Checker.Judgement current) {
        Checker.Judgement.Part<?> part = current.decisive();
        return new Judgement(
                Validity.valueOf(current.validity().name()),
                part == null ? null : new Part<>(part.problem(), part.verdict()),
                current.engines());
    }
}
