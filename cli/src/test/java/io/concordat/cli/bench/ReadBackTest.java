package io.concordat.cli.bench;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.node.internal.json.Json;
import org.junit.jupiter.api.Test;

/** What was acknowledged must be there, key by key. */
class ReadBackTest {
    @Test
    void J7_aLossOnOneKeyDoesNotCancelAGainOnAnother() {
        assertThatCode(() -> BenchCommand.requireReadBack(Json.object("acknowledged", 10L, "readBack", 10L)))
                .doesNotThrowAnyException();
        assertThatCode(() -> BenchCommand.requireReadBack(Json.object("acknowledged", 10L, "readBack", null)))
                .as("a workload that writes nothing")
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> BenchCommand.requireReadBack(Json.object("acknowledged", 10L, "readBack", 9L)))
                .isInstanceOf(CommandFailed.class);
        int wrong = Bench.wrongKeys(new long[] {4, 6}, key -> 5);
        assertThatThrownBy(() -> BenchCommand.requireReadBack(
                        Json.object("acknowledged", 10L, "readBack", 10L, "wrongKeys", wrong)))
                .isInstanceOf(CommandFailed.class)
                .hasMessageContaining("2 keys have another value");
    }
}
