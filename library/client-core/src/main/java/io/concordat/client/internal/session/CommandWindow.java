package io.concordat.client.internal.session;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.internal.link.Delivery;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.CallFuture;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one session: first those that were sent and have numbers, then those that wait.
 *
 * <p>A number stays bound to its command, unless it is proved that no bundle with it was executed; then the number is
 * used again. A command that may have been executed is sent until its result is known, even after its caller got {@link
 * Outcome.Unknown}, because the following numbers depend on it. Confined to the loop.
 */
final class CommandWindow {
    /** Counted for each command besides its bytes, so that empty commands are bounded too. */
    static final int OVERHEAD = 64;

    static final Outcome.Refused OVERLOADED = new Outcome.Refused(
            ErrorCode.BUSY.name(),
            "the group is overloaded, and could not have executed the command in time;"
                    + " submit fewer commands at once, or let submitAll wait for room");

    private Limits limits;
    private final AtomicLong held;
    private final ArrayDeque<PendingCommand> queue = new ArrayDeque<>();
    /** Commands of a broken {@link Sequence}, whose callers have yet to be notified. */
    private final List<PendingCommand> skipped = new ArrayList<>();
    /** Bundles to repeat unchanged, by their first number. */
    private final NavigableMap<Long, Bundle> unanswered = new TreeMap<>();

    private @Nullable PendingCommand[] ring = new PendingCommand[64];
    private long base = 1;
    private long next = 1;
    private long sendAt = 1;
    private long earliestDeadline = Long.MAX_VALUE;
    /** The longest timeout of a command that came too late to the head of the queue, since that was last empty. */
    private long missedTimeout;
    /** The timeouts of a {@link Sequence} count from here. */
    private long servedAt = Long.MIN_VALUE;

    /**
     * The commands of one bundle, numbered from {@code first}.
     *
     * @param deadline when the last caller stops waiting. Never, if one has: the command may have been executed, and
     *     the following numbers need its result
     * @param unanswered the bundle to repeat; null if a new one must be signed
     */
    record Sending(long first, List<Bytes> commands, long deadline, @Nullable Bundle unanswered) {}

    /** {@code held} counts the bytes of all commands that are stored here. */
    CommandWindow(Limits limits, AtomicLong held) {
        this.limits = limits;
        this.held = held;
    }

    static boolean fits(Bytes command, Limits limits) {
        return command.length() <= limits.bundleBytes() - 4;
    }

    static Outcome tooLong(Bytes command, Limits limits) {
        return new Outcome.Refused(
                ErrorCode.MALFORMED.name(),
                "a command of " + command.length() + " bytes does not fit a bundle; limits.bundle-bytes allows "
                        + limits.bundleBytes() + ". Raise limits.command-bytes");
    }

    /** The limits of a new epoch. */
    void use(Limits other) {
        limits = other;
    }

    /** Whether the next command was never sent and fits no bundle. The commands after it wait too. */
    boolean waitsForHigherLimit() {
        PendingCommand command = sendAt < next ? null : firstQueued();
        return command != null && !fits(command.bytes, limits);
    }

    /** Whether the next command has a number, and fits no bundle since the limit was lowered. */
    boolean cannotRepeat() {
        return sendAt < next && !fits(at(sendAt).bytes, limits);
    }

    /** Refuses the waiting commands that fit no bundle, and returns them. */
    List<PendingCommand> refuseTooLong() {
        List<PendingCommand> decided = new ArrayList<>();
        for (Iterator<PendingCommand> all = queue.iterator(); all.hasNext(); ) {
            PendingCommand command = all.next();
            if (!fits(command.bytes, limits)) {
                all.remove();
                release(command);
                command.decide(tooLong(command.bytes, limits), decided);
            }
        }
        return decided;
    }

    /**
     * Refuses the waiting commands that would not be answered in time, and returns them. Under a lasting overload the
     * oldest command would otherwise always leave just before its deadline, and be executed for nobody.
     *
     * <p>Once that has happened, a command needs half of its timeout, and the queue is cut to a quarter, so that
     * callers are refused early. Before, no forecast refuses a command: a cold group soon becomes many times faster.
     *
     * @param sent how many commands are about to be sent
     * @param answerNanos how long an answer takes
     */
    List<PendingCommand> shed(long now, int sent, long answerNanos, int perSecond, Supplier<Outcome> why) {
        List<PendingCommand> decided = new ArrayList<>();
        missedTimeout = answerNanos > 0 ? missedTimeout : 0;
        // Without a backlog, a command has only waited for the last round trip, and the next one takes no longer.
        long nextAnswer = missedTimeout > 0 || queue.size() >= sent ? 2 * answerNanos : answerNanos;
        int kept = missedTimeout > 0 || earliestDeadline - now < nextAnswer ? 0 : sent;
        for (Iterator<PendingCommand> all = queue.iterator(); kept < sent && all.hasNext(); ) {
            PendingCommand command = all.next();
            long needed = Math.max(nextAnswer, isOverloadedFor(command) ? command.timeout / 2 : 0);
            // A new command is always tried, or a slow answer would never be followed by a faster one.
            if (command.sequence == null && command.deadline - now < Math.min(needed, command.timeout / 4 * 3)) {
                all.remove();
                release(command);
                command.decide(why.get(), decided);
                missedTimeout = Math.max(missedTimeout, command.timeout);
            } else {
                kept++;
            }
        }
        int early = decided.size();
        while (queue.size() > sent
                && isOverloadedFor(queue.getLast())
                && 1e9 * (queue.size() - sent) / perSecond > queue.getLast().timeout / 4.0) {
            release(queue.getLast());
            queue.removeLast().decide(why.get(), decided);
        }
        Collections.reverse(decided.subList(early, decided.size()));
        missedTimeout = queue.size() > sent ? missedTimeout : 0;
        return decided;
    }

    /** A queue that is too long for one caller may still suit a more patient one. */
    private boolean isOverloadedFor(PendingCommand command) {
        return command.sequence == null && command.timeout <= missedTimeout;
    }

    /** The group serves this session, which may send again from {@code moment} on. */
    void servedAt(long moment) {
        servedAt = moment;
    }

    /** The timeout of a command that was sent and has no result yet; otherwise 0. */
    long timeoutOf(long number) {
        return number >= base && number < next ? at(number).timeout : 0;
    }

    private long deadlineOf(PendingCommand command) {
        return command.sequence == null ? command.deadline : Math.max(command.deadline, servedAt + command.timeout);
    }

    void enqueue(PendingCommand command) {
        if (command.renewal) {
            queue.addFirst(command);
        } else {
            queue.addLast(command);
        }
        earliestDeadline = Math.min(earliestDeadline, command.deadline);
    }

    /** All results up to this number have arrived. */
    long acknowledged() {
        return base - 1;
    }

    boolean isEmpty() {
        return base == next && firstQueued() == null;
    }

    boolean hasUnsent() {
        return sendAt < next || !queue.isEmpty();
    }

    /** At or before the earliest deadline of an undecided command. */
    long earliestDeadline() {
        return earliestDeadline;
    }

    boolean resolved(long first, int count) {
        for (long number = Math.max(first, base); number < Math.min(first + count, next); number++) {
            if (!at(number).resolved) {
                return false;
            }
        }
        return true;
    }

    /**
     * The next bundle: first commands to repeat, then new ones until it has enough commands or bytes. Null when there
     * are none, or if they would exceed {@code mostBytes}.
     */
    @Nullable
    Sending nextSending(int enoughCommands, long enoughBytes, long mostBytes) {
        long first = sendAt;
        int size = 0;
        long deadline = Long.MIN_VALUE;
        List<Bytes> commands = new ArrayList<>();
        Bundle again = unanswered.get(first);
        if (again != null && again.payload().length() > mostBytes) {
            return null;
        }
        long most = Math.min(mostBytes, limits.bundleBytes());
        Long following = unanswered.higherKey(first);
        long end = again != null ? first + again.count() : following != null ? following : Long.MAX_VALUE;
        while (commands.size() < limits.bundleCommands() && sendAt < end) {
            PendingCommand command = sendAt < next ? at(sendAt) : firstQueued();
            if (command == null || size + 4 + command.bytes.length() > most) {
                break;
            }
            if (sendAt == next && (size >= enoughBytes || commands.size() >= enoughCommands)) {
                break;
            }
            if (sendAt == next) {
                queue.removeFirst();
                number(command);
            }
            command.uncertainSends++;
            deadline = Math.max(deadline, command.decided == null ? deadlineOf(command) : Long.MAX_VALUE);
            sendAt++;
            size += 4 + command.bytes.length();
            commands.add(command.bytes);
        }
        boolean same = again != null && again.count() == commands.size();
        return commands.isEmpty() ? null : new Sending(first, commands, deadline, same ? again : null);
    }

    /** Whether the commands that wait to be sent, and whose number fits a bundle, have so many bytes. */
    boolean hasUnsent(long bytes) {
        if (held.get() < bytes) {
            return false;
        }
        Iterator<PendingCommand> queued = queue.iterator();
        long end = sendAt + limits.bundleCommands();
        long size = 0;
        for (long number = sendAt; size < bytes && number < end && (number < next || queued.hasNext()); number++) {
            size += 4 + (number < next ? at(number) : queued.next()).bytes.length();
        }
        return size >= bytes;
    }

    /**
     * No result of {@code bundle} has arrived, but a member may still hold it and would recognize a copy. It would
     * order a bundle with more commands or newer acknowledgements as well.
     */
    void repeatUnchanged(Bundle bundle) {
        if (bundle.firstNumber() >= base) {
            unanswered.put(bundle.firstNumber(), bundle);
        }
    }

    /** The group was not ready for the bundle that begins with {@code first}. It may need newer acknowledgements. */
    void signAnew(long first) {
        unanswered.remove(first);
    }

    /** Stores results. Returns the commands whose callers must be notified. Repeated results have no effect. */
    List<PendingCommand> resolve(long first, List<Outcome> outcomes) throws MalformedException {
        if (first + outcomes.size() > next) {
            throw new MalformedException("results up to number " + (first + outcomes.size() - 1)
                    + ", sent were numbers up to " + (next - 1));
        }
        List<PendingCommand> decided = new ArrayList<>(outcomes.size());
        for (int i = 0; i < outcomes.size(); i++) {
            long number = first + i;
            if (number >= base && !at(number).resolved) {
                PendingCommand command = at(number);
                command.resolved = true;
                command.decide(outcomes.get(i), decided);
            }
        }
        while (base < next && at(base).resolved) {
            release(at(base));
            ring[slot(base)] = null;
            base++;
        }
        sendAt = Math.max(sendAt, base);
        while (!unanswered.isEmpty() && unanswered.firstKey() < base) {
            unanswered.pollFirstEntry();
        }
        return decided;
    }

    /** One bundle with these commands was certainly not executed. */
    void nothingHappened(long first, int count) {
        for (long number = Math.max(first, base); number < Math.min(first + count, next); number++) {
            PendingCommand command = at(number);
            command.uncertainSends = Math.max(0, command.uncertainSends - 1);
        }
    }

    /** Continues with the first number without a result. Nothing may be in flight. */
    void goBack() {
        while (next > base && !at(next - 1).resolved && at(next - 1).uncertainSends == 0) {
            next--;
            queue.addFirst(at(next));
            ring[slot(next)] = null;
        }
        // These numbers may get other commands.
        unanswered.values().removeIf(bundle -> bundle.lastNumber() >= next);
        sendAt = base;
    }

    /**
     * Decides the commands whose deadline has passed, and returns them: {@code refused} if never sent, else unknown.
     * The latter are still sent.
     */
    List<PendingCommand> expire(long now, Outcome.Refused refused, Outcome.Unknown unknown) {
        List<PendingCommand> decided = new ArrayList<>();
        earliestDeadline = Long.MAX_VALUE;
        for (long number = base; number < next; number++) {
            expire(at(number), now, unknown, decided);
        }
        for (PendingCommand command : queue) {
            expire(command, now, refused, decided);
        }
        queue.removeIf(this::isDecided);
        return decided;
    }

    private void expire(PendingCommand command, long now, Outcome outcome, List<PendingCommand> decided) {
        if (command.decided == null && deadlineOf(command) > now) {
            earliestDeadline = Math.min(earliestDeadline, deadlineOf(command));
        } else {
            command.decide(outcome, decided);
        }
    }

    /** The session has ended: commands that were never sent are refused, the others are unknown. Returns them. */
    List<PendingCommand> abandon(Outcome.Refused refused) {
        List<PendingCommand> decided = new ArrayList<>(takeSkipped());
        for (; base < next; base++) {
            PendingCommand command = at(base);
            Outcome unknown = new Outcome.Unknown(refused.code() + ": " + refused.message());
            command.decide(command.uncertainSends == 0 ? refused : unknown, decided);
            release(command);
            ring[slot(base)] = null;
        }
        sendAt = base;
        unanswered.clear();
        for (PendingCommand command = queue.pollFirst(); command != null; command = queue.pollFirst()) {
            command.decide(refused, decided);
            release(command);
        }
        earliestDeadline = Long.MAX_VALUE;
        return decided;
    }

    /** The first waiting command whose caller still waits. */
    private @Nullable PendingCommand firstQueued() {
        PendingCommand command = queue.peekFirst();
        while (command != null && isDecided(command)) {
            queue.removeFirst();
            command = queue.peekFirst();
        }
        return command;
    }

    private boolean isDecided(PendingCommand command) {
        if (command.sequence != null && command.sequence.isBroken()) {
            command.decide(Sequence.BROKEN, skipped);
        }
        if (command.decided == null && !command.isDone()) {
            return false;
        }
        release(command);
        return true;
    }

    List<PendingCommand> takeSkipped() {
        List<PendingCommand> taken = skipped.isEmpty() ? List.of() : List.copyOf(skipped);
        skipped.clear();
        return taken;
    }

    private void number(PendingCommand command) {
        if (next - base == ring.length) {
            grow();
        }
        ring[slot(next)] = command;
        next++;
    }

    private void grow() {
        @Nullable PendingCommand[] larger = new PendingCommand[ring.length * 2];
        for (long number = base; number < next; number++) {
            larger[(int) (number & (larger.length - 1))] = ring[slot(number)];
        }
        ring = larger;
    }

    private PendingCommand at(long number) {
        PendingCommand command = ring[slot(number)];
        if (command == null) {
            throw new Invariant.Violation("number " + number + " is outside the window " + base + ".." + next);
        }
        return command;
    }

    private int slot(long number) {
        return (int) (number & (ring.length - 1));
    }

    private void release(PendingCommand command) {
        held.addAndGet(-(command.bytes.length() + OVERHEAD));
    }

    /**
     * One submitted command. Future, queue node and state are one object, because there are hundreds of thousands a
     * second. All fields but {@link #older} are confined to the loop once the command has left its {@link Submissions}.
     */
    static final class PendingCommand extends CallFuture<Outcome> implements Delivery.Result {
        final Bytes bytes;
        final long timeout;
        final @Nullable Sequence sequence;
        long deadline;
        /** See {@link SessionCore#submitRenewal}. */
        boolean renewal;

        /** The command that was pushed before this one, while both are in {@link Submissions}. */
        @Nullable
        PendingCommand older;

        /** How many bundles with this command may have been executed. */
        int uncertainSends;

        /** The outcome for the caller, once decided. */
        @Nullable
        Outcome decided;

        /** Whether the result has arrived. */
        boolean resolved;

        PendingCommand(Bytes bytes, long now, long timeout, @Nullable Sequence sequence) {
            this.bytes = bytes;
            this.timeout = timeout;
            this.sequence = sequence;
            this.deadline = now + timeout;
        }

        /** Sets the outcome, unless it was set before, and adds this command to {@code now}. */
        void decide(Outcome outcome, List<PendingCommand> now) {
            if (decided == null) {
                decided = outcome;
                now.add(this);
                if (sequence != null) {
                    sequence.decided(outcome);
                }
            }
        }

        @Override
        public CompletableFuture<?> future() {
            return this;
        }

        @Override
        public void notifyCaller() {
            Outcome outcome = decided;
            if (outcome != null) {
                complete(outcome);
            }
        }
    }

    /**
     * Passes commands from any thread to the loop: an intrusive stack (Treiber 1986) that the loop takes as a whole and
     * reverses. The push that finds it empty must wake the loop.
     */
    static final class Submissions {
        private final AtomicReference<@Nullable PendingCommand> newest = new AtomicReference<>();

        boolean push(PendingCommand command) {
            while (true) {
                PendingCommand head = newest.get();
                command.older = head;
                if (newest.compareAndSet(head, command)) {
                    return head == null;
                }
            }
        }

        boolean isEmpty() {
            return newest.get() == null;
        }

        /** Passes on all commands, oldest first. */
        void drain(Consumer<PendingCommand> to) {
            PendingCommand command = newest.getAndSet(null);
            PendingCommand oldest = null;
            while (command != null) {
                PendingCommand older = command.older;
                command.older = oldest;
                oldest = command;
                command = older;
            }
            while (oldest != null) {
                PendingCommand next = oldest.older;
                oldest.older = null;
                to.accept(oldest);
                oldest = next;
            }
        }
    }
}
