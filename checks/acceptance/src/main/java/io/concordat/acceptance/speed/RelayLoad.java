package io.concordat.acceptance.speed;

import example.Payments;
import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.node.internal.member.HostedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Measures how far the relay of {@link Payments} trails its bookings, on three members in this process. */
public final class RelayLoad {
    private static final String GROUP = "payments";
    private static final long SECOND = 1_000_000_000;

    private final boolean failing;
    private final AtomicLong booked = new AtomicLong();
    private final AtomicLong calls = new AtomicLong();
    private final Set<Long> gaugeValues = new HashSet<>();

    // Guarded by this.
    private final Queue<Sample> awaited = new ArrayDeque<>();
    private final List<Long> delays = new ArrayList<>();
    private long delivered;
    private long gaps;

    private record Sample(long booking, long nanos) {}

    private RelayLoad(boolean failing) {
        this.failing = failing;
    }

    /** Takes the cluster's directory, the number of outstanding transfers or "failing", and the seconds of load. */
    public static void main(String[] args) throws Exception {
        RelayLoad load = new RelayLoad(args[1].equals("failing"));
        List<Node> nodes = new ArrayList<>();
        try {
            for (int member = 1; member <= 3; member++) {
                Node node = Concordat.node(Path.of(args[0], "node-" + member))
                        .host(GROUP, Concordat.onDisk(Payments::new))
                        .start();
                nodes.add(node);
                Payments.RELAY.start(node, GROUP, load.failing ? 1 : 500, load::receive);
            }
            Node first = nodes.get(0);
            first.group(GROUP, Payments.CODEC)
                    .within(Duration.ofMinutes(1))
                    .submit(transfer(0))
                    .get();
            Node leader = nodes.get(Math.max(1, first.status(GROUP).leader()) - 1);
            load.run(leader, load.failing ? 1_024 : Integer.parseInt(args[1]), Integer.parseInt(args[2]));
        } finally {
            nodes.forEach(Node::close);
        }
    }

    private static Payments.Request.Transfer transfer(long i) {
        return new Payments.Request.Transfer("id-" + i, Payments.WORLD, "account-" + i % 100, 1, "rent");
    }

    private void run(Node leader, int outstanding, int seconds) throws InterruptedException {
        var payments = leader.group(GROUP, Payments.CODEC).within(Duration.ofMinutes(1));
        Semaphore room = new Semaphore(outstanding);
        long began = System.nanoTime();
        int samples = 0;
        for (long i = 1; arrivedSamples() < seconds; i++) {
            long elapsed = System.nanoTime() - began;
            if (elapsed > (seconds + 60) * SECOND) {
                throw new IllegalStateException("the relay trails by more than a minute");
            }
            if (samples < Math.min(seconds, elapsed / SECOND)) {
                samples++;
                sample(leader);
            }
            if (failing) {
                TimeUnit.NANOSECONDS.sleep(i * SECOND / 40 - elapsed);
            }
            room.acquire();
            var unused = payments.submit(transfer(i)).whenComplete((reply, refusal) -> {
                if (reply instanceof Payments.Reply.Booked booking) {
                    booked.accumulateAndGet(booking.number(), Math::max);
                }
                room.release();
            });
        }
        report(System.nanoTime() - began);
    }

    private synchronized void sample(Node leader) {
        awaited.add(new Sample(booked.get(), System.nanoTime()));
        var metrics = ((HostedNode) leader).metrics().get(GROUP);
        gaugeValues.add(metrics == null ? 0 : metrics.getMachineOrDefault("outbox.notices.oldest", 0));
    }

    private synchronized int arrivedSamples() {
        while (!awaited.isEmpty() && awaited.element().booking <= delivered) {
            delays.add((System.nanoTime() - awaited.remove().nanos) / 1_000_000);
        }
        return delays.size();
    }

    private void receive(String origin, SortedMap<Long, ?> batch) throws IOException, InterruptedException {
        Thread.sleep(2);
        if (failing && calls.incrementAndGet() % 100 == 0) {
            throw new IOException("every hundredth call fails");
        }
        synchronized (this) {
            for (long number : batch.tailMap(delivered + 1).keySet()) {
                gaps += number - delivered - 1;
                delivered = number;
            }
            arrivedSamples();
        }
    }

    private synchronized void report(long nanos) {
        System.out.printf(
                Locale.ROOT,
                "{\"bookedPerSecond\":%d,\"delivered\":%d,\"gaps\":%d,\"lastDelayMillis\":%d,"
                        + "\"medianDelayMillis\":%d,\"longestDelayMillis\":%d,\"gaugeValues\":%d}%n",
                booked.get() * SECOND / nanos,
                delivered,
                gaps,
                delays.get(delays.size() - 1),
                delays.stream().sorted().toList().get(delays.size() / 2),
                Collections.max(delays),
                gaugeValues.size());
    }
}
