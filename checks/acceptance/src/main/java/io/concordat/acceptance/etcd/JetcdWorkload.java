package io.concordat.acceptance.etcd;

import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.Counter;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import io.concordat.jepsen.workload.ClusterWorkload;
import io.concordat.jepsen.workload.OperationRecorder;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Clients that use jetcd, each at one node until a call fails. Registers are read, written and compared-and-set. Or a
 * counter is read and written back under a lock, so that two holders would lose an update. Beside both, watchers
 * follow all keys.
 */
final class JetcdWorkload implements ClusterWorkload, AutoCloseable {
    private static final long CALL_SECONDS = 3;
    private static final int OPERATIONS_PER_REGISTER = 100;
    private static final int LOCKS = 3;

    final List<JetcdWatcher> watchers = new ArrayList<>();
    private final boolean locks;
    private final List<Client> nodes = new ArrayList<>();
    private final AtomicLong operations = new AtomicLong();
    private final AtomicInteger opened = new AtomicInteger();
    /** The acknowledged writes, as the watchers must see them. */
    private final Map<Long, String> written = new ConcurrentHashMap<>();

    private volatile long lastRevision;

    JetcdWorkload(boolean locks, List<Integer> ports) {
        this.locks = locks;
        for (int port : ports) {
            nodes.add(Client.builder()
                    .endpoints("http://127.0.0.1:" + port)
                    .retryMaxAttempts(0)
                    .waitForReady(false)
                    .build());
        }
        IntStream.range(0, 2 * nodes.size()).forEach(number -> watchers.add(new JetcdWatcher(nodes, number)));
    }

    @Override
    public String name() {
        return locks ? "etcd-lock" : "etcd-register";
    }

    @Override
    public List<String> services() {
        return List.of("etcd");
    }

    @Override
    public Model<?> model() {
        return locks ? Counter.from(0) : new Register(0L, true);
    }

    @Override
    public String modelName() {
        return locks ? "counter" : "cas-register";
    }

    @Override
    public WorkloadClient open(ClusterConnection unused) {
        return new Worker(opened.getAndIncrement());
    }

    /** Every watcher must have the same events, of every revision, and among them each acknowledged write. */
    @Override
    public Optional<String> violation() {
        List<String> first = watchers.get(0).eventsUpTo(lastRevision);
        for (JetcdWatcher watcher : watchers) {
            Optional<String> own = watcher.violation(lastRevision);
            if (own.isPresent()) {
                return own;
            } else if (!watcher.eventsUpTo(lastRevision).equals(first)) {
                return Optional.of("two watchers have different events");
            }
        }
        Set<String> seen = new HashSet<>(first);
        return written.entrySet().stream()
                .map(write -> write.getKey() + " PUT " + write.getValue())
                .filter(event -> !seen.contains(event))
                .findFirst()
                .map(event -> "no watcher has the acknowledged write " + event);
    }

    @Override
    public void close() {
        watchers.forEach(JetcdWatcher::close);
        nodes.forEach(Client::close);
    }

    private static ByteSequence bytes(Object value) {
        return ByteSequence.from(value.toString(), StandardCharsets.UTF_8);
    }

    private static <T> T await(CompletableFuture<T> call)
            throws InterruptedException, ExecutionException, TimeoutException {
        return call.get(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private static long valueOf(GetResponse response) {
        return response.getKvs().isEmpty()
                ? 0
                : Long.parseLong(response.getKvs().get(0).getValue().toString(StandardCharsets.UTF_8));
    }

    private final class Worker implements WorkloadClient {
        private int at;

        Worker(int number) {
            at = number;
        }

        private Client node() {
            return nodes.get(at % nodes.size());
        }

        /** Returns the reason without details, so that equal ones are counted together. */
        private String moveOn(Exception failure) {
            at++;
            return failure instanceof TimeoutException
                    ? "no answer"
                    : Status.fromThrowable(failure).getCode().toString();
        }

        @Override
        public void act(OperationRecorder recorder, Random random) throws InterruptedException {
            watchers.forEach(JetcdWatcher::resume);
            long key = locks ? random.nextInt(LOCKS) : operations.getAndIncrement() / OPERATIONS_PER_REGISTER;
            long value = 1L + random.nextInt(4);
            if (random.nextInt(10) < 4) {
                read(recorder, key);
            } else if (locks) {
                addUnderLock(recorder, key);
            } else if (random.nextBoolean()) {
                write(recorder.invoke("write", key, value), key, value, List.of())
                        .ifPresent(done -> done.call.ok(value));
            } else {
                long old = 1L + random.nextInt(4);
                Cmp same = new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.value(bytes(old)));
                write(recorder.invoke("cas", key, List.of(old, value)), key, value, List.of(same))
                        .ifPresent(done -> done.call.ok(done.succeeded ? List.of(old, value) : Register.DIFFERENT));
            }
        }

        private boolean read(OperationRecorder recorder, long key) throws InterruptedException {
            OperationRecorder.Open call = recorder.invoke("read", key, null);
            try {
                GetResponse response = await(node().getKVClient().get(bytes(key)));
                call.ok(valueOf(response));
                lastRevision = Math.max(lastRevision, response.getHeader().getRevision());
                return true;
            } catch (ExecutionException | TimeoutException e) {
                call.fail(moveOn(e));
                return false;
            }
        }

        private record Answered(OperationRecorder.Open call, boolean succeeded) {}

        /** Ends the call unless it was answered. "No leader" promises that nothing was written. */
        private Optional<Answered> write(OperationRecorder.Open call, long key, long value, List<Cmp> conditions)
                throws InterruptedException {
            KV kv = node().getKVClient();
            try {
                long revision;
                if (conditions.isEmpty()) {
                    revision =
                            await(kv.put(bytes(key), bytes(value))).getHeader().getRevision();
                } else {
                    TxnResponse txn = await(kv.txn()
                            .If(conditions.toArray(Cmp[]::new))
                            .Then(Op.put(bytes(key), bytes(value), PutOption.DEFAULT))
                            .commit());
                    if (!txn.isSucceeded()) {
                        return Optional.of(new Answered(call, false));
                    }
                    revision = txn.getHeader().getRevision();
                }
                written.merge(revision, key + " " + value, (one, other) -> "twice");
                return Optional.of(new Answered(call, true));
            } catch (ExecutionException | TimeoutException e) {
                if (String.valueOf(e.getMessage()).contains(EtcdError.NO_LEADER.text())) {
                    call.fail(moveOn(e) + " no leader");
                } else {
                    call.unknown(moveOn(e));
                }
                return Optional.empty();
            }
        }

        /** The write compares only whether the lock's key still exists, not the counter. */
        private void addUnderLock(OperationRecorder recorder, long key) throws InterruptedException {
            Client node = node();
            long lease = 0;
            try {
                lease = await(node.getLeaseClient().grant(2)).getID();
                ByteSequence held = await(node.getLockClient().lock(bytes("lock" + key), lease))
                        .getKey();
                long next = valueOf(await(node.getKVClient().get(bytes(key)))) + 1;
                recorder.pausePoint();
                Cmp holds = new Cmp(held, Cmp.Op.GREATER, CmpTarget.version(0));
                write(recorder.invoke("add-and-get", key, 1L), key, next, List.of(holds))
                        .ifPresent(done -> {
                            if (done.succeeded) {
                                done.call.ok(List.of(1L, next));
                            } else {
                                done.call.fail("the lock was lost");
                            }
                        });
            } catch (ExecutionException | TimeoutException e) {
                recorder.invoke("add-and-get", key, 1L).fail("no lock: " + moveOn(e));
            } finally {
                if (lease != 0) {
                    CompletableFuture<?> unused = node().getLeaseClient().revoke(lease);
                }
            }
        }

        @Override
        public boolean readBack(OperationRecorder recorder) throws InterruptedException {
            for (long key = 0; key <= (locks ? LOCKS : operations.get() / OPERATIONS_PER_REGISTER); key++) {
                if (!read(recorder, key)) {
                    return false;
                }
            }
            for (JetcdWatcher watcher : watchers) {
                watcher.await(lastRevision);
            }
            return true;
        }
    }
}
