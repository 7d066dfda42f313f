package io.concordat.cli.inspect;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.change.GroupDefinition;
import io.concordat.cli.internal.PlainText;
import io.concordat.cli.internal.ProgressLine;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.engine.internal.host.restore.LogReplay;
import io.concordat.engine.internal.host.restore.LogSurvey;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.node.internal.restore.HistoryLog;
import io.concordat.node.internal.restore.MemberLogs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes the log of one group to its {@link CommandRows}. It holds one entry at a time. */
public final class CommandListing {
    private static final int EXCERPT_ROWS = 10;
    private static final int EXCERPT_CHARS = 1_000;

    private final StoredLog log;
    private final LogSurvey survey;
    private final MemberLogs logs;
    private final GroupDefinition group;
    private final CommandFilter filter;
    private final CommandRows rows;
    private final Map<Bytes, String> names = new HashMap<>();
    private long epoch = -1;

    CommandListing(InspectedGroup of, CommandFilter filter, CommandRows rows) {
        this.logs = of.logs;
        this.group = of.definition;
        this.filter = filter;
        this.rows = rows;
        this.log = of.log;
        this.survey = of.survey;
    }

    /** The first commands from the index {@code from} on, for the preview of a recovery. */
    public static List<String> excerpt(MemberLogs logs, String group, long from, ProgressLine progress)
            throws IOException {
        List<String> lines = new ArrayList<>();
        CommandFilter filter = new CommandFilter();
        filter.from = from;
        GroupDefinition definition = MemberLogs.named(logs.configuration(), group);
        CommandRows rows = new CommandRows(definition, new MachineCodecs(), filter, row -> {
            if (lines.size() < EXCERPT_ROWS) {
                String line = String.join("  ", CommandRows.columns(new ReadableRow(row).fields));
                lines.add("  drops " + PlainText.shortened(line, EXCERPT_CHARS));
            } else if (lines.size() == EXCERPT_ROWS) {
                lines.add(
                        "  and more: `concordat inspect log DIR --group " + group + " --from " + from + "` lists all");
                filter.to = 0;
            }
        });
        new CommandListing(new InspectedGroup(logs, definition), filter, rows).run(null, progress);
        return lines;
    }

    /** With a {@code replay}, the rows of the entries that it executes have replies. */
    void run(@Nullable LogReplay replay, ProgressLine progress) throws StorageException {
        if (log instanceof HistoryLog history) {
            filter.selectFiles(history);
        }
        log.each(entry -> {
            progress.at(group.name(), entry.index());
            Batch batch = entry.batch();
            if (!batch.intact()) {
                throw StorageException.failed(
                        "group " + group.name() + ": a command of entry " + entry.index() + " differs from its digest",
                        null);
            }
            if (!mayBeUndone(batch)) {
                survey.add(entry);
            }
            readNames(log.history().epochAt(entry.index()));
            Iterator<Bundle> bundles = batch.bundles().stream()
                    .filter(bundle -> bundle.kind() != Bundle.Kind.QUERY)
                    .iterator();
            try {
                if (replay != null && entry.index() <= filter.to) {
                    replay.reportPublishedTo(change -> rows.addPublished(batch, status(batch), change));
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
        rows.add(batch, status(batch), bundle, names.get(bundle.clientKey()), result);
    }

    private boolean mayBeUndone(Batch batch) {
        return log instanceof HistoryLog history && history.mayBeUndone(batch.index());
    }

    private String status(Batch batch) {
        if (mayBeUndone(batch)) {
            return "maybe-undone";
        }
        return batch.index() > survey.last()
                ? "void"
                : batch.index() > survey.committed() ? "maybe-uncommitted" : "committed";
    }
}
