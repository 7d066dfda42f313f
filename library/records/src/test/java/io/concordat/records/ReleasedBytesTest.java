package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.records.ReleasedValues.Sample;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReleasedBytesTest {
    private static Bytes released(String name) throws IOException {
        Properties all = new Properties();
        try (InputStream in = ReleasedBytesTest.class.getResourceAsStream("/released-0.1.txt")) {
            all.load(in);
        }
        return Bytes.fromHex(all.getProperty(name));
    }

    @Test
    void plainValuesKeepTheirBytes() {
        assertThat(ReleasedValues.plain())
                .allSatisfy(sample -> assertThat(sample.encode().toHex())
                        .isEqualTo(released(sample.name()).toHex()));
    }

    @Test
    void allReleasedBytesAreRead() throws Exception {
        for (Sample<?> sample : Stream.concat(
                        ReleasedValues.plain().stream(), ReleasedValues.writtenOtherwiseNow().stream())
                .toList()) {
            Object read = RecordCodec.of(sample.type()).decode(released(sample.name()));
            assertThat(read)
                    .as(sample.name())
                    .usingRecursiveComparison()
                    .ignoringCollectionOrderInFields("tags")
                    .withComparatorForType(Double::compare, Double.class)
                    .isEqualTo(sample.value());
        }
    }

    @Test
    void aSetInALoggedCommandKeepsTheOrderInWhichItWasFirstExecuted() throws Exception {
        assertThat(RecordCodec.of(ReleasedValues.Tags.class)
                        .decode(released("Tags"))
                        .tags())
                .containsExactly("apple", "pear", "kiwi", "fig");
    }
}
