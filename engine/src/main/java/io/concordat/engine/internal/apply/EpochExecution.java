package io.concordat.engine.internal.apply;

import io.concordat.batch.LogEntry;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Handover;
import io.concordat.crypto.Verifier;
import io.concordat.engine.internal.epoch.start.EndedState;
import io.concordat.engine.internal.execution.ChangeJudge;
import io.concordat.engine.internal.execution.EpochEnd;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.health.ConfirmedStates;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.runtime.internal.Invariant;
import java.util.List;

/**
 * Executes the rest of an ended epoch without a replica: at a start that lacks the next base, and at a member that has
 * missed the epoch. No result leaves. Blocks; for one thread at a time.
 */
public final class EpochExecution {
    private final GroupMachine machine;
    private final Handover handover;
    private final Expected expected;

    /** The states that earlier executions at this member have reached, as in {@link ReplayCheck}. */
    public record Expected(String group, ConfirmedStates confirmed, SnapshotStore store, Difference difference) {}

    public interface Difference {
        /** The state at {@code index} is not the expected one. Execution continues unless this throws. */
        void foundAt(long index) throws StorageException;
    }

    /** {@code machine} runs under the rules of {@code epoch}, and {@code history} goes beyond it. */
    public EpochExecution(
            GroupMachine machine, EpochHistory history, long epoch, Verifier verifier, Expected expected) {
        this.machine = machine;
        this.handover = history.into(history.following(epoch)).handover();
        this.expected = expected;
        machine.judgeChangesBy(new ChangeJudge(history.upTo(epoch), verifier));
    }

    public long nextIndex() {
        return machine.appliedIndex() + 1;
    }

    public long lastIndex() {
        return handover.index();
    }

    public boolean isComplete() {
        return nextIndex() > lastIndex();
    }

    /** Executes those of the committed {@code entries} that the state does not hold yet. */
    public void execute(List<LogEntry> entries) throws StorageException {
        if (entries.isEmpty()) {
            throw StorageException.failed(
                    "entry " + nextIndex() + " of epoch " + handover.ended().epoch() + " is missing", null);
        }
        MachineCalls calls = new MachineCalls(expected.group());
        for (LogEntry entry : entries) {
            if (entry.index() >= nextIndex()) {
                machine.apply(entry, query -> false, result -> {});
                if (ReplayCheck.contradicts(
                                expected.confirmed().of(handover.ended().group()), machine, calls)
                        || ReplayCheck.contradicts(expected.store().saved(), entry, machine, calls)) {
                    expected.difference().foundAt(entry.index());
                }
            }
        }
    }

    /** The state after the last entry. A durable store saves a checkpoint of it. */
    public EndedState ended() {
        EpochEnd end = machine.end();
        Invariant.check(
                end != null
                        && machine.appliedIndex() == lastIndex()
                        && end.next().digest().equals(handover.configuration()),
                "entry %d has not ended epoch %d here",
                lastIndex(),
                handover.ended().epoch());
        return EndedState.of(machine, handover.boundary());
    }
}
