package io.concordat.acceptance.operator;

import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Two writers and a reader, which call through the remote client or a member's own. No call may fail, unless its
 * member is stopped. Then the remote client repeats it under the same request id.
 */
final class Tellers {
    private static final int PAUSE_MILLIS = 400;
    private static final int ACCOUNTS = 20;

    /** A repeat must be executed before its id expires, even if it takes all the time that it has. */
    private static final Duration REPEATS_WITHIN =
            Bank.RETENTION.minus(Patience.LIMIT).dividedBy(2);

    private record Sent(Branch branch, Journal journal, Bank.Payment payment, long atNanos) {}

    interface Work {
        void run() throws Exception;
    }

    private final Site site;
    private final ReadWriteLock calls = new ReentrantReadWriteLock(true);
    private final List<Thread> threads;
    private volatile int idleSteps;
    private volatile boolean over;

    Tellers(Site site) {
        this.site = site;
        threads = IntStream.range(0, 3)
                .mapToObj(number -> new Thread(() -> serve(number), "teller-" + number))
                .toList();
    }

    void start() {
        threads.forEach(Thread::start);
    }

    void stop() throws InterruptedException {
        over = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** No call is in progress while {@code work} runs. */
    void pauseFor(Work work) throws Exception {
        Lock all = calls.writeLock();
        all.lock();
        try {
            work.run();
        } finally {
            all.unlock();
        }
    }

    /** Quiet groups fall asleep, and take other paths than busy ones. */
    void idleFor(int steps) throws Exception {
        pauseFor(() -> idleSteps = steps);
    }

    boolean isIdle() {
        return idleSteps > 0;
    }

    void stepEnded() throws Exception {
        if (isIdle()) {
            idleFor(idleSteps - 1);
        }
    }

    private void serve(int number) {
        Random random = new Random(number);
        Deque<Sent> recent = new ArrayDeque<>();
        while (!over) {
            try {
                Thread.sleep(PAUSE_MILLIS);
                callOnce(number == 0, random, recent);
            } catch (InterruptedException e) {
                return;
            } catch (ExecutionException | RuntimeException e) {
                site.findings.fault("call", e);
            }
        }
    }

    private void callOnce(boolean reads, Random random, Deque<Sent> recent)
            throws InterruptedException, ExecutionException {
        Lock one = calls.readLock();
        one.lock();
        try {
            List<Branch> open = site.branches.open();
            if (isIdle() || open.isEmpty()) {
                return;
            }
            Branch branch = random.nextBoolean() ? site.branches.bank : pick(open, random);
            Member member = pick(site.members(), random);
            if (reads) {
                read(branch, member, random.nextBoolean());
            } else {
                recent.removeIf(sent -> System.nanoTime() - sent.atNanos() > REPEATS_WITHIN.toNanos()
                        || !open.contains(sent.branch())
                        || !sent.journal().equals(sent.branch().journal()));
                Sent sent = recent.isEmpty() || random.nextInt(8) > 0 ? newPayment(branch, random) : recent.element();
                recent.add(sent);
                write(sent, member, random.nextBoolean());
            }
            site.findings.count("calls");
        } finally {
            one.unlock();
        }
    }

    private Sent newPayment(Branch branch, Random random) {
        Bank.Payment payment = new Bank.Payment(
                site.newName("payment"),
                random.nextInt(ACCOUNTS),
                random.nextInt(ACCOUNTS),
                random.nextInt(1_000),
                random.nextInt(5) == 0 ? random.nextInt(6_000) : 0);
        return new Sent(branch, branch.journal(), payment, System.nanoTime());
    }

    private interface Call {
        void through(TypedGroup<Bank.Request, Object> group) throws InterruptedException, ExecutionException;
    }

    private void write(Sent sent, Member member, boolean local) throws InterruptedException, ExecutionException {
        site.transfers.wrote(Transfers.LOG_BYTES_PER_PAYMENT);
        Call pay = group -> sent.journal()
                .replied(group.call(sent.payment()).get(), sent.payment().id());
        if (!local || !inMember(member, sent.branch(), pay)) {
            pay.through(sent.branch().group());
        }
    }

    private void read(Branch branch, Member member, boolean local) throws InterruptedException, ExecutionException {
        Journal journal = branch.journal();
        long least = journal.acknowledged();
        Bank.Audit audit = new Bank.Audit(false);
        Call ownReads = group -> {
            long seen = journal.checked(group.call(audit).get(), least).serial();
            journal.checked(group.callStale(audit, group.position()).get(), seen);
        };
        Call remoteRead = group -> journal.checked(group.call(audit).get(), least);
        Node node = member.node;
        boolean answered = local
                ? inMember(member, branch, ownReads)
                : node != null
                        && !site.votes(member)
                        && unlessGone(member, node, () -> branch.group().readingAt(member.id), remoteRead);
        if (!answered) {
            remoteRead.through(branch.group());
        }
    }

    private boolean inMember(Member member, Branch branch, Call call) throws InterruptedException {
        Node node = member.node;
        return node != null
                && unlessGone(
                        member, node, () -> node.group(branch.name, Bank.CODEC).within(Patience.LIMIT), call);
    }

    /** Returns false if the member is not ready, or is stopped or removed meanwhile. */
    private boolean unlessGone(Member member, Node node, Supplier<TypedGroup<Bank.Request, Object>> group, Call call)
            throws InterruptedException {
        if (!node.ready()) {
            return false;
        }
        try {
            call.through(group.get());
            return true;
        } catch (ExecutionException | RuntimeException e) {
            site.findings.log("-- a call to " + member + " has failed: " + e);
            if (node.equals(member.node)
                    && site.configuration().roster().member(member.id).isPresent()) {
                site.findings.fault("call", e);
            }
            return false;
        }
    }

    private static <T> T pick(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }
}
