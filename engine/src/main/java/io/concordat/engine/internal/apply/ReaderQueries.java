package io.concordat.engine.internal.apply;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.context.StateStanding;
import io.concordat.engine.internal.context.Trust;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.ReaderAnswer;
import io.concordat.engine.internal.execution.ReaderView;
import io.concordat.engine.internal.intake.PendingReads;
import io.concordat.engine.internal.readers.GroupReaders;
import io.concordat.engine.internal.readers.QueryJob;
import io.concordat.engine.internal.readers.ReaderJob;
import io.concordat.engine.internal.readers.ReaderPool;
import io.concordat.engine.internal.usage.TimedCall;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.Budget;
import io.concordat.runtime.internal.MachineWrapper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queries of one group that are with its readers, or wait for their client's share of the views or long queries. A
 * query that waits here pins nothing, and is checked and answered on the state that the group has when its turn comes.
 * Confined to the applying loop.
 */
final class ReaderQueries {
    /** A client pins another view only while it has fewer than are free. */
    private static final int MOST_VIEWS = 32;

    private static final int LONG_PER_CLIENT = 4;
    private static final long CHECK_HELD_NANOS = 500_000_000;
    private static final long QUICK_NANOS = 150_000;
    private static final int AVERAGE_OF = 16;
    private static final String IN_DOUBT = "the state of this member is not confirmed";

    /** The rules and the replies, which are the same with and without readers. */
    interface Rules {
        /** If not, the query has got its refusal. */
        boolean admits(PendingReads.Read query, GroupMachine machine);

        void answerHere(PendingReads.Read query, GroupMachine machine);

        /** {@code answer} throws as {@link GroupMachine#query} does. */
        void reply(PendingReads.Read query, long index, Supplier<Bytes> answer, LongSupplier nanos);

        void book(TimedCall ofReader);
    }

    private final ReplicaContext context;
    private final StateStanding standing;
    private final ReaderPool pool;
    private final GroupReaders readers;
    private final ApplyLoop loop;
    private final Supplier<GroupMachine> machine;
    private final Rules rules;
    /** The answers that wait for the applying loop. Readers go on while it is busy, and could fill the heap. */
    private final Budget answerBytes;

    private final Map<SlowQueries.Request, Asked> open = new LinkedHashMap<>();
    private final Map<Bytes, Client> clients = new HashMap<>();
    /** How many queries use each view. */
    private final Map<ReaderView, Integer> views = new HashMap<>();

    private final List<QueryJob> unsubmitted = new ArrayList<>();
    private List<Asked> held = new ArrayList<>();
    private @Nullable ReaderView newest;
    private boolean checksHeld;
    private long usualNanos;
    private volatile boolean usuallyQuick;

    private final class Client {
        final Budget answers = answerBytes.part();
        final Semaphore longPermits = new Semaphore(LONG_PER_CLIENT);
        final Map<ReaderView, Integer> views = new HashMap<>();
        int queries;
    }

    ReaderQueries(
            ReplicaContext context, GroupReaders readers, ApplyLoop loop, Supplier<GroupMachine> machine, Rules rules) {
        this.context = context;
        this.standing = context.parts().standing;
        this.pool = context.readerPool();
        this.readers = readers;
        this.loop = loop;
        this.machine = machine;
        this.rules = rules;
        // One client can take half, which is what a connection would hold.
        this.answerBytes = new Budget(2L * context.limits().connectionOutboundBytes());
    }

    /** A client repeats a query that takes long. The answer to the first copy serves them all. */
    boolean has(PendingReads.Read query) {
        return open.containsKey(SlowQueries.Request.of(query));
    }

    /** Takes a query that the rules admit. Call {@link #submit} after the last one. */
    void add(PendingReads.Read query) {
        Asked asked = new Asked(query, clients.computeIfAbsent(query.from().clientKey(), key -> new Client()));
        asked.client.queries++;
        open.put(SlowQueries.Request.of(query), asked);
        if (hasRoom(asked)) {
            begin(asked);
        } else {
            hold(asked);
        }
    }

    /** A query keeps its client's share of the reads, so it must expire even if no other one ends. */
    private void hold(Asked asked) {
        held.add(asked);
        if (!checksHeld) {
            checksHeld = true;
            loop.schedule(CHECK_HELD_NANOS, () -> {
                checksHeld = false;
                resumeHeld();
            });
        }
    }

    void submit() {
        if (!unsubmitted.isEmpty()) {
            pool.submit(unsubmitted);
            unsubmitted.clear();
        }
    }

    private boolean hasRoom(Asked asked) {
        Map<ReaderView, Integer> own = asked.client.views;
        return (own.size() < MOST_VIEWS - views.size() || own.containsKey(presentView()))
                && (!asked.isLong || asked.takeLongPermit());
    }

    private @Nullable ReaderView presentView() {
        return newest != null && newest.index == machine.get().appliedIndex() ? newest : null;
    }

    private void begin(Asked asked) {
        ReaderView view = presentView();
        if (view == null || !view.retain()) {
            view = machine.get().freezeForReaders(false);
            newest = view;
        }
        views.merge(view, 1, Integer::sum);
        asked.client.views.merge(view, 1, Integer::sum);
        asked.view = view;
        asked.differedAt = standing.differsAt();
        asked.check = machine.get().handedToReader(asked.query());
        unsubmitted.add(new QueryJob(readers, view, asked));
    }

    private void finish(Asked asked, ReaderJob.End how, @Nullable ReaderAnswer answer, long nanos) {
        PendingReads.Read query = asked.read;
        if (!asked.equals(open.get(SlowQueries.Request.of(query)))) {
            return;
        }
        ReaderView view = Objects.requireNonNull(asked.view);
        unpin(views, view);
        boolean freesView = unpin(asked.client.views, view);
        boolean freesPermit = asked.returnLongPermit();
        // The limit keeps one long query from hiding that the others are quick.
        usualNanos += (Math.min(nanos, 3 * QUICK_NANOS) - usualNanos) / AVERAGE_OF;
        usuallyQuick = usualNanos < QUICK_NANOS;
        if (how == ReaderJob.End.DISPLACED) {
            asked.isLong = true;
            hold(asked);
        } else {
            forget(asked);
            if (!standing.allows(Trust.Use.ANSWER) || standing.differsAt() != asked.differedAt) {
                refuse(query, ErrorCode.NOT_LEADER, IN_DOUBT);
            } else if (answer != null) {
                rules.book(answer.call());
                rules.reply(query, view.index, () -> machine.get().accept(answer, asked.check), () -> nanos);
            } else {
                withoutAnswer(query, how);
            }
        }
        if (freesView || freesPermit || asked.isLong) {
            resumeHeld();
        }
    }

    private void withoutAnswer(PendingReads.Read query, ReaderJob.End how) {
        if (how == ReaderJob.End.DONE) {
            query.answer(context.frames().noAnswer(query.id(), ClientFrames.NO_ROOM_FOR_ANSWER));
        } else if (how == ReaderJob.End.OVERDUE) {

            refuse(query, ErrorCode.BUSY, "the query has not ended in time; read less at once, or raise the timeout");
        } else if (how == ReaderJob.End.CANCELLED) {
            refuse(query, ErrorCode.NOT_LEADER, "this member is stopping");
        } else if (rules.admits(query, machine.get())) {
            // If the disk has failed, the executing instance finds that too, and stops the member.
            rules.answerHere(query, machine.get());
        }
    }

    /** Returns whether that was the last use. */
    private static boolean unpin(Map<ReaderView, Integer> uses, ReaderView view) {
        return uses.computeIfPresent(view, (same, count) -> count == 1 ? null : count - 1) == null;
    }

    private void resumeHeld() {
        long now = context.clock().monotonicNanos();
        List<Asked> all = held;
        held = new ArrayList<>();
        for (Asked asked : all) {
            if (!standing.allows(Trust.Use.ANSWER)) {
                forget(asked);
                refuse(asked.read, ErrorCode.NOT_LEADER, IN_DOUBT);
            } else if (asked.read.refuseIfLate(context.frames(), now)) {
                forget(asked);
            } else if (!hasRoom(asked)) {
                hold(asked);
            } else if (rules.admits(asked.read, machine.get())) {
                begin(asked);
            } else {
                forget(asked);
            }
        }
        submit();
    }

    private void forget(Asked asked) {
        asked.returnLongPermit();
        open.remove(SlowQueries.Request.of(asked.read));
        if (--asked.client.queries == 0) {
            clients.remove(asked.clientKey());
        }
    }

    /** No answer from the present state may leave any more. The clients ask again. */
    void refuseAll(String why) {
        open.values().forEach(asked -> refuse(asked.read, ErrorCode.NOT_LEADER, why));
        open.clear();
        clients.clear();
        views.clear();
        held.clear();
        newest = null;
        pool.cancel(readers);
    }

    private void refuse(PendingReads.Read query, ErrorCode code, String why) {
        query.answer(context.frames().noAnswer(query.id(), new ClientFrames.Refusal(code, why)));
    }

    private final class Asked implements QueryJob.Sender {
        final PendingReads.Read read;
        final Client client;
        private volatile boolean hasLongPermit;
        boolean isLong;

        @Nullable
        ReaderView view;
        /** A state that was outvoted meanwhile may be confirmed again when the answer arrives. */
        long differedAt;

        MachineWrapper.AnswerCheck check = MachineWrapper.AnswerCheck.NONE;

        Asked(PendingReads.Read read, Client client) {
            this.read = read;
            this.client = client;
        }

        @Override
        public Bytes clientKey() {
            return read.from().clientKey();
        }

        @Override
        public Bytes query() {
            return read.query();
        }

        @Override
        public boolean isLate(long now) {
            return read.expired(now);
        }

        @Override
        public long endsAt() {
            return read.endsAt();
        }

        @Override
        public boolean expectsQuickAnswer() {
            return usuallyQuick;
        }

        @Override
        public boolean takeLongPermit() {
            if (!hasLongPermit && client.longPermits.tryAcquire()) {
                hasLongPermit = true;
            }
            return hasLongPermit;
        }

        boolean returnLongPermit() {
            boolean had = hasLongPermit;
            if (had) {
                hasLongPermit = false;
                client.longPermits.release();
            }
            return had;
        }

        @Override
        public void abandoned(TimedCall call) {
            loop.execute(() -> rules.book(call));
        }

        @Override
        public void ended(ReaderJob.End how, @Nullable ReaderAnswer answer, long nanos) {
            ReaderAnswer kept = client.answers.left() > 0 ? answer : null;
            if (answer != null && kept == null) {
                abandoned(answer.call());
            }
            int bytes = kept == null || kept.bytes() == null ? 0 : kept.bytes().length();
            client.answers.add(bytes);
            Runnable task = () -> {
                client.answers.giveBack(bytes);
                finish(this, how, kept, nanos);
            };
            // Other ends come from within the machine's call, or from threads that must not run it.
            if (how == ReaderJob.End.DONE) {
                loop.executeHereWhenIdle(task);
            } else {
                loop.execute(task);
            }
        }
    }
}
