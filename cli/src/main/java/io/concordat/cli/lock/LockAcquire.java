package io.concordat.cli.lock;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.proof.WriteOptions;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.error.ErrorCode;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockEvent;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes a lock for a session that outlives the command. */
@Command(
        name = "acquire",
        description = "Take a lock for a session that outlives this command, and print the lock's fence. Only"
                + " `lock renew` renews the lock afterwards.")
final class LockAcquire implements Callable<Integer> {
    private static final Duration LONGEST_WAIT = Duration.ofDays(36_500);

    @Parameters(paramLabel = "NAME")
    private String name = "";

    @Option(
            names = "--session",
            paramLabel = "S",
            description = "The session that will hold the lock (default: a new session, whose id is printed).")
    private @Nullable String session;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "How long the lock is held unless it is renewed (default 10s).")
    private Duration ttl = Duration.ofSeconds(10);

    @Mixin
    private LockCalls.LockMode mode = new LockCalls.LockMode();

    @Mixin
    private WriteOptions write = new WriteOptions();

    @Override
    public Integer call() {
        mode.need();
        ClientOptions target = write.target;
        if (ttl.isZero()) {
            throw CommandFailed.usage("the time to live must be positive", "--ttl 1s or more");
        }
        String named = session;
        SessionFile file = named == null
                ? SessionFile.create(target.directory(), ttl)
                : SessionFile.read(target.directory(), named);
        try (ClusterConnection connection = write.connect()) {
            LockCalls calls = new LockCalls(connection.client(), ClientOptions.SESSION, target.timeout());
            CompletableFuture<ClientSession> holder =
                    file == null ? null : file.open(connection.client(), target.timeout());
            // A session opened for this lock is of no use without it.
            CompletableFuture<ClientSession> unused = named == null ? holder : null;
            Thread hook = new Thread(() -> close(calls, unused), "leave-the-queue");
            Runtime.getRuntime().addShutdownHook(hook);
            boolean held = false;
            try {
                ClientSession opened = holder == null ? null : ClientOptions.awaitRead(holder, target.timeout());
                if (opened != null) {
                    SessionFile.requireLasts(opened, ttl);
                }
                LockOwner owner = named != null
                        ? LockCalls.owner(named)
                        : new LockOwner(Objects.requireNonNull(opened).id(), Bytes.EMPTY);
                long began = System.nanoTime();
                long limit =
                        mode.wait == null ? LockCommand.FOR_EVER : Math.min(mode.wait.toNanos(), LockCommand.LONGEST);
                LockReply reply =
                        calls.ask(new LockCommand.Acquire(Bytes.utf8(name), owner, mode.need(), ttl.toNanos(), limit));
                boolean queued = reply instanceof LockReply.Queued;
                if (queued) {
                    // During the wait the session acknowledges the reply, and then the nodes no longer sign it.
                    write.saveReceipt(connection, calls.session().id());
                }
                Hold hold = hold(calls, reply, began);
                if (opened != null) {
                    // During a wait the session is renewed by a timer, so a part of its life may have passed.
                    hold = hold.atMost(opened.timeToLive().dividedBy(queued ? 2 : 1));
                }
                if (named == null && file != null && opened != null) {
                    file.write(opened);
                }
                show(owner.session().toHex(), hold);
                held = true;
                if (!queued) {
                    write.saveReceipt(connection, calls.session().id());
                }
            } finally {
                ClientOptions.removeHook(hook);
                close(calls, held ? null : unused);
            }
        }
        return 0;
    }

    /** Leaves the queue and ends the sessions that are of no more use. */
    private static void close(LockCalls calls, @Nullable CompletableFuture<ClientSession> unused) {
        LockCalls.close(unused);
        calls.close();
    }

    private record Hold(long fence, int holds, long nanos) {
        Hold atMost(Duration time) {
            return new Hold(fence, holds, Math.min(nanos, time.toNanos()));
        }
    }

    /** Waits in the queue if the lock is not free. */
    private Hold hold(LockCalls calls, LockReply reply, long began) {
        if (reply instanceof LockReply.Held held) {
            return new Hold(held.fence(), held.holds(), held.deadline() - held.clusterNanos());
        } else if (!(reply instanceof LockReply.Queued queued)) {
            throw LockCalls.failure(reply, name);
        } else {
            Duration left = mode.wait == null
                    ? LONGEST_WAIT
                    : mode.wait.minusNanos(System.nanoTime() - began).plus(write.target.timeout());
            LockEvent event = ClientOptions.await(calls.event(queued.ticket()), left);
            if (event instanceof LockEvent.Granted granted) {
                return new Hold(granted.fence(), granted.holds(), granted.deadline() - granted.clusterNanos());
            }
            throw new CommandFailed(ErrorCode.LOCK_BUSY, name + " was not free in time", "");
        }
    }

    private void show(String id, Hold hold) {
        long millis = hold.nanos / 1_000_000;
        write.output.line(
                Json.object("name", name, "fence", hold.fence, "session", id, "holds", hold.holds, "ttlMillis", millis),
                name + " held: fence " + hold.fence + ", session " + id + ", " + millis + " ms"
                        + (hold.holds > 1 ? ", " + hold.holds + " times" : ""));
    }
}
