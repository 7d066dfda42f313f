package io.concordat.services.limiter;

import io.concordat.api.Outcome;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.services.ServiceLink;
import io.concordat.services.TestMachine;
import io.concordat.services.internal.legacy.SecondRevisionLimiter;
import io.concordat.services.limiter.internal.Decider;
import io.concordat.services.limiter.state.Limiters;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Local limiters and their group in virtual time. Both are the production classes; the network is simulated. */
final class LimiterWorld {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;
    static final String NAME = "api";

    private static final long TIMEOUT = 3 * SECOND;

    final TestMachine group =
            new TestMachine(new Limiters(100, Collections.emptySortedSet(), SecondRevisionLimiter::orPresent));
    final LimiterClient direct = new LimiterClient(group.link());
    final List<Call> calls = new ArrayList<>();
    long commands;
    long now;
    /** Cluster time stands still without a quorum. */
    boolean quorum = true;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::order));
    private long scheduled;
    private int clients;
    /** While an answer is delivered that admits a call: when the group gave it. Otherwise -1. */
    private long admittedByGroupAt = -1;

    private record Event(long time, long order, Runnable action) {}

    /** One call of a limiter. */
    static final class Call {
        long cost;
        long asked;
        /** When it would have reached a bucket at the group. */
        long arrives;

        long answered;
        /** When it took effect, if it was admitted. */
        long effective;

        boolean local;

        @Nullable
        Verdict verdict;

        @Nullable
        Throwable failure;
    }

    LimiterWorld(int revision, RateLimit limit) {
        group.revision = revision;
        store(limit);
    }

    void store(RateLimit limit) {
        direct.store(NAME, limit).join();
    }

    long remaining() {
        return direct.peek(NAME, 1, null).join().remaining();
    }

    void at(long time, Runnable action) {
        events.add(new Event(time, scheduled++, action));
    }

    void runUntil(long end) {
        at(end, () -> {});
        while (!events.isEmpty() && events.element().time() <= end) {
            Event next = events.remove();
            if (quorum && next.time() > now) {
                group.advance(Duration.ofNanos(next.time() - now));
            }
            now = next.time();
            next.action().run();
        }
    }

    Client client(long oneWay) {
        return new Client(oneWay);
    }

    /** One process. As in a session, its commands are executed in order, and possibly after their timeout. */
    final class Client implements Clock {
        boolean cutOff;
        boolean losesAnswers;
        boolean dead;
        /** For how long its host has been suspended. */
        long lostNanos;
        /** Stands for the checks of the engine. It returns null for a command that may be executed. */
        Function<Bytes, @Nullable ErrorCode> refusal = command -> null;

        private final long oneWay;
        private final Decider decider;
        private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
        private boolean woken;

        private Client(long oneWay) {
            this.oneWay = oneWay;
            Bytes holder = new ByteWriter(16).u64(0).u64(++clients).toBytes();
            decider = new Decider(ServiceLink.of(this::submit, this::submit), "", holder, this, this::wake);
            tick();
        }

        @Override
        public long monotonicNanos() {
            return now - lostNanos;
        }

        @Override
        public long wallMillis() {
            return now / MILLI;
        }

        private void tick() {
            if (!dead) {
                deliver();
                wake();
                at(now + 100 * MILLI, this::tick);
            }
        }

        private void wake() {
            if (!woken) {
                woken = true;
                at(now + MILLI / 20, () -> {
                    woken = false;
                    if (!dead && decider.step() == 0) {
                        wake();
                    }
                });
            }
        }

        void close() {
            decider.close();
        }

        Call call(long cost) {
            return call(NAME, cost);
        }

        Call call(String name, long cost) {
            Call call = new Call();
            call.cost = cost;
            call.asked = now;
            call.arrives = now + oneWay;
            calls.add(call);
            Verdict here = decider.decideHere(name, cost);
            if (here != null) {
                answer(call, here, -1);
                return call;
            }
            CompletableFuture<Verdict> asked = decider.ask(name, cost);
            CompletableFuture<Void> unused = asked.thenAccept(verdict -> answer(call, verdict, admittedByGroupAt));
            CompletableFuture<Verdict> unusedSame = asked.whenComplete((verdict, failure) -> call.failure = failure);
            at(now + Decider.PATIENCE_NANOS, () -> {
                if (asked.cancel(false) && call.verdict == null) {
                    answer(call, Verdict.UNAVAILABLE, -1);
                }
            });
            return call;
        }

        private void answer(Call call, Verdict verdict, long byGroupAt) {
            call.verdict = verdict;
            call.answered = now;
            call.local = byGroupAt < 0;
            call.effective = call.local ? now : byGroupAt;
        }

        private CompletableFuture<Outcome> submit(Bytes command) {
            commands++;
            CompletableFuture<Outcome> outcome = new CompletableFuture<>();
            boolean executedLate = commands % 2 == 0;
            at(now + TIMEOUT, () -> outcome.complete(new Outcome.Unknown("timeout")));
            at(now + oneWay, () -> {
                waiting.add(() -> {
                    if (!outcome.isDone() || executedLate) {
                        execute(command, outcome);
                    }
                });
                deliver();
            });
            return outcome;
        }

        private void deliver() {
            while (quorum && !cutOff && !waiting.isEmpty()) {
                waiting.remove().run();
            }
        }

        private void execute(Bytes command, CompletableFuture<Outcome> outcome) {
            ErrorCode code = refusal.apply(command);
            if (code != null) {
                at(now + oneWay, () -> outcome.complete(new Outcome.Refused(code.name(), code.meaning())));
                return;
            }
            Bytes reply = group.apply(command);
            long admittedAt = reply.get(0) == 1 && reply.get(1) == 1 ? now : -1;
            at(now + oneWay, () -> {
                if (!dead && !losesAnswers) {
                    admittedByGroupAt = admittedAt;
                    outcome.complete(new Outcome.Reply(reply));
                    admittedByGroupAt = -1;
                }
            });
        }
    }
}
