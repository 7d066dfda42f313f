package io.concordat.benchmark.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The load of a program on the shop that it embeds. */
public final class ShopLoad implements Workload {
    /** The system property that says what the shop stores: a constant of {@link ShopData}. */
    public static final String DATA = "benchmark.shop";

    /** The system property with the bytes of requests after which a peer takes a snapshot. */
    public static final String SNAPSHOT_BYTES = "benchmark.snapshot-bytes";

    private final ShopData data = ShopData.valueOf(System.getProperty(DATA));
    private final Member member;
    private final BooleanSupplier leads;

    /** Takes requests whether or not it leads. */
    public interface Member {
        CompletableFuture<Long> submit(Shop.Request request) throws Exception;
    }

    public ShopLoad(Member member, BooleanSupplier leads) {
        this.member = member;
        this.leads = leads;
    }

    /** Starts the member, serves until the input ends, and then ends the process. */
    public static void serve(Callable<ShopLoad> startMember) {
        LoadProcess.serve(Operation.WRITE, startMember::call);
    }

    @Override
    public void fill() throws Exception {
        int step = data.createdAtOnce;
        for (int next = 0; next < data.records; next += step) {
            int first = next;
            var unused = LoadProcess.patiently(
                    () -> create(first, step).get(RunningLoad.LONGEST_DRAIN.toSeconds(), TimeUnit.SECONDS),
                    System.nanoTime());
        }
    }

    private CompletableFuture<?> create(int first, int count) throws Exception {
        List<CompletableFuture<Long>> replies = new ArrayList<>();
        for (int number = first; number < first + count; number++) {
            replies.add(member.submit(data.create(number)));
        }
        return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public RunningLoad start(Operation operation, int connections, int outstanding) {
        return operation.arrives()
                ? RandomArrivals.start(outstanding, this::write)
                : ClosedLoop.ofThreads(1, outstanding, thread -> write());
    }

    @Override
    public CompletableFuture<Long> write() throws Exception {
        return member.submit(data.change(ThreadLocalRandom.current().nextInt(data.records)));
    }

    @Override
    public boolean leads() {
        return leads.getAsBoolean();
    }
}
