package io.concordat.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When the rows of a listing reach their reader. */
class RowStreamTest {
    @Test
    void aPersonSeesAMatchBeforeTheSearchEnds() {
        PrintStream before = System.out;
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        System.setOut(new PrintStream(screen, false, StandardCharsets.UTF_8));
        try (RowStream rows = new RowStream(false, true)) {
            rows.print(Map.of(), row -> List.of("12", "alice"));
            assertThat(screen.toString(StandardCharsets.UTF_8)).isEqualTo("12\talice\n");
        } finally {
            System.setOut(before);
        }
    }
}
