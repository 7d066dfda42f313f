package io.concordat.engine.internal.apply;

import io.concordat.api.Outcome;
import io.concordat.api.internal.OutboxRequest;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.UnansweredQuery;
import io.concordat.engine.internal.execution.readers.LocalReads;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.health.Trust.Use;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers {@link LocalReads} in one epoch, unless the state is in doubt. Confined to the applying loop. */
final class StaleAnswers implements LocalReads.State {
    private static final Outcome STOPPED = LocalReads.notReady("this member has stopped");

    private final ReplicaHealth health;

    private final MachineCalls calls;
    private final RelayAnswers relays;
    private final Supplier<@Nullable GroupMachine> running;

    /** {@code running} returns null once the replica has stopped, which may be in the middle of a command. */
    StaleAnswers(
            ReplicaHealth health, MachineCalls calls, RelayAnswers relays, Supplier<@Nullable GroupMachine> running) {

        this.health = health;
        this.calls = calls;
        this.relays = relays;
        this.running = running;
    }

    /** An interrupt would close the file channels of a durable store. */
    @Override
    public boolean toleratesInterrupts() {
        GroupMachine machine = running.get();
        return machine == null || !machine.hasDurableStore();
    }

    @Override
    public Outcome answer(Bytes query) {
        GroupMachine machine = running.get();
        if (machine == null) {
            return STOPPED;
        }
        if (health.unconfirmed) {
            return LocalReads.notReady("another data directory has used this member's stores, and its log is not"
                    + " confirmed; see docs/use/durable-state.md#a-missing-or-older-log");
        }
        if (!health.standing.allows(Use.ACT_ALONE)) {
            return LocalReads.notReady("the state of this member differs from that of other members");
        }
        try {
            if (OutboxRequest.isMarked(query) && OutboxRequest.decode(query) instanceof OutboxRequest.Local request) {
                return new Outcome.Reply(calls.keepingInterrupts(() -> relays.answer(request, machine)));
            }
            Bytes reply = calls.keepingInterrupts(() -> machine.query(query));
            // A copy, as from a socket: the caller may change the array of a reply that is part of the state.
            return new Outcome.Reply(Bytes.wrap(reply.toArray()));
        } catch (CancellationException e) {
            return STOPPED;
        } catch (IllegalStateException | MalformedException e) {
            return new Outcome.Refused(UnansweredQuery.codeOf(e).name(), String.valueOf(e.getMessage()));
        }
    }
}
