package io.concordat.engine.internal.execution.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.execution.usage.CallTable.Labels;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Series and log lines are bounded, and no call is lost at a bound. */
class CallTableTest {
    private static final long SECOND = 1_000_000_000;

    private final CallTable table = new CallTable();

    @Test
    void manyMachinesShareRowsThatStillNameTheRequest() {
        for (int i = 0; i < CallTable.MOST_ROWS + 7; i++) {
            table.ofKind(new Labels("group-" + i, "query", "Report", "")).add(1, 1);
        }
        assertThat(table.byKind()
                        .get(new Labels("(other)", "query", "Report", ""))
                        .count())
                .isEqualTo(7);
    }

    @Test
    void endlessKindsAndClientsEndInOneRow() {
        for (int i = 0; i < 5_000; i++) {
            table.ofKind(new Labels("shop", "apply", "Request" + i, "")).add(1, 1);
            table.ofClient("client-" + i).add(1, 1);
        }
        assertThat(table.byKind()).hasSize(CallTable.MOST_ROWS + CallTable.ROWS_WITHOUT_MACHINE + 1);
        assertThat(table.byKind().values().stream().mapToLong(CallTotals::count).sum())
                .isEqualTo(5_000);
        assertThat(table.byClient()).hasSize(CallTable.MOST_ROWS + 1);
        assertThat(table.ofClient("client-0").count()).isEqualTo(1);
        assertThat(table.ofClient("a new one").count()).isEqualTo(5_000 - CallTable.MOST_ROWS);
    }

    @Test
    void slowCallsOfOneKindGetOneWarningAMinute() {
        CallTotals row = new CallTotals();
        assertThat(List.of(0, 1, 59, 60, 61))
                .map(second -> row.countSlow(second * SECOND))
                .containsExactly(1L, 0L, 0L, 4L, 0L);
    }
}
