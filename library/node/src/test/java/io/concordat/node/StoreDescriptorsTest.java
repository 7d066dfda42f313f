package io.concordat.node;

import static io.concordat.node.Numbers.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.storage.internal.store.StoreDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limit on open files belongs to a process, so this test starts one. */
@Tag("process")
@NullMarked
class StoreDescriptorsTest {
    @Test
    void aTypeDoesNotMoveToDiskUnlessTheDescriptorsSuffice(@TempDir Path home) throws Exception {
        Path output = home.resolve("output");
        Process member = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 600 && exec \"$0\" \"$@\"",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + home,
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(member.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(member.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            member.destroyForcibly();
        }
    }

    public static void main(String[] args) {
        List<String> names = IntStream.range(0, 30).mapToObj(i -> "t" + i).toList();
        try (TestCluster cluster = TestCluster.raft(1)
                .set("limits.state-bytes", "1MiB")
                .hostType("tenant", name -> new Numbers())
                .start()) {
            cluster.createGroups("tenant", names);
            cluster.deploy("tenant", List.of(Numbers::new, Concordat.onDisk(Numbers::new)));
            assertThatThrownBy(cluster::upgrade).hasMessageContaining("file descriptors");
            assertThat(StoreDirectory.openCount()).isZero();
            assertThat(add(cluster.group("t0"))).isEqualTo(1);

            cluster.removeGroups(names.subList(2, names.size()));
            cluster.upgrade();
            assertThat(add(cluster.group("t0"))).isEqualTo(2);
        }
    }
}
