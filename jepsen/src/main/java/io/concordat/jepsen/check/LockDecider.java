package io.concordat.jepsen.check;

import io.concordat.jepsen.check.SearchAlgorithm.Decider;
import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Operation.Interval;
import io.concordat.jepsen.model.internal.LockModels.OwnedMutex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Locks with owners: from the return of an acquire to the call of its release the owner certainly holds the lock. The
 * history is linearizable if and only if these times do not overlap and, with fences, tokens rise in their order.
 * Histories in which an indeterminate acquire may matter are left to other engines.
 */
final class LockDecider implements Decider {
    @Override
    public String name() {
        return "lock-cores";
    }

    @Override
    public <S> Optional<Verdict> decide(Problem<S> problem, SearchBudget budget) {
        return explain(problem, anomaly -> {});
    }

    /** As in {@link ExplainingDecider}, which an exported class must not implement. */
    <S> Optional<Verdict> explain(Problem<S> problem, Consumer<Anomaly> proof) {
        if (!(problem.model() instanceof OwnedMutex mutex) || !problem.initial().equals(mutex.initial())) {
            return Optional.empty();
        }
        Map<Object, OwnerHistory> owners = new LinkedHashMap<>();
        for (Operation o : problem.operations()) {
            boolean acquires = o.f().equals("acquire");
            // A grant whose token is unknown may have any position in the order.
            boolean unknownToken = mutex.fenced() && acquires && o.completed() && OwnedMutex.token(o) == null;
            if (unknownToken || (!acquires && !o.f().equals("release"))) {
                return Optional.empty();
            }
            owners.computeIfAbsent(OwnedMutex.owner(o), owner -> new OwnerHistory())
                    .add(o);
        }
        List<Hold> holds = new ArrayList<>();
        for (OwnerHistory owner : owners.values()) {
            owner.addHolds(holds);
            if (owner.unclear) {
                return Optional.empty();
            }
            if (owner.impossible != null) {
                Anomaly anomaly = owner.contradiction(owner.impossible);
                proof.accept(anomaly);
                return Optional.of(new Verdict.Invalid(anomaly.culprit(), anomaly.reason(), name()));
            }
        }
        holds.sort(Comparator.comparingInt(Hold::from));
        return ordered(holds, mutex.fenced(), proof);
    }

    private Optional<Verdict> ordered(List<Hold> holds, boolean fenced, Consumer<Anomaly> proof) {
        List<Operation> order = new ArrayList<>();
        for (int i = 0; i < holds.size(); i++) {
            Hold hold = holds.get(i);
            if (i > 0) {
                Hold before = holds.get(i - 1);
                boolean overlap = before.to() > hold.from();
                boolean falling = fenced && token(before) >= token(hold);
                if (overlap || falling) {
                    return before.certain() && hold.certain()
                            ? Optional.of(refuted(before, hold, overlap, proof))
                            : Optional.empty();
                }
            }
            order.add(hold.acquire());
            if (hold.release() != null) {
                order.add(hold.release());
            }
        }
        return Optional.of(new Verdict.Valid(order, name()));
    }

    /** The one that returns later. */
    private static Operation later(Operation one, @Nullable Operation other) {
        return other != null && other.required() && other.returned() > one.returned() ? other : one;
    }

    private static long token(Hold hold) {
        Long token = OwnedMutex.token(hold.acquire());
        return token == null ? 0 : token;
    }

    private Verdict refuted(Hold before, Hold hold, boolean overlap, Consumer<Anomaly> proof) {
        String reason = overlap
                ? "The lock had two holders at once: A acquired it before the owner of B had begun to release it."
                : "Tokens must rise, but A got " + token(hold) + " after B had got " + token(before) + ".";
        Anomaly anomaly = Anomaly.of(reason, hold.acquire(), before.acquire());
        proof.accept(anomaly);
        return new Verdict.Invalid(
                later(later(hold.acquire(), hold.release()), before.release()), anomaly.reason(), name());
    }

    /**
     * One hold of a lock.
     *
     * @param release null when it lasts to the end
     * @param certain whether the owner holds the lock from {@code from} to {@code to} in every explanation
     */
    record Hold(Operation acquire, @Nullable Operation release, boolean certain) {
        int from() {
            return acquire.returned();
        }

        int to() {
            return release == null ? Interval.NEVER : Math.max(from(), release.called());
        }
    }

    /** The operations of one owner. */
    static final class OwnerHistory {
        private final List<Operation> answered = new ArrayList<>();
        private final List<Operation> unansweredReleases = new ArrayList<>();
        private int firstUnansweredAcquire = Interval.NEVER;
        private int releasesUsed;
        /** An operation that contradicts the others of this owner. */
        private @Nullable Operation impossible;
        /** Whether another engine must decide. */
        private boolean unclear;

        /** In the order of calls. */
        void add(Operation o) {
            boolean acquires = o.f().equals("acquire");
            if (o.required()) {
                unclear |=
                        !answered.isEmpty() && answered.get(answered.size() - 1).returned() > o.called();
                answered.add(o);
            } else if (o.completed()) {
                unclear = true;
            } else if (acquires) {
                firstUnansweredAcquire = Math.min(firstUnansweredAcquire, o.called());
            } else {
                unansweredReleases.add(o);
            }
        }

        /** Finds the holds, until an operation is {@link #impossible} or {@link #unclear}. */
        void addHolds(List<Hold> holds) {
            Operation held = null;
            for (Operation o : unclear ? List.<Operation>of() : answered) {
                boolean acquires = o.f().equals("acquire");
                // An owner that acquires again must have released the lock before, by a release without an answer.
                Operation release = !acquires ? o : held != null ? unansweredRelease(o.returned()) : null;
                if ((held == null) != (release == null)) {
                    unclear = firstUnansweredAcquire < o.returned();
                    impossible = o;
                    return;
                }
                if (held != null && release != null) {
                    boolean certain = acquires
                            ? release.called() > held.returned() && firstUnansweredAcquire > o.returned()
                            : !mayHaveBeenAway(o);
                    holds.add(new Hold(held, release, certain));
                }
                held = acquires ? o : null;
            }
            if (held != null) {
                Operation last = unansweredRelease(Interval.NEVER);
                holds.add(new Hold(held, last, last == null || certain(held, last)));
            }
        }

        Anomaly contradiction(Operation o) {
            int at = answered.indexOf(o);
            if (at == 0) {
                return Anomaly.of("A released a lock that its owner had never acquired.", o);
            }
            return Anomaly.of(
                    o.f().equals("acquire")
                            ? "A acquired the lock, although its owner had not released it since B."
                            : "A released the lock, although its owner had not acquired it since B.",
                    o,
                    answered.get(at - 1));
        }

        private boolean certain(Operation acquire, Operation release) {
            return release.called() > acquire.returned() && firstUnansweredAcquire == Interval.NEVER;
        }

        /**
         * With a release and an acquire unanswered before {@code release}, others may have held the lock in between.
         */
        private boolean mayHaveBeenAway(Operation release) {
            return firstUnansweredAcquire < release.returned()
                    && !unansweredReleases.isEmpty()
                    && unansweredReleases.get(0).called() < release.returned();
        }

        private @Nullable Operation unansweredRelease(int before) {
            boolean there = releasesUsed < unansweredReleases.size()
                    && unansweredReleases.get(releasesUsed).called() < before;
            return there ? unansweredReleases.get(releasesUsed++) : null;
        }
    }
}
