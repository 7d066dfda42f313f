package io.concordat.engine.internal.execution.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.internal.ServedRequest;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which time and which kind a call is charged with. */
class CallTimerTest {
    private static final long MILLI = 1_000_000;
    private static final Bytes CLIENT = Bytes.utf8("a key");

    private long millis;
    private long pausedMillis;
    private final List<TimedCall> calls = new ArrayList<>();
    private final CallTimer timer = new CallTimer(() -> millis * MILLI, () -> pausedMillis, calls::add);

    private record Pay(String account) {}

    private record Declined(String reason) {}

    private enum Light {
        RED
    }

    private void call(String method, Runnable work) {
        timer.begin(method.equals("apply") ? CLIENT : null);
        work.run();
        timer.end(method, CLIENT, false, 0);
    }

    private void collect(long duration) {
        millis += duration;
        pausedMillis += duration;
    }

    @Test
    void neitherIdleTimeNorGarbageCollectionIsCharged() {
        call("apply", () -> millis += 3);
        call("apply", () -> {
            millis += 5;
            collect(800);
        });
        call("settled", () -> {});
        collect(400);
        millis += 1_000;
        call("apply", () -> millis += 7);
        assertThat(calls).map(call -> call.nanos() / MILLI).containsExactly(3L, 5L, 0L, 7L);
    }

    @Test
    void aStalledStoreIsNotBlamedOnTheCallThatMadeItWrite() {
        timer.begin(null);
        millis += 901;
        timer.end("nextDeadline", null, false, 900 * MILLI);
        assertThat(calls)
                .map(call -> call.kind().method() + " " + call.nanos() / MILLI)
                .containsExactly("store.write 900", "nextDeadline 1");
    }

    @Test
    void denseStaleReadsAreSampledButARareScanAmongThemIsNot() {
        for (int i = 1; i <= 10_000; i++) {
            boolean scan = i % 5_000 == 0;
            timer.begin(null);
            ServedRequest.note(scan ? Light.RED : "a lookup", null);
            millis += scan ? 300 : 0;
            timer.end("query", TimedCall.LOCAL, false, 0);
        }
        assertThat(calls).hasSizeLessThan(1_000);
        assertThat(calls.stream().mapToInt(TimedCall::weight).sum()).isBetween(10_000 - ReadSampling.PERIOD, 10_000);
        assertThat(calls)
                .filteredOn(call -> call.nanos() > 0)
                .map(TimedCall::weight)
                .containsExactly(1, 1);
    }

    @Test
    void labelsNameKindsAndNoValues() {
        call("apply", () -> ServedRequest.note(new Pay("alice"), new Declined("poor")));
        call("apply", () -> {});
        call("apply", () -> ServedRequest.note("alice", Light.RED));
        call("query", () -> ServedRequest.note(Light.RED, new Declined("poor")));
        ServedRequest.note(new Pay("outside a call"), null);
        call("expire", () -> {});
        assertThat(calls)
                .map(call -> call.kind().labels("shop"))
                .map(labels -> labels.call() + labels.reply())
                .containsExactly("apply(Pay)Declined", "apply", "apply(String)", "query(RED)", "expire");
    }
}
