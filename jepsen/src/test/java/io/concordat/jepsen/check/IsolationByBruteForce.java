package io.concordat.jepsen.check;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.IsolationLevel;
import io.concordat.jepsen.model.internal.MicroOperation;
import io.concordat.jepsen.model.internal.Transactions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Tries every execution of a database at one level. It has no notion of dependencies or anomalies. */
record IsolationByBruteForce(Transactions model) {
    /** A transaction, and the database after its commit. */
    private record Commit(Set<Object> written, Map<Object, Object> state) {}

    boolean allows(List<Operation> transactions) {
        return continues(List.of(new Commit(Set.of(), Map.of())), transactions);
    }

    private boolean continues(List<Commit> log, List<Operation> left) {
        if (left.stream().noneMatch(Operation::required)) {
            return true;
        }
        for (Operation next : left) {
            boolean early = !model.relaxed() && left.stream().anyMatch(o -> o.returned() < next.called());
            List<MicroOperation> steps = MicroOperation.of(next);
            Commit commit = new Commit(new HashSet<>(), new HashMap<>(log.get(log.size() - 1).state));
            for (MicroOperation step : steps) {
                if (!step.reads()) {
                    commit.written.add(step.key());
                    write(commit.state, step);
                }
            }
            if (!early
                    && readsFit(steps, commit.written, log)
                    && continues(
                            Stream.concat(log.stream(), Stream.of(commit)).toList(),
                            left.stream().filter(o -> o.id() != next.id()).toList())) {
                return true;
            }
        }
        return false;
    }

    private boolean readsFit(List<MicroOperation> steps, Set<Object> written, List<Commit> log) {
        for (int snapshot = log.size() - 1; snapshot >= 0; snapshot--) {
            if (runs(steps, log.get(snapshot), log)) {
                return true;
            }
            if (model.level() != IsolationLevel.SNAPSHOT_ISOLATION
                    || !Collections.disjoint(written, log.get(snapshot).written)) {
                return false;
            }
        }
        return false;
    }

    /** Under read committed, a read may also see any earlier committed state, or an earlier one of its own. */
    private boolean runs(List<MicroOperation> steps, Commit snapshot, List<Commit> log) {
        Map<Object, Object> state = new HashMap<>(snapshot.state);
        List<Map<Object, Object>> earlier =
                new ArrayList<>(log.stream().map(Commit::state).toList());
        for (MicroOperation step : steps) {
            List<Map<Object, Object>> visible =
                    model.level() == IsolationLevel.READ_COMMITTED ? earlier : List.of(state);
            if (!step.reads()) {
                write(state, step);
                earlier.add(Map.copyOf(state));
            } else if (step.value() != null
                    && visible.stream().noneMatch(each -> each.getOrDefault(step.key(), model.unwritten())
                            .equals(step.value()))) {
                return false;
            }
        }
        return true;
    }

    void write(Map<Object, Object> state, MicroOperation step) {
        Object old = state.getOrDefault(step.key(), model.unwritten());
        state.put(
                step.key(),
                old instanceof List<?> list
                        ? Stream.concat(list.stream(), Stream.of(step.known())).toList()
                        : step.known());
    }
}
