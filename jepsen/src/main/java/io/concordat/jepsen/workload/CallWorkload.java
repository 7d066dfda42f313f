package io.concordat.jepsen.workload;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.error.ErrorCode;
import io.concordat.jepsen.check.internal.Quotations;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.model.Model;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.ServiceLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A workload whose operations are single calls of a service through a session.
 *
 * @param next draws a call
 * @param reads calls that read everything
 * @param connect makes a client of the service from a session
 */
record CallWorkload(
        String name,
        String service,
        Model<?> model,
        String modelName,
        Function<Random, Call> next,
        Supplier<List<Call>> reads,
        Function<ServiceLink, Caller> connect)
        implements ClusterWorkload {
    /** For the operations of one lock client: longer than a fail-over, shorter than most faults. */
    static final Duration OPERATION_TIMEOUT = Duration.ofMillis(2_500);

    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration OPENING_TIMEOUT = Duration.ofSeconds(5);
    private static final int READERS = 16;
    private static final int READ_ATTEMPTS = 5;
    private static final int SHORTEST_MILLIS = 300;
    private static final int LONGEST_MILLIS = 5_000;

    /** @param readOnly whether it has no effect, so that one without an answer counts as failed */
    record Call(String f, @Nullable Object key, @Nullable Object value, boolean readOnly) {
        String describe() {
            return value == null ? f : f + " " + Quotations.printable(Edn.write(value));
        }
    }

    /** How a call ended. */
    sealed interface Answer {
        record Ok(@Nullable Object value) implements Answer {}

        record Refused(String reason) implements Answer {}

        record Unknown(String reason) implements Answer {}

        /** @param result reads the reply */
        static Answer of(Outcome outcome, Function<Bytes, ? extends @Nullable Object> result) {
            if (outcome instanceof Outcome.Reply reply) {
                try {
                    return new Ok(result.apply(reply.bytes()));
                } catch (RuntimeException | AssertionError e) {
                    throw new IllegalStateException("the reply " + reply.bytes() + " was not read: " + e, e);
                }
            }
            return outcome instanceof Outcome.Refused refused
                    ? new Refused(refused.code())
                    : new Unknown(((Outcome.Unknown) outcome).message());
        }
    }

    /** The client of a service. */
    interface Caller {
        Answer perform(Call call) throws InterruptedException;
    }

    @Override
    public List<String> services() {
        return List.of(service);
    }

    @Override
    public WorkloadClient open(ClusterConnection connection) throws InterruptedException {
        ClientSession session =
                await(connection.client().openSession(SESSION_TIMEOUT, OPENING_TIMEOUT, SessionListener.NONE));
        return new Client(connect.apply(ServiceLink.of(
                command -> session.submit(command, anyTimeout()),
                query -> connection.client().query(query, anyNode(connection), anyTimeout()))));
    }

    /** Waits for a future that completes by itself. Throws {@link CompletionException} when it fails. */
    static <T> T await(Future<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        }
    }

    /** Some clients give up during a fail-over, others wait for its end. */
    private static Duration anyTimeout() {
        return Duration.ofMillis(ThreadLocalRandom.current().nextInt(SHORTEST_MILLIS, LONGEST_MILLIS));
    }

    /** The leader, as 0, or any node: all must answer as if they were one. */
    private static int anyNode(ClusterConnection connection) {
        List<Integer> nodes = connection.client().nodes();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return random.nextBoolean() ? 0 : nodes.get(random.nextInt(nodes.size()));
    }

    private final class Client implements WorkloadClient {
        private final Caller caller;

        Client(Caller caller) {
            this.caller = caller;
        }

        @Override
        public void act(OperationRecorder recorder, Random random) throws InterruptedException {
            recorder.pausePoint();
            perform(recorder, next.apply(random));
        }

        /** Several at once, because a workload may have thousands of objects far away. */
        @Override
        public boolean readBack(OperationRecorder recorder) throws InterruptedException {
            List<Call> calls = reads.get();
            ExecutorService readers = Executors.newFixedThreadPool(READERS);
            try {
                List<Callable<Boolean>> parts = new ArrayList<>();
                for (int part = 0; part < READERS; part++) {
                    int first = part;
                    OperationRecorder own = recorder.beside(part + 1);
                    parts.add(() -> {
                        boolean all = true;
                        for (int i = first; all && i < calls.size(); i += READERS) {
                            all = readBack(own, calls.get(i));
                        }
                        return all;
                    });
                }
                boolean all = true;
                for (Future<Boolean> part : readers.invokeAll(parts)) {
                    all &= await(part);
                }
                return all;
            } finally {
                readers.shutdown();
            }
        }

        private boolean readBack(OperationRecorder recorder, Call call) throws InterruptedException {
            boolean alwaysThrew = true;
            for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
                Answer answer = perform(recorder, call);
                if (answer instanceof Answer.Ok) {
                    return true;
                }
                alwaysThrew &= answer.equals(new Answer.Refused(ErrorCode.INTERNAL.name()));
            }
            if (alwaysThrew) {
                // Waiting does not help, and the exception may hide a lost value.
                throw new IllegalStateException(
                        "not everything could be read back, because the state machine throws in " + call.describe()
                                + ". The nodes log its stack trace. Let a query return its refusal as a reply");
            }
            return false;
        }

        private Answer perform(OperationRecorder recorder, Call call) throws InterruptedException {
            OperationRecorder.Open open = recorder.invoke(call.f(), call.key(), call.value());
            Answer answer;
            try {
                answer = caller.perform(call);
            } catch (InterruptedException e) {
                open.unknown("interrupted");
                throw e;
            } catch (CompletionException e) {
                open.unknown(String.valueOf(e.getCause()));
                throw e;
            } catch (RuntimeException | AssertionError e) {
                open.unknown("the workload threw");
                throw new IllegalStateException("in " + call.describe() + ": " + e.getMessage(), e);
            }
            if (answer instanceof Answer.Ok ok) {
                open.ok(ok.value());
            } else if (answer instanceof Answer.Refused refused) {
                open.fail(refused.reason());
            } else if (answer instanceof Answer.Unknown unknown) {
                if (call.readOnly()) {
                    open.fail(unknown.reason());
                } else {
                    open.unknown(unknown.reason());
                }
            }
            return answer;
        }
    }
}
