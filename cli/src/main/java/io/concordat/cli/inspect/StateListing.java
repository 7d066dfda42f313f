package io.concordat.cli.inspect;

import io.concordat.api.DurableStore;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.change.GroupDefinition;
import io.concordat.node.Json;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the keyed state of one group into rows: its maps with their sizes, or the chosen entries. */
final class StateListing implements View.Visitor {
    /** Plain keys can look like ever new maps. */
    private static final int HELD_MAPS = 10_000;

    private final GroupDefinition group;
    private final long index;
    private final EntryFilter filter;
    private final RowStream rows;
    private final ShownMessages messages;
    private final SortedMap<String, LongSummaryStatistics> sizes = new TreeMap<>();
    private long seen;
    private long printed;

    StateListing(GroupDefinition group, long index, EntryFilter filter, RowStream rows) {
        this.group = group;
        this.index = index;
        this.filter = filter;
        this.rows = rows;
        this.messages = ShownMessages.of(group);
    }

    @Override
    public boolean visit(Bytes key, Bytes value) {
        seen++;
        rows.progress.at(group.name(), seen);
        ShownEntry entry = ShownEntry.of(messages, key, value);
        if (!filter.wantsEntries()) {
            if (sizes.size() >= HELD_MAPS && !sizes.containsKey(entry.map())) {
                printSizes();
            }
            sizes.computeIfAbsent(entry.map(), map -> new LongSummaryStatistics())
                    .accept((long) entry.key().length() + value.length());
        } else if (filter.admitsMap(entry.map())) {
            Map<String, Object> fields = entry.fields();
            if (filter.admitsKey(fields.getOrDefault("key", ""))) {
                print(entry.map(), fields);
            }
        }
        return true;
    }

    /** {@code own} and {@code store}: what the machine has outside its keyed state. */
    void finish(boolean own, DurableStore.@Nullable Summary store) {
        printSizes();
        rows.note("group " + group.name() + ": this is the state at index " + index + "."
                + (printed > 0
                        ? ""
                        : seen == 0 ? " It has no keyed entries." : " None of its " + seen + " entries matches.")
                + (own ? " The machine's own structure (freeze) is not shown: only its code can read that." : "")
                + (store == null
                        ? ""
                        : " The " + store.bytes()
                                + " bytes in the machine's durable store are not shown:"
                                + " query a running member for them."));
    }

    private void printSizes() {
        sizes.forEach((map, size) -> print(map, Json.object("entries", size.getCount(), "bytes", size.getSum())));
        sizes.clear();
    }

    private void print(String map, Map<String, Object> fields) {
        Map<String, Object> row = Json.object("group", group.name(), "index", index, "map", map);
        row.putAll(fields);
        printed++;
        rows.print(row, whole -> Stream.concat(
                        Stream.of(group.name() + "@" + index, map),
                        fields.entrySet().stream().map(field -> field.getKey() + "=" + Json.of(field.getValue())))
                .toList());
    }
}
