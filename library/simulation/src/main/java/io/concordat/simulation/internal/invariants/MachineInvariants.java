package io.concordat.simulation.internal.invariants;

import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.internal.ReadableState.Decoder;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.SkipsTime.Skipped;
import io.concordat.engine.internal.execution.diagnosis.DiagnosedMachine;
import io.concordat.engine.internal.execution.diagnosis.EarlierCommands;
import io.concordat.engine.internal.execution.diagnosis.FailedCall;
import io.concordat.engine.internal.execution.diagnosis.WriteComparison;
import io.concordat.simulation.SimulationResult.Violation;
import io.concordat.simulation.Workload;
import io.concordat.simulation.internal.machines.IntendedFailure;
import io.concordat.simulation.internal.machines.TypedModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Names the mistakes of the state machine under test, which other invariants see only by their consequences. */
public final class MachineInvariants {
    /** An exception here undoes nothing, so the other invariants still hold and the run continues. */
    private static final Set<String> WITHOUT_ROLLBACK = Set.of("query", "isFast", "onlyAdds", "metrics");

    private final Checks checks;
    private final Workload.Model model;
    private final ModelledCommands history;
    private final WriteComparison writes;
    private @Nullable FailedCall failedQuery;
    private boolean failIfQueryThrows;

    MachineInvariants(Checks checks, Workload.Model model, ModelledCommands history) {
        this.history = history;
        this.checks = checks;
        this.model = model;
        this.writes = new WriteComparison(
                model::describeRequest,
                command -> model instanceof TypedModel<?, ?> typed
                        ? reply -> typed.decoded(command, reply)
                        : Decoder.NONE);
    }

    /** {@code continues}: even the first state of this node may be that of an earlier epoch. */
    public StateMachine watch(int node, StateMachine machine, boolean continues) {
        if (continues) {
            writes.skipFirstOpen(node);
        }
        return new DiagnosedMachine(machine, node, writes, this::failed, index -> Skipped.NOTHING);
    }

    public void failIfQueryThrows(boolean fails) {
        failIfQueryThrows = fails;
    }

    private void failed(FailedCall call) {
        if (call.thrown() instanceof IntendedFailure) {
            return;
        }
        boolean isQuery = call.method().equals("query");
        if (!WITHOUT_ROLLBACK.contains(call.method()) || (isQuery && failIfQueryThrows)) {
            checks.violated("machine-throws-nothing", call.describe(model::describeRequest) + history.describeLast());
        } else if (isQuery && failedQuery == null) {
            failedQuery = call;
        }
    }

    /** {@code expected} is the answer of the executing instance. Null stands for an exception. */
    public void readerAnswered(int node, Query query, @Nullable Bytes answer, @Nullable Bytes expected) {
        checks.require(
                Objects.equals(answer, expected),
                "readers-answer-alike",
                () -> "at index " + query.index() + ", a reader of member " + node + " says " + describe(query, answer)
                        + ", but the executing instance " + describe(query, expected)
                        + ". A machine with @ConcurrentReads must keep nothing from the state in a field."
                        + history.describeUpTo(query.index(), query.clusterNanos()));
    }

    private String describe(Query query, @Nullable Bytes answer) {
        return answer == null
                ? model.describeRequest(query.bytes()) + " throws"
                : model.describe(query.bytes(), answer);
    }

    /** The first query that threw. That is no violation, because a machine may refuse a query in this way. */
    public Optional<String> failedQuery() {
        return Optional.ofNullable(failedQuery).map(call -> call.describe(model::describeRequest));
    }

    /**
     * The violations of the finished run; the first one also names what the machine did wrong. Differing writes do not
     * end a run, because a defect of the engine can cause them too, and then another invariant is more precise.
     */
    public List<Violation> explainedViolations() {
        String difference = writes.difference();
        if (difference != null && !checks.broken()) {
            checks.violated("equal-roots", "the states differed for a while");
        }
        List<Violation> all = new ArrayList<>(checks.violations());
        if (!all.isEmpty()) {
            Violation first = all.get(0);
            String causes = (difference == null ? "" : difference + " ")
                    + failedQuery().map(text -> text + ". ").orElse("");
            // The cause lies before the first difference, however late its consequence shows.
            String consequence = difference == null
                    ? first.message()
                    : EarlierCommands.removeFrom(first.message()) + writes.earlierCommands();
            all.set(
                    0,
                    new Violation(
                            first.invariant(),
                            (causes.isEmpty() ? "" : causes + "Then: ") + consequence,
                            first.atNanos()));
        }
        return List.copyOf(all);
    }
}
