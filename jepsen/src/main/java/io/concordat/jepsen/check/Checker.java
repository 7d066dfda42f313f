package io.concordat.jepsen.check;

import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.SearchAlgorithm.Decider;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.RelaxedModel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether histories are linearizable. Splits a history into its objects, asks the special deciders first, and
 * lets the general engines compete for the rest. An order that an engine finds is checked before it counts.
 * Thread-safe.
 */
public final class Checker {
    private static final int FIRST_CONFIGURATIONS = 2_000;
    private static final long FIRST_NANOS = 300_000_000;

    private final List<Decider> deciders = List.of(
            new LockDecider(),
            new CounterSweep(),
            new RegisterZones(),
            new QueueDecider(),
            new TransactionDecider(),
            new BankDecider(),
            new BroadcastDecider());
    private final SearchAlgorithm frontier = new FrontierSearch();
    private final List<SearchAlgorithm> engines = List.of(frontier, new DepthFirstSearch());

    private Checker() {}

    /** With all engines there are. */
    public static Checker standard() {
        return new Checker();
    }

    List<Decider> deciders() {
        return deciders;
    }

    /** Blocks, at most about as long as the budget allows. */
    public <S> Judgement judge(Model<S> model, History history, SearchBudget budget) {
        Set<String> names = new LinkedHashSet<>();
        Judgement.Part<S> decisive = null;
        boolean undecided = false;
        List<Problem<S>> problems = new ArrayList<>(Problem.split(model, history));
        int objects = problems.size();
        for (int i = 0; i < problems.size(); i++) {
            Problem<S> problem = problems.get(i);
            Verdict verdict = i < objects ? decideQuickly(problem, budget) : search(problem, budget);
            if (verdict == null) {
                // Hard objects come last, so that they cannot use up the time before a plain violation is seen.
                problems.add(problem);
                continue;
            }
            names.add(verdict.engine());
            if (verdict instanceof Verdict.Invalid) {
                return new Judgement(Validity.INVALID, new Judgement.Part<>(problem, verdict), List.copyOf(names));
            }
            if (!undecided) {
                decisive = new Judgement.Part<>(problem, verdict);
            }
            undecided |= verdict instanceof Verdict.Unknown;
            if (undecided && i >= objects && budget.spent(0) != null) {
                break;
            }
        }
        return new Judgement(undecided ? Validity.UNKNOWN : Validity.VALID, decisive, List.copyOf(names));
    }

    private <S> @Nullable Verdict decideQuickly(Problem<S> problem, SearchBudget budget) {
        for (Decider decider : deciders) {
            Optional<Verdict> verdict = decider.decide(problem, budget);
            if (verdict.isPresent() && holds(problem, verdict.get())) {
                return verdict.get();
            }
        }
        // Most histories are easy, and starting threads costs more than deciding them.
        Verdict quick = frontier.decide(problem, budget.atMost(FIRST_CONFIGURATIONS, FIRST_NANOS));
        return !(quick instanceof Verdict.Unknown) && holds(problem, quick) ? quick : null;
    }

    private <S> Verdict search(Problem<S> problem, SearchBudget budget) {
        Verdict verdict = race(problem, budget);
        return holds(problem, verdict)
                ? verdict
                : new Verdict.Unknown("an order was found that is not valid: a bug", 0, verdict.engine());
    }

    private static <S> boolean holds(Problem<S> problem, Verdict verdict) {
        return !(verdict instanceof Verdict.Valid valid)
                || (problem.model() instanceof RelaxedModel model && model.relaxed())
                || problem.fault(valid.order()).isEmpty();
    }

    /** Runs the general engines at the same time. The first to decide stops the others. */
    private <S> Verdict race(Problem<S> problem, SearchBudget budget) {
        ExecutorService threads = Executors.newFixedThreadPool(engines.size(), work -> {
            Thread thread = new Thread(work, "check");
            thread.setDaemon(true);
            return thread;
        });
        SearchBudget shared = budget.child();
        try {
            ExecutorCompletionService<Verdict> running = new ExecutorCompletionService<>(threads);
            engines.forEach(engine -> running.submit(() -> decide(engine, problem, shared)));
            Verdict verdict = running.take().get();
            for (int i = 1; i < engines.size() && verdict instanceof Verdict.Unknown; i++) {
                verdict = running.take().get();
            }
            return verdict;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Verdict.Unknown("interrupted", 0, "race");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        } finally {
            shared.cancel();
            threads.shutdown();
        }
    }

    private static <S> Verdict decide(SearchAlgorithm engine, Problem<S> problem, SearchBudget budget) {
        try {
            return engine.decide(problem, budget);
        } catch (OutOfMemoryError e) {
            return new Verdict.Unknown("memory: the heap is full", 0, engine.name());
        }
    }

    /**
     * The verdict on a whole history.
     *
     * @param decisive the object that decided it: the first invalid one, else the first unknown one, else the last;
     *     null for a history without operations
     * @param engines the names of those that decided objects, in the order of their first use
     */
    public record Judgement(Validity validity, @Nullable Part<?> decisive, List<String> engines) {
        /** What could not be decided is never called valid. */
        public enum Validity {
            VALID,
            INVALID,
            UNKNOWN
        }

        /** One object of the history, and its verdict. */
        public record Part<S>(Problem<S> problem, Verdict verdict) {}

        public Judgement {
            engines = List.copyOf(engines);
        }
    }
}
