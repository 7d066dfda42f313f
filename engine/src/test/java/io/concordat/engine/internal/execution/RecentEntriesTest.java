package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.execution.RecentEntries.Table;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecentEntriesTest {
    private final RecentEntries recent = new RecentEntries();

    private Table<Integer, Integer> tableWith(int entries) {
        Table<Integer, Integer> table = recent.newTable();
        IntStream.range(0, entries).forEach(key -> table.put(key, key));
        return table;
    }

    @Test
    void manyGroupsShareOneBoundAndTheLatestKeepsAllItsEntries() {
        List<Table<Integer, Integer>> tables =
                Stream.generate(() -> tableWith(1_000)).limit(50).toList();

        assertThat(tables).flatMap(Table::values).hasSize(RecentEntries.OF_THE_NODE);
        assertThat(tables.get(0).values()).isEmpty();
        assertThat(tables.get(49).values()).hasSize(1_000);
    }

    @Test
    void oneBusyGroupDisplacesOnlyItsOwnEntries() {
        Table<Integer, Integer> quiet = tableWith(1);
        Table<Integer, Integer> busy = tableWith(2 * RecentEntries.OF_THE_NODE);

        assertThat(busy.values()).hasSize(RecentEntries.OF_A_TABLE);
        assertThat(quiet.values()).containsExactly(0);
    }

    @Test
    void anEntryThatIsPutAgainCountsAsNew() {
        Table<Integer, Integer> table = tableWith(RecentEntries.OF_A_TABLE);
        table.put(0, 0);
        table.put(-1, -1);

        assertThat(table.values()).startsWith(2).endsWith(0, -1);
    }
}
