package io.concordat.jepsen.broken;

import io.concordat.client.internal.session.ClientSession;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.Counter;
import io.concordat.jepsen.workload.ClusterWorkload;
import io.concordat.jepsen.workload.ClusterWorkload.WorkloadClient;
import io.concordat.jepsen.workload.OperationRecorder;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.ServiceLink;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** A correct counter, and clients that record false results. */
abstract class BrokenClients implements ClusterWorkload {
    private static final String NAME = "misreported";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Override
    public String name() {
        return "counter";
    }

    @Override
    public List<String> services() {
        return List.of("counter");
    }

    @Override
    public Model<?> model() {
        return Counter.from(0);
    }

    /** One add, recorded in its own way. */
    abstract void add(OperationRecorder recorder, Session session) throws InterruptedException;

    /** What a client has to ask with. */
    static final class Session {
        private final ClusterConnection connection;
        private final ClientSession session;

        Session(ClusterConnection connection) {
            this.connection = connection;
            session = connection
                    .client()
                    .openSession(Duration.ofSeconds(60), TIMEOUT)
                    .join();
        }

        CounterResult add(Duration timeout) {
            return counters(timeout).add(NAME, 1).join();
        }

        CounterResult get() {
            return counters(TIMEOUT).get(NAME).join();
        }

        private CounterClient counters(Duration timeout) {
            return CounterClient.mounted(ServiceLink.of(
                    command -> session.submit(command, timeout),
                    query -> connection.client().query(query, TIMEOUT)));
        }
    }

    @Override
    public WorkloadClient open(ClusterConnection connection) {
        Session session = new Session(connection);
        return new WorkloadClient() {
            @Override
            public void act(OperationRecorder recorder, Random random) throws InterruptedException {
                if (random.nextInt(3) == 0) {
                    readBack(recorder);
                } else {
                    add(recorder, session);
                }
            }

            @Override
            public boolean readBack(OperationRecorder recorder) throws InterruptedException {
                return read(recorder, session);
            }
        };
    }

    boolean read(OperationRecorder recorder, Session session) throws InterruptedException {
        OperationRecorder.Open read = recorder.invoke("read", null, null);
        if (session.get() instanceof CounterResult.Value value) {
            read.ok(value.value());
            return true;
        }
        read.fail("no answer");
        return false;
    }

    static void addTruly(OperationRecorder recorder, Session session) {
        OperationRecorder.Open add = recorder.invoke("add", null, 1L);
        if (session.add(TIMEOUT) instanceof CounterResult.Value) {
            add.ok(1L);
        } else {
            add.unknown("no answer");
        }
    }

    /** Sends a command again under a new number, as one does without sessions. */
    static final class RetriesAnew extends BrokenClients {
        @Override
        void add(OperationRecorder recorder, Session session) {
            if (recorder.now() % 10 == 0) {
                OperationRecorder.Open add = recorder.invoke("add", null, 1L);
                session.add(TIMEOUT);
                session.add(TIMEOUT);
                add.ok(1L);
            } else {
                addTruly(recorder, session);
            }
        }
    }

    /** Calls failed what it did not wait for. */
    static final class UnknownIsFailed extends BrokenClients {
        private static final Duration TOO_SHORT = Duration.ofNanos(300_000);

        @Override
        void add(OperationRecorder recorder, Session session) {
            OperationRecorder.Open add = recorder.invoke("add", null, 1L);
            if (session.add(TOO_SHORT) instanceof CounterResult.Value) {
                add.ok(1L);
            } else {
                add.fail("too slow for us");
            }
        }
    }

    /** Calls done what it has only handed over, or not even that. */
    static final class DoneBeforeItIs extends BrokenClients {
        @Override
        void add(OperationRecorder recorder, Session session) {
            if (recorder.now() % 10 == 0) {
                recorder.invoke("add", null, 1L).ok(1L);
            } else {
                addTruly(recorder, session);
            }
        }
    }

    /** Answers from a cache of its own. */
    static final class Caches extends BrokenClients {
        private volatile long cached = -1;
        private volatile long since;

        @Override
        void add(OperationRecorder recorder, Session session) {
            addTruly(recorder, session);
        }

        @Override
        boolean read(OperationRecorder recorder, Session session) throws InterruptedException {
            if (cached >= 0 && recorder.now() - since < TimeUnit.MILLISECONDS.toNanos(500)) {
                recorder.invoke("read", null, null).ok(cached);
                return true;
            }
            since = recorder.now();
            if (session.get() instanceof CounterResult.Value value) {
                cached = value.value();
            }
            return super.read(recorder, session);
        }
    }
}
