package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.protocol.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Four sites with round trips of 300 ms and 2 MiB/s in each direction between two of them. */
@Tag("slow")
class WideAreaTest {
    private static final long LATENCY_NANOS = 150_000_000;
    private static final long BYTES_PER_SECOND = 2 << 20;
    private static final int REQUESTS = 50;
    private static final int BUNDLE_BYTES = 100_000;

    private final TestGroup group = new TestGroup(4);
    private final List<Arriving> underWay = new ArrayList<>();
    private final TreeMap<String, Long> busyUntil = new TreeMap<>();
    private long bytesSent;
    private boolean cutOff;

    private record Arriving(long at, TestGroup.Flight flight) {}

    @Test
    void F10_aSteadyRateIsAgreedOnAndSentOnce() {
        group.settle();
        group.lose(this::sent);
        for (int request = 0; request < REQUESTS; request++) {
            request(request);
            run(200);
        }
        run(2_000);

        assertThat(group.all).allSatisfy(m -> assertThat(m.view()).isZero());
        assertThat(group.all).allSatisfy(m -> assertThat(
                        m.applied.stream().mapToLong(b -> b.bundles().size()).sum())
                .isEqualTo(REQUESTS));
        assertThat(bytesSent).isLessThan(3 * REQUESTS * BUNDLE_BYTES * 5 / 4);
    }

    @Test
    void F10_aReplicaThatLacksTenMegabytesCatchesUp() {
        group.settle();
        group.lose(flight -> (cutOff && (flight.from() == 4 || flight.to() == 4)) || sent(flight));
        cutOff = true;
        for (int request = 0; request < 2 * REQUESTS; request++) {
            request(request);
            run(200);
        }
        cutOff = false;
        run(25_000);

        assertThat(group.member(4).executed()).isEqualTo(group.member(1).executed());
    }

    private void request(int number) {
        Bytes name = new ByteWriter(16).u64(0).u64(number).toBytes();
        Bundle bundle = Bundle.commands(
                new Bundle.Identity(TestSignatures.CONTEXT.cluster(), 0, name, Hash.ZERO.bytes()),
                1,
                List.of(Bytes.wrap(new byte[BUNDLE_BYTES])),
                0,
                0,
                text -> Bytes.EMPTY);
        group.member(1).step(new Event.Proposed(number, TestMember.DATE, List.of(bundle)));
    }

    /** Takes each message from the group and delivers it later. */
    private boolean sent(TestGroup.Flight flight) {
        long bytes = 300
                + flight.message().payload().stream().mapToLong(Bytes::length).sum();
        bytesSent += bytes;
        String link = flight.from() + "-" + flight.to() + flight.message().lane();
        long free = Math.max(group.now, busyUntil.getOrDefault(link, 0L)) + bytes * 1_000_000_000L / BYTES_PER_SECOND;
        busyUntil.put(link, free);
        underWay.add(new Arriving(free + LATENCY_NANOS, flight));
        return true;
    }

    private void run(long millis) {
        for (long done = 0; done < millis; done += 10) {
            group.now += 10_000_000;
            group.all.forEach(m -> m.step(new Event.Tick()));
            group.settle();
            List<Arriving> due =
                    underWay.stream().filter(a -> a.at() <= group.now).toList();
            underWay.removeAll(due);
            due.forEach(a -> group.deliver(a.flight()));
            group.settle();
        }
    }
}
