package io.concordat.simulation.internal.machines;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.simulation.Workload;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Every version of every row, by position. It never gets a command that was undone, so a write of such a command that
 * stays in a replica changes a later reply.
 */
final class TableModel implements Workload.Model {
    /** The engine counts at least so much for an entry, beside its value. */
    private static final int ENTRY_BYTES = 65;

    private final Table table;
    private final Workload.Model other;
    private final TreeMap<Integer, TreeMap<Long, Optional<Bytes>>> versions = new TreeMap<>();

    /** By how many bytes the commands have made the table grow. */
    private long growth;

    TableModel(Table table, Workload.Model other) {
        this.table = table;
        this.other = other;
    }

    @Override
    public Bytes reply(long position, Bytes command, Bytes replied) {
        TableCommand decoded = TableCommand.decode(command);
        if (decoded == null) {
            return other.reply(position, command, replied);
        }
        long before = growth;
        // The model is not told the revision, and in the oldest one the fewest commands fail.
        Bytes reply = decoded.run(table, new RowsAt(position), Revisions.OLDEST);
        if (growth > before && growth > table.stateBytes()) {
            throw new AssertionError("the table grows to " + growth + " bytes in a state of " + table.stateBytes());
        }
        return reply;
    }

    @Override
    public Bytes answer(long position, Bytes query, Bytes answered) {
        TableQuery decoded = TableQuery.decode(table, query);
        return decoded == null ? other.answer(position, query, answered) : decoded.run(new RowsAt(position));
    }

    private final class RowsAt implements TableRows {
        private final long position;

        RowsAt(long position) {
            this.position = position;
        }

        @Override
        public @Nullable Bytes get(int row) {
            Map.Entry<Long, Optional<Bytes>> version =
                    versions.getOrDefault(row, new TreeMap<>()).floorEntry(position);
            return version == null ? table.first(row) : version.getValue().orElse(null);
        }

        @Override
        public void set(int row, @Nullable Bytes value) {
            growth += bytes(value) - bytes(get(row));
            versions.computeIfAbsent(row, same -> new TreeMap<>()).put(position, Optional.ofNullable(value));
        }

        private static long bytes(@Nullable Bytes value) {
            return value == null ? 0 : ENTRY_BYTES + value.length();
        }
    }
}
