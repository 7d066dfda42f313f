package io.concordat.cli.bench;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.bytes.Bytes;
import io.concordat.cli.bench.Bench.BenchPlan;
import io.concordat.cli.lock.LockCalls;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.error.ErrorCode;
import io.concordat.services.ServiceLink;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import io.concordat.services.counter.CounterMessages.CounterCommand;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockEvent;
import io.concordat.services.lock.LockMessages.LockNeed;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** The operations of one service. Each is retried by its session until it has a definite outcome. */
final class BenchWorkload {
    /** The TLS handshakes of all clients at once would share this one process, and none would end in time. */
    private static final int CONNECTING_AT_ONCE = 2;

    private static final Duration SESSION = Duration.ofMinutes(2);
    private static final Duration LOCK_TTL = Duration.ofSeconds(30);
    /** Commands in flight while locks are taken that stay held. */
    private static final int AT_ONCE = 1_000;

    private final BenchPlan plan;
    private final List<ClientCore> clients;
    private final String run = Long.toHexString(ThreadLocalRandom.current().nextLong());
    private final List<ClientSession> sessions = new ArrayList<>();
    private final List<CounterClient> counters = new ArrayList<>();
    private final List<LockCalls> locks = new ArrayList<>();
    /** The last fence seen of each lock. */
    private final Map<String, Long> fences = new ConcurrentHashMap<>();

    private final Bytes payload;
    private final List<Bytes> names;
    private final AtomicInteger nextKey = new AtomicInteger();
    private final AtomicLongArray acknowledged;

    /** Sessions are dealt out to {@code clients} in turn. */
    BenchWorkload(BenchPlan plan, List<ClientCore> clients) {
        this.plan = plan;
        this.acknowledged = new AtomicLongArray(plan.keys());
        this.clients = clients;
        byte[] bytes = new byte[plan.payloadBytes()];
        ThreadLocalRandom.current().nextBytes(bytes);
        this.payload = Bytes.wrap(bytes);
        this.names = IntStream.range(0, plan.keys())
                .mapToObj(k -> Bytes.utf8(key(k)))
                .toList();
    }

    /** Opens the sessions, all at once. */
    void open(Duration timeout) {
        for (int i = 0; i < plan.sessions(); i++) {
            locks.add(new LockCalls(client(i), SESSION, timeout));
            if (i >= CONNECTING_AT_ONCE && i - CONNECTING_AT_ONCE < clients.size()) {
                ClientSession unused = locks.get(i - CONNECTING_AT_ONCE).session();
            }
        }
        for (LockCalls calls : locks) {
            ClientCore client = client(sessions.size());
            ClientSession session = calls.session();
            sessions.add(session);
            counters.add(CounterClient.mounted(ServiceLink.of(
                    command -> session.submit(command, plan.retryTime()),
                    query -> client.query(query, plan.retryTime()))));
        }
    }

    private ClientCore client(int session) {
        return clients.get(session % clients.size());
    }

    boolean writes() {
        return plan.service().equals("counter");
    }

    CompletableFuture<CounterResult> next(int slot) {
        CounterClient counter = counters.get(slot % counters.size());
        if (plan.service().equals("lock")) {
            // Each slot has its lock; with fewer locks than slots they wait for each other.
            return pair(locks.get(slot % locks.size()), key(slot % plan.keys()), "slot-" + slot);
        }
        int key = Math.floorMod(nextKey.getAndIncrement(), plan.keys());
        if (!writes()) {
            return counter.get(key(key));
        }
        return counter.submit(new CounterCommand.Add(names.get(key), 1), payload)
                .whenComplete((result, failure) -> {
                    if (result instanceof CounterResult.Value) {
                        acknowledged.incrementAndGet(key);
                    }
                });
    }

    /** Keys of this run alone, so that what is read back is what this run wrote. */
    private String key(int number) {
        return "bench-" + run + "-" + number;
    }

    /** How many acknowledged adds {@code key} must hold. */
    long acknowledged(int key) {
        return acknowledged.get(key);
    }

    /** Linearizable reads of all keys. */
    List<CompletableFuture<CounterResult>> readBack() {
        List<CompletableFuture<CounterResult>> reads = new ArrayList<>();
        for (int key = 0; key < plan.keys(); key++) {
            reads.add(counters.get(0).get(key(key)));
        }
        return reads;
    }

    void close() {
        List<CompletableFuture<Void>> closing = new ArrayList<>();
        sessions.forEach(s -> closing.add(s.close(Duration.ofSeconds(1))));
        CompletableFuture.allOf(closing.toArray(CompletableFuture[]::new)).join();
    }

    /** Whether a refusal says that trying again later makes sense. */
    static boolean transientRefusal(CounterResult.Refused refused) {
        return ErrorCode.of(refused.code())
                .map(code -> code.retryable() && code.outcome() == ErrorCode.Outcome.REFUSED)
                .orElse(false);
    }

    /**
     * Acquires and releases. Every grant's fence must be greater than the last one seen of that lock; a pair whose
     * fence is not counts as failed.
     */
    private CompletableFuture<CounterResult> pair(LockCalls calls, String name, String owner) {
        Bytes key = Bytes.utf8(name);
        LockOwner self = LockOwner.self(owner);
        return calls.submit(exclusive(key, self, LOCK_TTL), payload, plan.retryTime())
                .thenCompose(reply -> reply instanceof LockReply.Queued queued
                        ? calls.event(queued.ticket()).thenApply(e -> e instanceof LockEvent.Granted g ? g.fence() : 0L)
                        : CompletableFuture.completedFuture(reply instanceof LockReply.Held held ? held.fence() : 0L))
                .<CounterResult>thenCompose(fence -> {
                    long before = fences.getOrDefault(name, 0L);
                    fences.put(name, Math.max(before, fence));
                    LockCommand release = new LockCommand.Release(key, self, fence, 0);
                    return calls.submit(release, payload, plan.retryTime()).thenApply(reply -> {
                        return fence > before && reply instanceof LockReply.Released
                                ? new CounterResult.Value(fence)
                                : new CounterResult.Refused(
                                        ErrorCode.INTERNAL.name(),
                                        "fence " + fence + " after " + before + ": " + reply,
                                        null);
                    });
                })
                .exceptionally(failure -> failure.getCause() instanceof OutcomeException e
                                && e.outcome() instanceof Outcome.Refused refused
                        ? new CounterResult.Refused(refused.code(), refused.message(), null)
                        : new CounterResult.Unknown(String.valueOf(failure.getCause())));
    }

    private static LockCommand exclusive(Bytes name, LockOwner owner, Duration ttl) {
        return new LockCommand.Acquire(name, owner, LockNeed.EXCLUSIVE, ttl.toNanos(), LockCommand.FOR_EVER);
    }

    /**
     * Takes {@code held} locks in a session of their own, and lets {@code waiters} wait for some of them, beside what
     * is measured. Returns when all are held and all wait.
     */
    static void hold(ClientCore client, int held, int waiters, Duration timeout) throws InterruptedException {
        if (held > 0) {
            LockCalls calls = new LockCalls(client, Duration.ofMinutes(10), timeout);
            String prefix =
                    "held-" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-";
            take(calls, prefix, held, "holder");
            take(calls, prefix, waiters, "waiter");
        }
    }

    private static void take(LockCalls calls, String prefix, int count, String owner) throws InterruptedException {
        Semaphore room = new Semaphore(AT_ONCE);
        AtomicReference<String> wrong = new AtomicReference<>();
        for (int i = 0; i < count && wrong.get() == null; i++) {
            room.acquire();
            LockCommand acquire = exclusive(Bytes.utf8(prefix + i), LockOwner.self(owner), Duration.ofHours(1));
            calls.submit(acquire, Bytes.EMPTY, Duration.ofSeconds(60)).whenComplete((reply, failure) -> {
                if (failure != null || reply instanceof LockReply.Refused) {
                    wrong.compareAndSet(null, owner + ": " + (failure == null ? reply : failure));
                }
                room.release();
            });
        }
        room.acquire(AT_ONCE);
        if (wrong.get() != null) {
            throw new IllegalStateException("the locks to be held cannot be taken: " + wrong.get());
        }
    }
}
