package io.concordat.engine.internal.execution.waiting;

import io.concordat.api.internal.AttemptRequest;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.error.ErrorCode;
import io.concordat.feed.internal.Hints;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.Invariant;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.transport.Transport.ClientConnection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls that wait in one group, as one member knows them. It decides who gets a hint, and nothing else: the state
 * does not depend on it, and a member may forget all of it at any time, as long as the clients learn of that.
 *
 * <p>All queries whose reads have changed get their hints at once. Commands compete for what they have found, so they
 * get theirs in turns, the oldest first. Confined to the applying loop.
 */
public final class WaitingCalls {
    /** How long the next command waits for the attempt of one that has got a hint. */
    private static final long TURN_NANOS = 500_000_000;

    private static final long REPEAT_NANOS = 1_000_000_000;
    private static final WaitRoom.Use MAILBOX = new WaitRoom.Use(1, 0, 512);
    private static final WaitRoom.Use CALL = new WaitRoom.Use(0, 1, 192);

    private final Loop loop;
    private final Clock clock;
    private final WaitRoom room;
    private final WakeUp wakeUp;
    private final Map<Address, Mailbox<Waiter>> mailboxes = new LinkedHashMap<>();
    private final Map<Hash, Twins> byRequest = new HashMap<>();
    private final Set<SpanWatch<Twins>> toCheck = new LinkedHashSet<>();
    /** The time may have come for these too, although nothing that they have read has changed. */
    private final Set<Twins> toFollow = new LinkedHashSet<>();

    private final Set<Mailbox<Waiter>> withNews = new LinkedHashSet<>();
    // Both with their deadlines, the earliest first.
    private final Map<Waiter, Long> hinted = new LinkedHashMap<>();
    private final Map<Twins, Long> timed = new LinkedHashMap<>();
    /** Most groups have no waiting call, and a closed connection must cost them nothing. */
    private volatile boolean isUsed;

    private record Address(Bytes clientKey, long mailbox) {}

    /** The calls with one request. Its newest empty attempt speaks for all of them. */
    static final class Twins {
        private final Hash request;
        private final boolean isCommand;
        private final Set<Waiter> waiters = new LinkedHashSet<>(2);
        private List<Seen> reads = List.of();
        private Runnable giveBack = () -> {};

        private Twins(Hash request, boolean isCommand) {
            this.request = request;
            this.isCommand = isCommand;
        }
    }

    private record Seen(SpanWatch<Twins> watch, Object content) {}

    private static final class Waiter {
        final Mailbox<Waiter> mailbox;
        final long call;
        final long round;
        final Twins twins;
        /** Once it has its hint: the watches whose other commands wait for it. */
        List<Seen> holdsUp = List.of();

        Waiter(Mailbox<Waiter> mailbox, long call, long round, Twins twins) {
            this.mailbox = mailbox;
            this.call = call;
            this.round = round;
            this.twins = twins;
        }
    }

    public WaitingCalls(Loop loop, Clock clock, WaitRoom room) {
        this.loop = loop;
        this.clock = clock;
        this.room = room;
        this.wakeUp = new WakeUp(loop, clock, this::giveHints);
    }

    /** Any thread. */
    public void ask(OpenHintQuestion asked) {
        Bytes key = asked.from().clientKey();
        isUsed = true;
        // A blocked loop must not collect questions without end.
        WaitRoom.Use queued =
                new WaitRoom.Use(0, 0, 256 + 32L * asked.question().ended().size());
        if (!room.take(key, queued)) {
            asked.refuse(ErrorCode.BUSY, "too many calls wait at this node");
            return;
        }
        loop.execute(() -> {
            room.giveBack(key, queued);
            begin(asked);
        });
    }

    private void begin(OpenHintQuestion asked) {
        Mailbox<Waiter> mailbox =
                mailbox(new Address(asked.from().clientKey(), asked.question().mailbox()));
        if (mailbox == null) {
            asked.refuse(ErrorCode.BUSY, "too many clients wait at this node");
            return;
        }
        asked.question().ended().forEach(call -> end(mailbox, call));
        mailbox.asked(asked);
        withNews.add(mailbox);
        giveHints();
    }

    private @Nullable Mailbox<Waiter> mailbox(Address address) {
        Mailbox<Waiter> mailbox = mailboxes.get(address);
        if (mailbox == null && room.take(address.clientKey, MAILBOX)) {
            Address kept = new Address(address.clientKey.compact(), address.mailbox);
            mailbox = new Mailbox<>(kept.clientKey, loop, clock, this::lastNews, () -> closeSoon(() -> List.of(kept)));
            mailboxes.put(kept, mailbox);
        }
        return mailbox;
    }

    /** Any thread. */
    public void closed(ClientConnection client) {
        if (isUsed) {
            closeSoon(() -> mailboxes.keySet().stream()
                    .filter(at -> Objects.requireNonNull(mailboxes.get(at)).isOf(client))
                    .toList());
        }
    }

    /** The group has stopped, and gives its room back to the node. Any thread. */
    public void stop() {
        loop.execute(this::forgetAll);
    }

    private void closeSoon(Supplier<List<Address>> addresses) {
        loop.execute(() -> {
            addresses.get().forEach(this::close);
            giveHints();
        });
    }

    /** The state is no longer the one that the attempts have read, or has gone back. All clients ask again. */
    public void forgetAll() {
        List.copyOf(mailboxes.keySet()).forEach(this::close);
        toCheck.clear();
    }

    private void close(Address address) {
        Mailbox<Waiter> mailbox = mailboxes.remove(address);
        if (mailbox != null) {
            List.copyOf(mailbox.calls.keySet()).forEach(call -> end(mailbox, call));
            withNews.remove(mailbox);
            mailbox.close();
            room.giveBack(address.clientKey, MAILBOX);
        }
    }

    /** An attempt has had its result. {@code empty} is null unless the call goes on waiting. */
    void attempted(Bytes clientKey, AttemptRequest request, @Nullable EmptyAttempt<Twins> empty) {
        Address address = new Address(clientKey, request.mailbox());
        Mailbox<Waiter> mailbox = empty == null ? mailboxes.get(address) : mailbox(address);
        Waiter earlier = mailbox == null ? null : mailbox.calls.get(request.call());
        if (mailbox == null || (earlier != null && earlier.round > request.round())) {
            return;
        }
        end(mailbox, request.call());
        if (empty != null) {
            watch(mailbox, request, empty);
        }
    }

    private void watch(Mailbox<Waiter> mailbox, AttemptRequest request, EmptyAttempt<Twins> empty) {
        Bytes key = mailbox.clientKey;
        WaitRoom.Use ofReads = new WaitRoom.Use(0, 0, empty.bytes());
        if (!room.take(key, CALL.plus(ofReads, 1))) {
            mailbox.add(new Hints.Notice(request.call(), request.round(), Hints.News.REFUSED));
            withNews.add(mailbox);
            return;
        }
        Twins twins = byRequest.computeIfAbsent(empty.twins(), hash -> new Twins(hash, empty.isCommand()));
        unwatch(twins);
        twins.giveBack = () -> room.giveBack(key, ofReads);
        twins.reads = empty.watches().get().stream()
                .map(watch -> new Seen(watch, watch.add(twins, twins.isCommand)))
                .toList();
        if (empty.timed()) {
            timed.put(twins, clock.monotonicNanos() + REPEAT_NANOS);
        }
        Waiter waiter = new Waiter(mailbox, request.call(), request.round(), twins);
        twins.waiters.add(waiter);
        Waiter replaced = mailbox.calls.put(waiter.call, waiter);
        Invariant.check(replaced == null, "a call waits twice, and would leak its room");
        tell(waiter, Hints.News.WATCHED);
    }

    private void unwatch(Twins twins) {
        twins.reads.forEach(seen -> seen.watch.remove(twins, twins.isCommand, seen.content));
        twins.reads = List.of();
        twins.giveBack.run();
        twins.giveBack = () -> {};
        timed.remove(twins);
        toFollow.remove(twins);
    }

    private void leaveTwins(Waiter waiter) {
        if (waiter.twins.waiters.remove(waiter) && waiter.twins.waiters.isEmpty()) {
            unwatch(waiter.twins);
            byRequest.remove(waiter.twins.request);
        }
    }

    private void end(Mailbox<Waiter> mailbox, long call) {
        mailbox.drop(call);
        Waiter waiter = mailbox.calls.get(call);
        if (waiter != null) {
            forget(waiter);
        }
    }

    /** If it has had a hint, the turn passes on. */
    private void forget(Waiter waiter) {
        waiter.mailbox.calls.remove(waiter.call);
        room.giveBack(waiter.mailbox.clientKey, CALL);
        leaveTwins(waiter);
        if (hinted.remove(waiter) != null && timed.containsKey(waiter.twins)) {
            toFollow.add(waiter.twins);
        }
        for (Seen seen : waiter.holdsUp) {
            Invariant.check(seen.watch.openHints > 0, "a hint ends that its watch has not counted");
            seen.watch.openHints--;
            seen.watch.endedHints++;
            toCheck.add(seen.watch);
        }
    }

    private Hints.Notice lastNews(Waiter waiter) {
        return new Hints.Notice(
                waiter.call, waiter.round, hinted.containsKey(waiter) ? Hints.News.CHANGED : Hints.News.WATCHED);
    }

    private void tell(Waiter waiter, Hints.News news) {
        waiter.mailbox.add(new Hints.Notice(waiter.call, waiter.round, news));
        withNews.add(waiter.mailbox);
    }

    void written(SpanWatch<Twins> watch) {
        watch.written();
        if (watch.isRead()) {
            toCheck.add(watch);
        }
    }

    /** Between batches: after each one, and after the queries that were answered together. */
    public void giveHints() {
        if (mailboxes.isEmpty()) {
            Invariant.check(byRequest.isEmpty() && hinted.isEmpty(), "a call waits without a mailbox");
            toCheck.clear();
            return;
        }
        long now = clock.monotonicNanos();
        for (Waiter silent = firstDue(hinted, now); silent != null; silent = firstDue(hinted, now)) {
            forget(silent);
        }
        for (Twins due = firstDue(timed, now); due != null; due = firstDue(timed, now)) {
            timed.remove(due);
            timed.put(due, now + REPEAT_NANOS);
            hint(due, now);
        }
        List.copyOf(toFollow).forEach(twins -> hint(twins, now));
        toFollow.clear();
        while (!toCheck.isEmpty()) {
            SpanWatch<Twins> watch = toCheck.iterator().next();
            toCheck.remove(watch);
            check(watch, now);
        }
        withNews.forEach(Mailbox::send);
        withNews.clear();
        Stream.of(hinted, timed)
                .filter(each -> !each.isEmpty())
                .forEach(each -> wakeUp.by(each.values().iterator().next()));
    }

    private static <T> @Nullable T firstDue(Map<T, Long> deadlines, long now) {
        Map.Entry<T, Long> first =
                deadlines.isEmpty() ? null : deadlines.entrySet().iterator().next();
        return first == null || first.getValue() > now ? null : first.getKey();
    }

    /** The turns of commands grow as 1, 1, 2, 4 …: one job wakes one worker, and many jobs soon wake them all. */
    private void check(SpanWatch<Twins> watch, long now) {
        for (Twins queries = watch.outdated(false); queries != null; queries = watch.outdated(false)) {
            hint(queries, now);
        }
        for (Twins commands = watch.outdated(true); commands != null; commands = watch.outdated(true)) {
            if (watch.openHints >= Math.max(1, watch.endedHints)) {
                return;
            }
            hint(commands, now);
        }
        watch.endedHints = 0;
    }

    /** To all of them if they are queries, and otherwise to the oldest. */
    private void hint(Twins twins, long now) {
        if (!twins.isCommand) {
            for (Waiter query : List.copyOf(twins.waiters)) {
                tell(query, Hints.News.CHANGED);
                forget(query);
            }
            return;
        }
        Waiter oldest = twins.waiters.iterator().next();
        Invariant.check(!hinted.containsKey(oldest), "a command gets a second hint for one attempt");
        oldest.holdsUp = twins.reads;
        oldest.holdsUp.forEach(seen -> seen.watch.openHints++);
        hinted.put(oldest, now + TURN_NANOS);
        leaveTwins(oldest);
        tell(oldest, Hints.News.CHANGED);
    }
}
