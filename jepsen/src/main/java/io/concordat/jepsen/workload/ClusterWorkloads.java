package io.concordat.jepsen.workload;

import io.concordat.bytes.Bytes;
import io.concordat.jepsen.model.internal.Counter;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import io.concordat.jepsen.workload.CallWorkload.Answer;
import io.concordat.jepsen.workload.CallWorkload.Call;
import io.concordat.jepsen.workload.internal.RegisterService;
import io.concordat.services.ServiceLink;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import io.concordat.services.counter.CounterMessages;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** The workloads that come with Concordat. */
public final class ClusterWorkloads {
    public static final List<String> NAMES = List.of("counter", "lock", "shared-lock", "permits", "register");

    private static final int COUNTERS = 3;
    private static final int VALUES = 5;
    /** Operations without an answer stay open to the end of the history: new registers keep them few. */
    private static final long OPERATIONS_PER_REGISTER = 200;

    private static final int REGISTERS_AT_ONCE = 2;

    private ClusterWorkloads() {}

    /** A new one; throws {@link IllegalArgumentException} that names them all. */
    public static ClusterWorkload named(String name) {
        return switch (name) {
            case "counter" -> counter();
            case "lock" -> new LockWorkload(LockWorkload.Kind.EXCLUSIVE);
            case "shared-lock" -> new LockWorkload(LockWorkload.Kind.SHARED);
            case "permits" -> new LockWorkload(LockWorkload.Kind.PERMITS);
            case "register" -> register();
            default -> throw new IllegalArgumentException("there is no workload '" + name + "'; there are " + NAMES);
        };
    }

    private static Call read(long key) {
        return new Call("read", key, null, true);
    }

    private static List<Call> reads(long last) {
        return LongStream.rangeClosed(0, last).mapToObj(ClusterWorkloads::read).toList();
    }

    /**
     * Adds 1 to a few counters, with and without reading the sum, and reads them. Half of the adds go to a counter of
     * their own. In a shared counter an add without an answer can replace one that was acknowledged and lost; here it
     * cannot.
     */
    private static ClusterWorkload counter() {
        AtomicLong last = new AtomicLong(COUNTERS - 1);
        return new CallWorkload(
                "counter",
                CounterMessages.SERVICE,
                Counter.from(0),
                "counter",
                random -> {
                    long key = random.nextInt(COUNTERS);
                    return switch (random.nextInt(10)) {
                        case 0, 1 -> new Call("add-and-get", key, 1L, false);
                        case 2 -> new Call("add", key, 1L, false);
                        case 3, 4, 5 -> new Call("add", last.incrementAndGet(), 1L, false);
                        default -> read(key);
                    };
                },
                () -> reads(last.get()),
                session -> {
                    CounterClient counters = CounterClient.mounted(session);
                    return call -> perform(counters, call);
                });
    }

    private static Answer perform(CounterClient counters, Call call) throws InterruptedException {
        String name = "jepsen-" + call.key();
        CounterResult result = CallWorkload.await(call.readOnly() ? counters.get(name) : counters.add(name, 1));
        if (result instanceof CounterResult.Value value) {
            return new Answer.Ok(
                    switch (call.f()) {
                        case "read" -> value.value();
                        case "add" -> 1L;
                        default -> List.of(1L, value.value());
                    });
        }
        return result instanceof CounterResult.Refused refused
                ? new Answer.Refused(refused.code())
                : new Answer.Unknown(((CounterResult.Unknown) result).message());
    }

    /** Reads, writes and compare-and-sets of few values, on one register after the other. */
    private static ClusterWorkload register() {
        AtomicLong operations = new AtomicLong();
        return new CallWorkload(
                "register",
                RegisterService.NAME,
                new Register(0L, true),
                "cas-register",
                random -> {
                    long all = operations.getAndIncrement() / OPERATIONS_PER_REGISTER;
                    long key = all / REGISTERS_AT_ONCE * REGISTERS_AT_ONCE + random.nextInt(REGISTERS_AT_ONCE);
                    long value = random.nextInt(VALUES);
                    return switch (random.nextInt(10)) {
                        case 0, 1, 2 -> new Call("write", key, value, false);
                        case 3, 4, 5 -> new Call("cas", key, List.of((long) random.nextInt(VALUES), value), false);
                        default -> read(key);
                    };
                },
                () -> reads(operations.get() / OPERATIONS_PER_REGISTER + REGISTERS_AT_ONCE),
                session -> {
                    ServiceLink registers = session.service(RegisterService.NAME);
                    return call -> perform(registers, call);
                });
    }

    private static Answer perform(ServiceLink registers, Call call) throws InterruptedException {
        if (call.readOnly()) {
            return Answer.of(
                    CallWorkload.await(registers.query(Bytes.utf8("" + call.key()))),
                    value -> Long.valueOf(value.toUtf8()));
        }
        String values = call.value() instanceof List<?> pair ? pair.get(0) + " " + pair.get(1) : "" + call.value();
        return Answer.of(
                CallWorkload.await(registers.submit(Bytes.utf8(call.f() + " " + call.key() + " " + values))),
                reply -> reply.equals(RegisterService.DONE) ? call.value() : Register.DIFFERENT);
    }
}
