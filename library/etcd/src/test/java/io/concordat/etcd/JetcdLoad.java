package io.concordat.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.sun.management.OperatingSystemMXBean;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * The load of checks/acceptance/run etcd-speed: puts and linearizable reads of 16 keys, in a closed loop. It prints one
 * JSON line for each pass and load. Arguments: URLs with commas between them, passes, and the seconds of each load.
 */
public final class JetcdLoad {
    private static final int KEYS = 16;
    private static final ByteSequence VALUE = ByteSequence.from(new byte[256]);

    private final Function<ByteSequence, CompletableFuture<?>> call;
    private final CountDownLatch ended;
    private final AtomicBoolean ending = new AtomicBoolean();
    private final LongAdder answered = new LongAdder();
    private final LongAdder failed = new LongAdder();

    private JetcdLoad(Function<ByteSequence, CompletableFuture<?>> call, int outstanding) {
        this.call = call;
        this.ended = new CountDownLatch(outstanding);
        for (int slot = 0; slot < outstanding; slot++) {
            repeat(ByteSequence.from("key-" + slot % KEYS, US_ASCII));
        }
    }

    public static void main(String[] args) throws InterruptedException {
        int seconds = Integer.parseInt(args[2]);
        try (Client client = Client.builder().endpoints(args[0].split(",", -1)).build()) {
            KV store = client.getKVClient();
            for (int pass = 1; pass <= Integer.parseInt(args[1]); pass++) {
                for (int outstanding : List.of(1, 64, 1_024)) {
                    new JetcdLoad(key -> store.put(key, VALUE), outstanding).measure(pass, "put", seconds);
                }
                for (int outstanding : List.of(64, 1_024)) {
                    new JetcdLoad(store::get, outstanding).measure(pass, "read", seconds);
                }
            }
        }
        System.exit(0);
    }

    private void repeat(ByteSequence key) {
        CompletableFuture<?> unused = call.apply(key).whenComplete((reply, failure) -> {
            (failure == null ? answered : failed).increment();
            if (failure != null || ending.get()) {
                ended.countDown();
            } else {
                repeat(key);
            }
        });
    }

    private void measure(int pass, String kind, int seconds) throws InterruptedException {
        long outstanding = ended.getCount();
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        // It ends early only if all calls fail. The first second lets the load settle.
        boolean broken = ended.await(1, TimeUnit.SECONDS);
        long before = answered.sum();
        long cpu = system.getProcessCpuTime();
        long began = System.nanoTime();
        broken |= ended.await(seconds, TimeUnit.SECONDS);
        long calls = answered.sum() - before;
        double cpuMicros = (system.getProcessCpuTime() - cpu) / 1e3;
        double rate = calls * 1e9 / (System.nanoTime() - began);
        ending.set(true);
        broken |= !ended.await(1, TimeUnit.MINUTES);
        System.out.printf(
                Locale.ROOT,
                "{\"pass\":%d,\"load\":\"%s\",\"outstanding\":%d,\"perSecond\":%.0f,\"clientCpuMicros\":%.0f,"
                        + "\"failed\":%d}%n",
                pass,
                kind,
                outstanding,
                rate,
                cpuMicros / Math.max(1, calls),
                broken ? outstanding : failed.sum());
    }
}
