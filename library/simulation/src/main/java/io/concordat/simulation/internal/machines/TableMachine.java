package io.concordat.simulation.internal.machines;

import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMachine.Frozen;
import io.concordat.api.internal.EngineCall;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A {@link Table} beside another machine, which gets all other requests and has only keyed state. */
final class TableMachine implements StateMachine {
    private static final Bytes OTHER = Bytes.utf8("o");
    private static final Bytes ROWS = Bytes.utf8("r");
    private static final Bytes FILLED = Bytes.utf8("filled");

    private final Table table;
    private final StateMachine other;
    private final @Nullable DurableStore store;
    private final RowMap own = new RowMap();
    private TableRows rows;

    /** Null if the last command went to the other machine. */
    private @Nullable TableCommand last;

    TableMachine(Table table, StateMachine other, @Nullable DurableStore store) {
        this.table = table;
        this.other = other;
        this.store = store;
        this.rows = store instanceof RowStore plain ? plain.rows : own;
    }

    @Override
    public void open(KeyedState state) {
        other.open(state.scoped(OTHER));
        if (table.home() == Table.Home.KEYED_STATE) {
            rows = new KeyedRows(state.scoped(ROWS));
        } else if (store instanceof KeyedStore keyed) {
            rows = new KeyedRows(keyed.state().scoped(ROWS));
        }
        if (table.filled() && state.get(FILLED) == null) {
            state.put(FILLED, Bytes.EMPTY);
            for (int row = 0; row < table.rows(); row++) {
                rows.set(row, table.first(row));
            }
        }
    }

    @Override
    public Bytes apply(Command command) {
        TableCommand decoded = TableCommand.decode(command.bytes());
        last = decoded;
        if (decoded == null) {
            return other.apply(command);
        }
        Bytes reply = decoded.run(table, rows, command.revision());
        if (command.number() % 2 == 0 && EngineCall.of(command).awaitsDate()) {
            // It throws after the writes, which the engine must undo wherever the rows are kept.
            Objects.requireNonNull(command.date());
        }
        return reply;
    }

    @Override
    public Bytes query(Query query) {
        TableQuery decoded = TableQuery.decode(table, query.bytes());
        return decoded == null ? other.query(query) : decoded.run(rows);
    }

    @Override
    public boolean keyedOnly(Bytes command) {
        TableCommand decoded = TableCommand.decode(command);
        return decoded != null && decoded.has(TableCommand.KEYED_ONLY);
    }

    @Override
    public boolean rolledBack() {
        return last != null && last.has(TableCommand.STAYS_IN_USE);
    }

    @Override
    public void expire(Expiry due) {
        other.expire(due);
    }

    @Override
    public long nextDeadline() {
        return other.nextDeadline();
    }

    @Override
    public void sessionEnded(Bytes session, Expiry at) {
        other.sessionEnded(session, at);
    }

    @Override
    public void restored(long floor) {
        other.restored(floor);
    }

    @Override
    public @Nullable DurableStore durableStore() {
        return store;
    }

    @Override
    public @Nullable Frozen freeze() {
        if (table.home() != Table.Home.OWN_STRUCTURE) {
            return null;
        }
        Bytes content = own.encode();
        return out -> out.write(content.toArray());
    }

    @Override
    public void restore(InputStream from) throws IOException {
        own.decode(Bytes.wrap(from.readAllBytes()));
    }
}
