package io.concordat.engine.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The charge of an entry is near the heap that it takes in the worst tree. */
@Tag("slow")
class EntryChargeTest {
    private static final int ENTRIES = 78_125;
    private static final int NARROWEST = 5;

    @ParameterizedTest
    @CsvSource({"+UseCompressedOops, 0", "-UseCompressedOops, 15"})
    void theWorstTreeTakesAboutWhatItIsCharged(String pointers, int excessOfLarge) throws Exception {
        String path =
                System.getProperty("java.class.path") + File.pathSeparator + System.getProperty("jdk.module.path", "");
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:" + pointers,
                        "-XX:+UseSerialGC",
                        "-XX:MarkSweepAlwaysCompactCount=1",
                        "-XX:-UseTLAB",
                        "-Xmx256m",
                        "-cp",
                        path,
                        getClass().getName())
                .redirectErrorStream(true)
                .start();
        List<String> lines = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        assertThat(jvm.waitFor()).as("%s", lines).isZero();

        assertThat(Integer.parseInt(lines.get(lines.size() - 2)))
                .as("small entries")
                .isBetween(-20, 0);
        assertThat(Integer.parseInt(lines.get(lines.size() - 1)))
                .as("large entries")
                .isBetween(-20, excessOfLarge);
    }

    /** Prints by how many bytes a small and a large entry exceed their charges. */
    public static void main(String[] arguments) {
        worst(NARROWEST, 257);
        // With a key of 9 bytes, these lengths need the most padding.
        System.out.println(excess(15));
        System.out.println(excess(257));
    }

    private static long excess(int valueBytes) {
        long before = live();
        TreeState tree = worst(ENTRIES, valueBytes);
        return Math.round((live() - before - tree.heapBytes()) / (double) ENTRIES);
    }

    private static TreeState worst(int entries, int valueBytes) {
        TreeBuilder builder = new TreeBuilder(true);
        for (int i = 0; i < entries; i++) {
            int ended = 0;
            for (int rest = i; rest > 0 && rest % NARROWEST == 0; rest /= NARROWEST) {
                ended++;
            }
            builder.add(ended, Entries.of(new ByteWriter(9).u8(1).u64(i).toBytes(), Bytes.wrap(new byte[valueBytes])));
        }
        TreeState tree = builder.finish();
        tree.root();
        return tree;
    }

    private static long live() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
