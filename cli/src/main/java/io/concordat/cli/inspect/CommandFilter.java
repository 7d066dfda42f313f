package io.concordat.cli.inspect;

import io.concordat.batch.Batch;
import io.concordat.cli.CommandFailed;
import io.concordat.node.Json;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that choose among the commands of a log. A command must match all of them. */
final class CommandFilter {
    private static final int SHORTEST_KEY = 8;

    @Option(names = "--from", paramLabel = "INDEX", description = "The first index to list.")
    long from = 1;

    @Option(names = "--to", paramLabel = "INDEX", description = "The last index to list.")
    long to = Long.MAX_VALUE;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Time.class,
            description = "Only commands that were proposed at or after this time, such as 2030-01-31T14:00:00Z.")
    private Instant since = Instant.MIN;

    @Option(
            names = "--before",
            paramLabel = "TIME",
            converter = Time.class,
            description = "Only commands that were proposed before this time.")
    private Instant before = Instant.MAX;

    @Option(
            names = "--client",
            paramLabel = "NAME|KEY",
            description = "Only the commands of this caller. The first 8 digits of a key suffice.")
    private @Nullable String client;

    @Option(names = "--grep", paramLabel = "TEXT", description = "Only commands whose JSON contains this text.")
    private @Nullable String text;

    static final class Time implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String value) {
            try {
                return OffsetDateTime.parse(value).toInstant();
            } catch (DateTimeParseException e) {
                throw new TypeConversionException(
                        "'" + value + "' is not a time with a zone, such as 2030-01-31T14:00:00Z");
            }
        }
    }

    void validate() {
        if (from < 0 || from > to || !since.isBefore(before)) {
            throw CommandFailed.usage(
                    "no command can be in this range", "0 <= --from <= --to, and --since earlier than --before");
        }
    }

    boolean admits(Batch batch) {
        Instant time = Instant.ofEpochMilli(batch.wallMillis());
        return batch.index() >= from && batch.index() <= to && !time.isBefore(since) && time.isBefore(before);
    }

    boolean admitsCaller(String key, @Nullable String name) {
        return client == null
                || client.equals(name)
                || (client.length() >= SHORTEST_KEY && key.startsWith(client.toLowerCase(Locale.ROOT)));
    }

    boolean admitsCommand(Object shown) {
        return text == null || Json.of(shown).contains(text);
    }
}
