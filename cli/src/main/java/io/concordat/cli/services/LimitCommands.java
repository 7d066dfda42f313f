package io.concordat.cli.services;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.DoubtfulArguments;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.UnusedOptions;
import io.concordat.error.ErrorCode;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Listed;
import io.concordat.services.limiter.RateLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Rate limits of the cluster. */
@Command(
        name = "limit",
        description = "Use rate limits that all clients of the cluster share.",
        footer = {
            "",
            "Examples:",
            "  concordat limit take api --rate 10 --per 1s          at most ten a second, ten at once",
            "  concordat limit set 'tenant/*' --rate 100 --burst 20  for each name that begins with tenant/",
            "  concordat limit take tenant/7 || echo 'too many'     exit 5 when the limit is reached",
            "  concordat limit ls tenant/ -o json"
        })
public final class LimitCommands {
    /** A limit as options; without --rate the stored one applies. */
    static final class Limit {
        @Option(names = "--rate", paramLabel = "R", description = "The number of tokens per period.")
        private @Nullable Long rate;

        @Option(names = "--per", paramLabel = "TIME", description = "The period (default 1s).")
        private @Nullable Duration per;

        @Option(
                names = "--burst",
                paramLabel = "B",
                description = "The most tokens that can be taken at once (default: the rate).")
        private @Nullable Long burst;

        @Nullable
        RateLimit given() {
            Long tokens = rate;
            if (tokens == null) {
                if (burst != null) {
                    throw CommandFailed.usage("--burst needs --rate", "--rate R --per TIME --burst B");
                }
                if (per != null) {
                    UnusedOptions.note("--per", "without --rate");
                }
                return null;
            }
            try {
                return new RateLimit(
                        tokens, (per == null ? Duration.ofSeconds(1) : per).toNanos(), burst == null ? tokens : burst);
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw CommandFailed.usage(String.valueOf(e.getMessage()), "--rate 10 --per 1s --burst 20");
            }
        }
    }

    @Command(
            name = "take",
            description = "Take tokens if there are enough. Otherwise print when to try again, and exit with 5.")
    int take(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--cost",
                            paramLabel = "N",
                            defaultValue = "1",
                            description = "The number of tokens to take (default 1).")
                    long cost,
            @Mixin Limit limit,
            @Mixin ClientOptions target,
            @Mixin Output output) {
        positive(cost);
        RateLimit given = limit.given();
        return show(name, write(target, limiter -> limiter.take(name, cost, given)), output);
    }

    @Command(name = "peek", description = "Print what `take` would answer now, without taking any tokens.")
    int peek(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--cost",
                            paramLabel = "N",
                            defaultValue = "1",
                            description = "The number of tokens to take (default 1).")
                    long cost,
            @Mixin Limit limit,
            @Mixin ClientOptions target,
            @Mixin Output output) {
        positive(cost);
        RateLimit given = limit.given();
        return show(name, read(target, limiter -> limiter.peek(name, cost, given)), output);
    }

    @Command(name = "set", description = "Store a limit for a name, or for all names with a prefix (PREFIX*).")
    void set(
            @Parameters(paramLabel = "NAME|PREFIX*") String name,
            @Mixin Limit limit,
            @Mixin ClientOptions target,
            @Mixin Output output) {
        RateLimit given = limit.given();
        if (given == null) {
            throw CommandFailed.usage("which limit?", "--rate R [--per TIME] [--burst B]");
        }
        write(target, limiter -> limiter.store(name, given).thenApply(stored -> given));
        output.line(described(name, given), name + ": " + text(given));
    }

    @Command(name = "rm", description = "Remove a stored limit. Tokens that were already taken still count.")
    void remove(
            @Parameters(paramLabel = "NAME|PREFIX*") String name, @Mixin ClientOptions target, @Mixin Output output) {
        write(target, limiter -> limiter.remove(name).thenApply(removed -> name));
        output.line(Map.of("name", name, "removed", true), name + " has no limit of its own any more");
    }

    @Command(
            name = "ls",
            description = "List the stored limits, and the names that are in use with their remaining tokens.")
    void list(
            @Parameters(paramLabel = "PREFIX", arity = "0..1", defaultValue = "") String prefix,
            @Mixin ClientOptions target,
            @Mixin Output output) {
        DoubtfulArguments.noteStar(prefix);
        List<Map<String, Object>> rows = new ArrayList<>();
        try (ClusterConnection connection = target.connect()) {
            LimiterClient limiter = LimiterClient.mounted(target.readerOfThePresent(connection));
            Bytes after = Bytes.EMPTY;
            Listed page;
            do {
                page = ClientOptions.awaitRead(limiter.list(prefix, after), target.timeout());
                for (Listed.Entry entry : page.entries()) {
                    Map<String, Object> row = described(entry.name().toUtf8(), entry.limit());
                    row.put("inUse", entry.used());
                    row.put("remaining", entry.remaining());
                    row.put("resetAfterMillis", millis(entry.resetAfterNanos()));
                    rows.add(row);
                    after = entry.cursor();
                }
            } while (page.more());
        }
        output.list(rows);
    }

    private static void positive(long cost) {
        if (cost < 1) {
            throw CommandFailed.usage("--cost " + cost + " takes nothing", "--cost 1 or more");
        }
    }

    private static <T> T write(ClientOptions target, Function<LimiterClient, CompletableFuture<T>> command) {
        try (ClusterConnection connection = target.connect()) {
            return target.inSession(
                    connection,
                    (session, link) ->
                            ClientOptions.await(command.apply(LimiterClient.mounted(link)), target.timeout()));
        }
    }

    private static <T> T read(ClientOptions target, Function<LimiterClient, CompletableFuture<T>> query) {
        try (ClusterConnection connection = target.connect()) {
            LimiterClient limiter = LimiterClient.mounted(target.readerOfThePresent(connection));
            return ClientOptions.awaitRead(query.apply(limiter), target.timeout());
        }
    }

    private static int show(String name, Decision decision, Output output) {
        long retry = decision.retryAfterNanos() < 0 ? -1 : millis(decision.retryAfterNanos());
        Map<String, Object> object = Json.object("name", name, "allowed", decision.allowed());
        object.put("remaining", decision.remaining());
        object.put("retryAfterMillis", retry);
        object.put("resetAfterMillis", millis(decision.resetAfterNanos()));
        String when = retry < 0 ? "more than the burst" : "retry in " + retry + "ms";
        output.line(
                object,
                name + ": " + (decision.allowed() ? "allowed, " : "limit reached, " + when + ", ")
                        + decision.remaining() + " left");
        return decision.allowed() ? 0 : ErrorCode.LIMIT_REACHED.exit();
    }

    private static Map<String, Object> described(String name, RateLimit limit) {
        return Json.object(
                "name", name, "rate", limit.rate(), "perMillis", limit.perNanos() / 1e6, "burst", limit.burst());
    }

    private static String text(RateLimit limit) {
        return limit.rate() + " per "
                + Duration.ofNanos(limit.perNanos()).toString().substring(2).toLowerCase(Locale.ROOT)
                + ", at most " + limit.burst() + " at once";
    }

    /** Rounded up: a retry after so many milliseconds finds the token. */
    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos + 999_999);
    }
}
