package io.concordat.cli.lock;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.cli.proof.WriteOptions;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.error.ErrorCode;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockQuery;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.services.lock.LockMessages.LockView;
import io.concordat.services.lock.LockOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Locks of the cluster. */
@Command(
        name = "lock",
        description = "Use fair locks with fences. A session holds a lock for as long as it renews the lock."
                + " Without a subcommand, this is the same as `lock run`.",
        subcommands = {LockAcquire.class, LockRun.Run.class, LockLists.LockGraph.class},
        footer = {
            "",
            "Examples:",
            "  concordat lock backup -- ./backup.sh",
            "  concordat lock run backup --wait 0s -E 0 -- ./backup.sh",
            "  concordat lock acquire orders/42 --ttl 30s -o json",
            "  concordat lock release orders/42 --session 5f0c…",
            "  concordat lock graph -o mermaid"
        })
public final class LockCommands extends LockRun {
    @Command(
            name = "release",
            description = "Release one acquisition. The lock is free when all acquisitions are released.")
    int release(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--session", paramLabel = "S", description = "The session that holds the lock.") @Nullable
                    String session,
            @Option(
                            names = "--force",
                            description = "As an administrator, end the sessions that hold the lock. They lose"
                                    + " their other locks too. Each node logs which administrator has done"
                                    + " this.")
                    boolean force,
            @Mixin WriteOptions write) {
        if (force == (session != null)) {
            throw CommandFailed.usage("the holder to release is not specified", "--session S, or --force");
        }
        if (session == null) {
            return forceRelease(name, write);
        }
        LockCommand release = new LockCommand.Release(Bytes.utf8(name), LockCalls.owner(session), 0, 0);
        LockReply reply;
        try (ClusterConnection connection = write.connect()) {
            reply = ask(write, connection, release);
        }
        if (reply instanceof LockReply.Released released) {
            int holds = released.holds();
            write.output.line(
                    Json.object("name", name, "released", true, "holds", holds),
                    name + " released"
                            + (holds == 0 ? "" : ", still held " + (holds == 1 ? "once" : holds + " times")));
            return 0;
        }
        return refused(LockCalls.failure(reply, name), name, "released", write.output);
    }

    @Command(name = "renew", description = "Renew the lease. Its time to live starts again now.")
    int renew(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--session",
                            required = true,
                            paramLabel = "S",
                            description = "The session that holds the lock.")
                    String session,
            @Option(
                            names = "--ttl",
                            paramLabel = "TIME",
                            description = "The new time to live (default: the one with which the lock was acquired).")
                    @Nullable
                    Duration ttl,
            @Mixin WriteOptions write) {
        SessionFile file = SessionFile.read(write.target.directory(), session);
        Duration asked = ttl == null ? Duration.ZERO : ttl;
        LockCommand renew = new LockCommand.Renew(Bytes.utf8(name), LockCalls.owner(session), 0, asked.toNanos());
        long longestMillis = Long.MAX_VALUE;
        LockReply reply;
        try (ClusterConnection connection = write.connect()) {
            Duration timeout = write.target.timeout();
            if (file != null) {
                ClientSession holder = ClientOptions.awaitRead(file.open(connection.client(), timeout), timeout);
                SessionFile.requireLasts(holder, asked);
                longestMillis = holder.timeToLive().toMillis();
            }
            reply = ask(write, connection, renew);
        }
        if (reply instanceof LockReply.Held held) {
            long left = held.deadline() == Long.MAX_VALUE ? 0 : (held.deadline() - held.clusterNanos()) / 1_000_000;
            left = Math.min(left, longestMillis);
            write.output.line(
                    Json.object("name", name, "renewed", true, "fence", held.fence(), "ttlMillis", left),
                    name + " renewed for " + left + " ms");
            return 0;
        }
        return refused(LockCalls.failure(reply, name), name, "renewed", write.output);
    }

    @Command(name = "ls", description = "List the locks that are in use, with their holders and the number of waiters.")
    void ls(@Mixin ClientOptions where, @Mixin Output out) {
        new LockLists(where).all(out);
    }

    @Command(name = "info", description = "Show one lock, with its holders, their fences, and its queue in order.")
    void info(@Parameters(paramLabel = "NAME") String name, @Mixin ClientOptions where, @Mixin Output out) {
        new LockLists(where).one(name, out);
    }

    private static int forceRelease(String name, WriteOptions write) {
        Duration timeout = write.target.timeout();
        try (ClusterConnection connection = write.target.connectAsAdmin();
                LockClient locks = new LockClient(connection.client(), LockOptions.DEFAULTS.withTimeout(timeout))) {
            Administration administration = Administration.through(connection.client());
            List<String> ended = new ArrayList<>();
            for (LockView lock : ClientOptions.await(locks.ask(new LockQuery.Info(Bytes.utf8(name), 0)), timeout)
                    .locks()) {
                for (LockView.Holder holder : lock.holders()) {
                    Bytes session = holder.owner().session();
                    if (!ended.contains(session.toHex())) {
                        ClientOptions.await(administration.endSessions(session, timeout), timeout);
                        ended.add(session.toHex());
                    }
                }
            }
            write.output.line(
                    Json.object("name", name, "released", !ended.isEmpty(), "endedSessions", ended),
                    ended.isEmpty()
                            ? name + " is free already"
                            : name + " released; ended " + String.join(", ", ended));
            return 0;
        }
    }

    private static LockReply ask(WriteOptions write, ClusterConnection connection, LockCommand command) {
        LockCalls calls = new LockCalls(connection.client(), ClientOptions.SESSION, write.target.timeout());
        LockReply reply = calls.ask(command);
        write.saveReceipt(connection, calls.session().id());
        calls.close();
        return reply;
    }

    /** A refusal is a result too. */
    private static int refused(CommandFailed failure, String name, String what, Output out) {
        if (failure.exit() != ErrorCode.NOT_HELD.exit()) {
            throw failure;
        }
        out.line(Json.object("name", name, what, false), name + " not " + what);
        return out.failed(failure);
    }
}
