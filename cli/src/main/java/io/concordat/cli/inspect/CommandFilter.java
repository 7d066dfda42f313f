package io.concordat.cli.inspect;

import io.concordat.batch.Batch;
import io.concordat.batch.internal.BatchDate;
import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.search.SearchTerm;
import io.concordat.cli.internal.search.TimeArgument;
import io.concordat.node.internal.restore.HistoryLog;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.function.Consumer;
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
            description = "Only commands that were proposed at or after this time, such as 2030-01-31T14:00:00Z,"
                    + " 2030-01-31, 'yesterday 14:00' or 2h (m and M are minutes). Without a zone, it is this"
                    + " host's time.")
    private TimeArgument since = new TimeArgument(Instant.MIN, true);

    @Option(
            names = "--before",
            paramLabel = "TIME",
            converter = Time.class,
            description = "Only commands that were proposed before this time.")
    private TimeArgument before = new TimeArgument(Instant.MAX, true);

    @Option(
            names = "--client",
            paramLabel = "NAME|KEY",
            description = "Only the commands of this caller. The first 8 digits of a key suffice.")
    private @Nullable String client;

    @Option(
            names = "--grep",
            paramLabel = "TEXT",
            description = "Only commands that contain this text, UUID, number, date or FIELD=VALUE.")
    private @Nullable String text;

    @Option(names = "--grep-replies", description = "As --replies, and --grep also matches replies and refusals.")
    boolean searchesReplies;

    @Option(
            names = {"-i", "--ignore-case"},
            description = "Ignore case in --grep and --client.")
    private boolean ignoreCase;

    private @Nullable SearchTerm wanted;
    private @Nullable SearchTerm caller;

    static final class Time implements ITypeConverter<TimeArgument> {
        @Override
        public TimeArgument convert(String value) {
            try {
                return TimeArgument.parse(value, ZonedDateTime.now(ZoneId.systemDefault()));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Checks the options once they are all set, and says how it has read an informal time. */
    void prepare(Consumer<String> notes) {
        if (from < 0 || from > to || !since.instant().isBefore(before.instant())) {
            throw CommandFailed.usage(
                    "no command can be in this range", "0 <= --from <= --to, and --since earlier than --before");
        }
        if (searchesReplies && text == null) {
            throw CommandFailed.usage("--grep-replies has nothing to search for", "--grep TEXT --grep-replies");
        }
        if (!since.exact()) {
            notes.accept("--since is read as " + since.instant() + ".");
        }
        if (!before.exact()) {
            notes.accept("--before is read as " + before.instant() + ".");
        }
        wanted = text == null ? null : new SearchTerm(text, ignoreCase);
        caller = client == null ? null : new SearchTerm(client, ignoreCase);
    }

    void selectFiles(HistoryLog history) {
        history.select(from, to, since.instant(), before.instant());
    }

    boolean admits(Batch batch) {
        Instant time = Instant.ofEpochMilli(batch.wallMillis());
        // An undated batch may be of any time.
        return batch.index() >= from
                && batch.index() <= to
                && (!BatchDate.isDate(batch.wallMillis())
                        || (!time.isBefore(since.instant()) && time.isBefore(before.instant())));
    }

    boolean admitsCaller(String key, @Nullable String name) {
        return client == null
                || (caller != null && caller.is(name))
                || (client.length() >= SHORTEST_KEY && key.startsWith(client.toLowerCase(Locale.ROOT)));
    }

    boolean admitsContent(Bytes bytes, Object shown, @Nullable Object decoded) {
        return wanted == null || ShownBytes.contains(wanted, bytes, shown, decoded);
    }

    boolean namesCaller() {
        return client != null;
    }

    boolean dependsOnCase() {
        return !ignoreCase && (text != null || client != null);
    }
}
