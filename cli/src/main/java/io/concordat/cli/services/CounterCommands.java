package io.concordat.cli.services;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.DoubtfulArguments;
import io.concordat.cli.internal.MemberArgument;
import io.concordat.cli.internal.Output;
import io.concordat.cli.proof.WriteOptions;
import io.concordat.error.ErrorCode;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import io.concordat.services.counter.CounterMessages.CounterList;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Counters of the cluster. */
@Command(
        name = "counter",
        description = "Read and change replicated 64-bit counters.",
        footer = {
            "",
            "Examples:",
            "  concordat counter add hits",
            "  concordat counter add hits -5",
            "  concordat counter add logins/alice --window 10m",
            "  concordat counter cas hits 42 43 -o json",
            "  concordat counter add hits --receipt hits.json && concordat verify hits.json --keys my/cluster.toml"
        })
public final class CounterCommands {
    @Command(name = "get", description = "Read a counter. A counter that was never written is 0.")
    int get(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--from",
                            paramLabel = "NODE",
                            description = "Let the node with this number or name answer, even if it is not the"
                                    + " leader. It may be a read replica. The read is still linearizable.")
                    @Nullable
                    String from,
            @Mixin ClientOptions target,
            @Mixin Output output) {
        try (ClusterConnection connection = target.connect()) {
            int node = from == null ? 0 : target.member(connection, from, MemberArgument::numberToRead);
            CounterClient counters = CounterClient.mounted(target.reader(connection, node));
            CounterResult result = ClientOptions.await(counters.get(name), target.timeout());
            if (result instanceof CounterResult.Unknown unknown) {
                // A read changes nothing: without an answer it certainly had no effect.
                throw new CommandFailed(ErrorCode.NO_QUORUM, unknown.message(), "");
            }
            return show(name, result, output);
        }
    }

    @Command(name = "add", description = "Add N to a counter (default 1; may be negative), and print the new value.")
    int add(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "N", arity = "0..1", defaultValue = "1") long delta,
            @Option(
                            names = "--expire",
                            paramLabel = "TIME",
                            description = "In the same command, let the counter expire after TIME; 0s means never.")
                    @Nullable
                    Duration expire,
            @Option(
                            names = "--window",
                            paramLabel = "TIME",
                            description = "Like --expire, but keep the counter's expiry if it already has one.")
                    @Nullable
                    Duration window,
            @Mixin WriteOptions options) {
        if (expire != null && window != null) {
            throw CommandFailed.usage("--expire and --window exclude each other", "one of them");
        }
        if (window != null) {
            return write(name, options, counters -> counters.addInWindow(name, delta, window));
        }
        return write(
                name,
                options,
                counters -> expire == null ? counters.add(name, delta) : counters.addAndExpire(name, delta, expire));
    }

    @Command(name = "set", description = "Set a counter, and print the new value.")
    int set(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "N") long value,
            @Mixin WriteOptions options) {
        return write(name, options, counters -> counters.set(name, value));
    }

    @Command(
            name = "cas",
            description = "Set a counter to NEW if its value is OLD. Otherwise print its value, and exit with 5.")
    int cas(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "OLD") long expected,
            @Parameters(paramLabel = "NEW") long value,
            @Mixin WriteOptions options) {
        return write(name, options, counters -> counters.compareAndSet(name, expected, value));
    }

    @Command(name = "delete", description = "Reset a counter to 0, and print the previous value.")
    int delete(@Parameters(paramLabel = "NAME") String name, @Mixin WriteOptions options) {
        return write(name, options, counters -> counters.delete(name));
    }

    @Command(
            name = "expire",
            description = "Delete a counter after TIME; 0s means never. A counter at 0 has no expiry.")
    int expire(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "TIME") Duration time,
            @Mixin WriteOptions options) {
        return write(name, options, counters -> counters.expire(name, time));
    }

    @Command(name = "ls", description = "List the counters whose value is not 0, one per line.")
    int list(
            @Parameters(
                            paramLabel = "PREFIX",
                            arity = "0..1",
                            defaultValue = "",
                            description = "List only the names that begin with PREFIX.")
                    String prefix,
            @Mixin ClientOptions target,
            @Mixin Output output) {
        DoubtfulArguments.noteStar(prefix);
        try (ClusterConnection connection = target.connect()) {
            CounterClient counters = CounterClient.mounted(target.reader(connection, 0));
            Bytes after = Bytes.EMPTY;
            CounterList page;
            do {
                page = ClientOptions.await(counters.list(prefix, after), target.timeout());
                for (CounterList.Entry entry : page.entries()) {
                    after = entry.name();
                    Map<String, Object> object = Json.object("name", after.toUtf8(), "value", entry.value());
                    String expires = "";
                    if (entry.remainingNanos() != 0) {
                        long millis = entry.remainingNanos() / 1_000_000;
                        object.put("expiresInMillis", millis);
                        expires = ", expires in " + millis + "ms";
                    }
                    output.line(object, after.toUtf8() + " = " + entry.value() + expires);
                }
            } while (page.more());
            return 0;
        }
    }

    private static int write(
            String name, WriteOptions options, Function<CounterClient, CompletableFuture<CounterResult>> command) {
        ClientOptions target = options.target;
        try (ClusterConnection connection = options.connect()) {
            return target.inSession(connection, (session, link) -> {
                CounterResult result =
                        ClientOptions.await(command.apply(CounterClient.mounted(link)), target.timeout());
                try {
                    return show(name, result, options.output);
                } finally {
                    if (executed(result)) {
                        options.saveReceipt(connection, session.id());
                    }
                }
            });
        }
    }

    /** Whether the group has executed it. A refusal by the counter itself is a result like any other. */
    private static boolean executed(CounterResult result) {
        return result instanceof CounterResult.Value
                || (result instanceof CounterResult.Refused refused
                        && CommandFailed.of(refused.code(), "").exit() == ErrorCode.CAS_MISMATCH.exit());
    }

    private static int show(String name, CounterResult result, Output output) {
        if (result instanceof CounterResult.Value value) {
            output.line(Json.object("name", name, "value", value.value()), name + " = " + value.value());
            return 0;
        }
        if (result instanceof CounterResult.Unknown unknown) {
            throw new CommandFailed(ErrorCode.TIMEOUT, unknown.message(), "");
        }
        CounterResult.Refused refused = (CounterResult.Refused) result;
        CommandFailed failure = CommandFailed.of(refused.code(), refused.message());
        Long found = refused.found();
        if (found == null || failure.exit() != ErrorCode.CAS_MISMATCH.exit()) {
            throw failure;
        }
        Map<String, Object> object = Json.object("name", name, "value", found, "error", refused.code());
        output.line(object, name + " = " + found + " (" + refused.code() + ")");
        return output.failed(failure);
    }
}
