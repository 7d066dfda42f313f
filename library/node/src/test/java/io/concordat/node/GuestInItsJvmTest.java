package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.crypto.internal.NativeKey;
import io.concordat.crypto.internal.NativeProvider;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatClient;
import java.io.File;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A program without a home directory prefers Bouncy Castle, runs a member and a client, and halts. */
@Tag("slow")
@Timeout(180)
@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64", "aarch64"})
class GuestInItsJvmTest {
    private static final String CORRETTO = "com.amazon.corretto.crypto.provider.";

    @Test
    void aProgramKeepsItsProvidersAndPropertiesAndAnEmptyTemporaryDirectory(@TempDir Path home) throws Exception {
        new ClusterInit(home.resolve("c"), "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of(), false)
                .write();
        Path temporary = Files.createDirectory(home.resolve("tmp"));
        Path own = home.resolve("own.jar");
        try (InputStream jar = ClassLoader.getSystemResourceAsStream(
                "META-INF/concordat/corretto-Linux-" + System.getProperty("os.arch") + ".jar")) {
            Files.copy(jar, own);
        }
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Duser.home=?",
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path") + File.pathSeparator + own,
                        getClass().getName(),
                        home.resolve("c").toString())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("log").toFile());
        builder.environment().remove("XDG_CACHE_HOME");
        Process program = builder.start();
        try {
            assertThat(program.waitFor())
                    .as(Files.readString(home.resolve("log")))
                    .isZero();
        } finally {
            program.destroyForcibly();
        }
        assertThat(temporary).isEmptyDirectory();
    }

    public static void main(String[] arguments) throws Exception {
        Security.insertProviderAt(new BouncyCastleProvider(), 1);
        Provider[] providers = Security.getProviders();
        // The JDK sets user.timezone at its first use.
        TimeZone unused = TimeZone.getDefault();
        Map<Object, Object> properties = Map.copyOf(System.getProperties());
        // No node has a directory yet, so this library passes through the temporary one.
        RocksDbLibrary.load();
        try (Node node = Concordat.node(Path.of(arguments[0], "node-1")).start();
                ConcordatClient client = ConcordatClient.connect(
                        Path.of(arguments[0], "client.toml"),
                        Path.of(arguments[0], "cluster.toml"),
                        Duration.ofSeconds(90))) {
            assertThat(NativeProvider.load()).isTrue();
            assertThat(NativeKey.ofSeed(Bytes.wrap(new byte[32])).sign(Bytes.utf8("node " + node.id())))
                    .hasSize(64);
            assertThat(client.counters().add("n", 1).join().orThrow()).isEqualTo(1);

            Class<?> own = Class.forName(CORRETTO + "AmazonCorrettoCryptoProvider");
            own.getMethod("assertHealthy").invoke(own.getField("INSTANCE").get(null));
            assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                    .filteredOn(line -> line.contains("libamazonCorretto"))
                    .anyMatch(line -> line.contains("/data/.native/"))
                    .anyMatch(line -> !line.contains("/data/.native/"));
            assertThat(Security.getProviders()).containsExactly(providers);
            assertThat(System.getProperties()).containsExactlyInAnyOrderEntriesOf(properties);
            Runtime.getRuntime().halt(0);
        }
    }
}
