package io.concordat.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Programs that manage no version, with the jars that Maven chooses for them one by one. */
@Tag("slow")
@Timeout(180)
class ResolvedLibrariesTest {
    private static final String DATABIND = "com.fasterxml.jackson.core:jackson-databind:";
    private static final String JACKSON_3 = "tools.jackson.core:jackson-databind:3.0.4";
    private static final String AWS = "software.amazon.awssdk:s3:2.59.7";
    private static final String STREAMS = "org.apache.kafka:kafka-streams:3.9.1";
    private static final String CLASH = "do not fit together";

    private static Resolution resolved;

    @BeforeAll
    @Timeout(900)
    static void resolve(@TempDir Path reactor) throws Exception {
        resolved = new Resolution(
                reactor,
                Map.of(
                        "ours-last", List.of(DATABIND + "2.19.2", AWS, STREAMS, "node", "records"),
                        "ours-first", List.of("node", "records", AWS, JACKSON_3, DATABIND + "2.14.3"),
                        "before-streams", List.of("records", STREAMS, JACKSON_3),
                        "client-first", List.of("client", AWS),
                        "client-alone", List.of("client"),
                        "clashing",
                                List.of(
                                        DATABIND + "2.16.2",
                                        "io.netty:netty-handler:4.1.138.Final",
                                        "node",
                                        "records")));
    }

    @Test
    void aMemberKeepsItsDataWhenItsProgramAddsJacksonAwsAndKafkaStreams(@TempDir Path home) throws Exception {
        assertThat(resolved.classPath("ours-last"))
                .contains("rocksdbjni-7.9.2", "slf4j-api-1.7.", "jackson-core-2.19.2", "netty-codec-http-4.1.");
        String port = init(home);
        // The second start moves the records of the first into a table.
        for (long start = 1; start <= 2; start++) {
            try (WebApplication before = new WebApplication()) {
                assertThat(before.apply(home.resolve("node-1"))).isEqualTo(start);
            }
        }
        assertThat(run("ours-last", home.resolve("node-1").toString(), port))
                .contains("Older[amount=5]", "start 3", "concordat_applied_index{")
                .doesNotContain(CLASH);
    }

    @Test
    @Tag("nightly")
    void aMemberWorksWhenConcordatIsDeclaredFirst(@TempDir Path home) throws Exception {
        assertThat(run("ours-first", home.resolve("node-1").toString(), init(home)))
                .contains("Older[amount=5]", "start 1", "concordat_applied_index{")
                .doesNotContain("jackson-bom");
    }

    @Test
    void theJarsThatConcordatUsesWinTogether() throws IOException {
        for (String program : List.of("ours-first", "client-first")) {
            assertThat(resolved.classPath(program))
                    .contains("netty-handler-4.2.")
                    .doesNotContainPattern("netty-(common|buffer|resolver|transport)-4\\.1");
        }
        assertThat(resolved.classPath("before-streams"))
                .containsPattern("jackson-annotations-(2\\.\\d+).*jackson-core-\\1.*jackson-databind-\\1");
        assertThat(resolved.classPath("client-alone")).doesNotContain("netty-codec-http");
    }

    @Test
    void aClashIsNamedWithItsCureAndRefusesNothing() throws Exception {
        assertThat(run("clashing"))
                .contains(CLASH, "jackson-core 2.16.2", "<artifactId>jackson-bom</artifactId><version>2.16.2<")
                .contains(
                        "netty-handler 4.1.138.Final",
                        "<artifactId>netty-bom</artifactId><version>4.2.",
                        "NioSocketChannel");
    }

    /** Returns the HTTP port. */
    private static String init(Path home) throws IOException {
        int port = PortAllocator.freeRun(10);
        new ClusterInit(home, "raft", 1, List.of("127.0.0.1"), port, Map.of("http.enabled", "true"), false).write();
        return Integer.toString(port + 2);
    }

    private static String run(String program, String... arguments) throws Exception {
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                "target/test-classes" + File.pathSeparator + resolved.classPath(program),
                MemberProgram.class.getName());
        java.command().addAll(List.of(arguments));
        return resolved.outputOf(java);
    }
}
