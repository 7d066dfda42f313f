package io.concordat.cli.inspect;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.GroupDefinition;
import io.concordat.cli.internal.ProgressLine;
import io.concordat.engine.disk.StorageException;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.restore.LogReplay;
import io.concordat.engine.internal.restore.LogSurvey;
import io.concordat.node.Json;
import io.concordat.node.internal.restore.MemberLogs;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the log of one group into a row for each command. It holds one entry at a time. */
public final class CommandListing {
    private static final int EXCERPT_ROWS = 10;
    private static final int EXCERPT_CHARS = 200;
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    final StoredLog log;
    final LogSurvey survey;
    private final MemberLogs logs;
    private final GroupDefinition group;
    private final CommandFilter filter;
    private final Consumer<Map<String, Object>> rows;
    private final ShownMessages messages;
    private final Map<Bytes, String> names = new HashMap<>();
    private long epoch = -1;

    CommandListing(MemberLogs logs, GroupDefinition group, CommandFilter filter, Consumer<Map<String, Object>> rows)
            throws IOException {
        this.logs = logs;
        this.group = group;
        this.filter = filter;
        this.rows = rows;
        this.log = logs.require(group);
        this.survey = logs.survey(log);
        this.messages = ShownMessages.of(group);
    }

    /** The first commands from the index {@code from} on, for the preview of a recovery. */
    public static List<String> excerpt(MemberLogs logs, String group, long from, ProgressLine progress)
            throws IOException {
        List<String> lines = new ArrayList<>();
        CommandFilter filter = new CommandFilter();
        filter.from = from;
        new CommandListing(logs, MemberLogs.named(logs.configuration(), group), filter, row -> {
                    if (lines.size() < EXCERPT_ROWS) {
                        String line = String.join("  ", columns(row));
                        lines.add("  drops "
                                + (line.length() > EXCERPT_CHARS ? line.substring(0, EXCERPT_CHARS) + "…" : line));
                    } else if (lines.size() == EXCERPT_ROWS) {
                        lines.add("  and more: `concordat inspect log DIR --group " + group + " --from " + from
                                + "` lists all");
                        filter.to = 0;
                    }
                })
                .run(null, progress);
        return lines;
    }

    /** With a {@code replay}, the rows of the entries that it executes have replies. */
    void run(@Nullable LogReplay replay, ProgressLine progress) throws StorageException {
        log.each(entry -> {
            progress.at(group.name(), entry.index());
            Batch batch = entry.batch();
            if (!batch.intact()) {
                throw StorageException.failed(
                        "group " + group.name() + ": a command of entry " + entry.index() + " differs from its digest",
                        null);
            }
            survey.add(entry);
            readNames(log.history().epochAt(entry.index()));
            Iterator<Bundle> bundles = batch.bundles().stream()
                    .filter(bundle -> bundle.kind() != Bundle.Kind.QUERY)
                    .iterator();
            try {
                if (replay != null && entry.index() <= filter.to) {
                    replay.execute(entry, result -> list(batch, bundles.next(), result));
                }
            } finally {
                // The commands of an entry that stops the machine are the ones that the operator looks for.
                bundles.forEachRemaining(bundle -> list(batch, bundle, null));
            }
        });
    }

    /** A name can pass to another key, so only the entry's own epoch counts. */
    private void readNames(long ofEntry) throws StorageException {
        if (epoch != ofEntry) {
            epoch = ofEntry;
            names.clear();
            Stream.ofNullable(logs.configuration(log, epoch))
                    .flatMap(configuration -> configuration.clients().stream())
                    .filter(client -> !client.name().isEmpty())
                    .forEach(client -> names.put(client.key(), client.name()));
        }
    }

    private void list(Batch batch, Bundle bundle, @Nullable BundleResult result) {
        String key = bundle.clientKey().toHex();
        String name = names.get(bundle.clientKey());
        if (bundle.kind() != Bundle.Kind.COMMANDS || !filter.admits(batch) || !filter.admitsCaller(key, name)) {
            return;
        }
        Map<String, Object> head =
                Json.object("index", batch.index(), "time", TIME.format(Instant.ofEpochMilli(batch.wallMillis())));
        head.put("group", group.name());
        head.put("client", key);
        if (name != null) {
            head.put("clientName", name);
        }
        head.put("session", bundle.session().toHex());
        head.put(
                "status",
                batch.index() > survey.last()
                        ? "void"
                        : batch.index() > survey.committed() ? "maybe-uncommitted" : "committed");
        List<Bytes> commands;
        try {
            commands = bundle.commands();
        } catch (MalformedException e) {
            commands = List.of(bundle.payload());
            head.put("status", "malformed");
        }
        List<BundleResult.CommandResult> replies = result == null ? List.of() : result.commands();
        for (int i = 0; i < commands.size(); i++) {
            Object shown = messages.command(commands.get(i));
            if (filter.admitsCommand(shown)) {
                Map<String, Object> row = new LinkedHashMap<>(head);
                row.put("number", bundle.firstNumber() + i);
                row.put("command", shown);
                if (result != null) {
                    row.putAll(outcome(commands.get(i), result, i < replies.size() ? replies.get(i) : null));
                }
                rows.accept(row);
            }
        }
    }

    private Map<String, Object> outcome(
            Bytes command, BundleResult result, BundleResult.@Nullable CommandResult reply) {
        if (reply == null) {
            return Map.of(
                    "refused",
                    result.error() == null
                            ? "BUSY the session has too many unacknowledged replies"
                            : result.error() + " " + result.message());
        }
        Map<String, Object> outcome = reply.refused()
                ? Json.object("refused", reply.bytes().toUtf8())
                : Json.object("reply", messages.reply(command, reply.bytes()));
        if (result.origin() != null && reply.number() < result.origin().firstNumber()) {
            outcome.put("repeated", true);
        }
        return outcome;
    }

    /** A row as text. */
    static List<String> columns(Map<String, Object> row) {
        List<String> columns = new ArrayList<>();
        Stream.of("index", "time", "group").forEach(key -> columns.add(String.valueOf(row.get(key))));
        columns.add(String.valueOf(row.get("client")).substring(0, 16));
        columns.add(String.valueOf(row.getOrDefault("clientName", "-")));
        columns.add(Json.of(row.getOrDefault("command", "")));
        for (String key : List.of("reply", "refused", "repeated")) {
            Object value = row.get(key);
            if (value != null) {
                columns.add(key + "=" + Json.of(value));
            }
        }
        if (!"committed".equals(row.get("status"))) {
            columns.add(String.valueOf(row.get("status")));
        }
        return columns;
    }
}
