package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.records.RandomValues.Value;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RandomValuesTest {
    private static final int SEEDS = 300;

    @Test
    void everyValueComesBackEqualAndEqualValuesHaveEqualBytes() throws MalformedException {
        RecordCodec<Value> codec = RecordCodec.of(Value.class);
        for (int seed = 0; seed < SEEDS; seed++) {
            Value value = RandomValues.of(seed, 0);
            Bytes bytes = codec.encode(value);
            Value read = codec.decode(bytes);
            assertThat(read).as("seed %s", seed).isEqualTo(value);
            assertThat(codec.encode(read)).as("seed %s", seed).isEqualTo(bytes);
        }
    }

    @Test
    @Tag("process")
    void aJvmWithAnotherLocaleAndTimeZoneWritesAndIteratesAlike(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Path errors = directory.resolve("errors");
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.language=ar",
                        "-Duser.country=EG",
                        "-Duser.timezone=Pacific/Chatham",
                        "-Dfile.encoding=ISO-8859-1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        RandomValues.class.getName(),
                        Integer.toString(SEEDS))
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            assertThat(other.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            other.destroyForcibly();
        }
        assertThat(other.exitValue())
                .as(Files.readString(errors, StandardCharsets.ISO_8859_1))
                .isZero();
        List<String> lines = Files.readAllLines(output);
        for (int seed = 0; seed < SEEDS; seed++) {
            assertThat(lines.get(seed)).isEqualTo(RandomValues.describe(seed, 0));
        }
    }
}
