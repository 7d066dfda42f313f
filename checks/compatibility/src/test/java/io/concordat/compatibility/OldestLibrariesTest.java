package io.concordat.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.records.RecordCodec;
import io.concordat.remote.ConcordatClient;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.integration.IntegrationAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** The pom of this module chooses the versions. */
@Timeout(90)
@Tag("slow")
class OldestLibrariesTest {
    record Booking(String seat, long cents, List<String> extras) {}

    @Configuration(proxyBeanMethods = false)
    // Spring Integration is here without the libraries that it needs itself.
    @EnableAutoConfiguration(exclude = IntegrationAutoConfiguration.class)
    static class Application {}

    @Test
    void everyReferenceOfEveryModuleLinks() throws Exception {
        assertThat(ClassPath.entries().toString())
                .contains("netty-transport-4.1.", "protobuf-java-3.21.", "micrometer-core-1.10.", "jackson-core-2.14.");
        assertThat(Reference.ofAllModules())
                .anyMatch(reference -> reference.owner().startsWith("io/netty/"))
                .filteredOn(Predicate.not(new Linkage()::links))
                // These are used only where the newer library is.
                .filteredOn(reference ->
                        !reference.toString().matches(".*(Boot4Health|InputLimits|PrometheusExport.Current).*"))
                .isEmpty();
    }

    @Test
    void aMethodOfANewerVersionDoesNotLink() {
        String owner = "org/bouncycastle/asn1/ASN1Integer";
        assertThat(new Linkage().links(new Reference("User", owner, "<init>(J)V")))
                .isTrue();
        assertThat(new Linkage().links(new Reference("User", owner, "<init>(I)V")))
                .isFalse();
    }

    @Test
    void aSpringBootMemberReplicatesAndServesMetrics(@TempDir Path directory) throws Exception {
        int port = PortAllocator.freeRun(30);
        new ClusterInit(directory, "raft", 3, List.of("127.0.0.1"), port, Map.of(), false).write();
        try (Node second = Concordat.node(directory.resolve("node-2")).start();
                ConfigurableApplicationContext first = SpringApplication.run(
                        Application.class,
                        "--spring.main.banner-mode=off",
                        "--logging.level.root=warn",
                        "--concordat.member.directory=" + directory.resolve("node-1"),
                        "--concordat.member.settings.http.enabled=true",
                        "--concordat.client.timeout=40s")) {
            assertThat(first.getBean(ConcordatClient.class)
                            .counters()
                            .add("n", 7)
                            .join()
                            .orThrow())
                    .isEqualTo(7);
            assertThat(second.status("main").term()).isPositive();
            assertThat(first.getBean(HealthIndicator.class).health().getDetails())
                    .containsEntry("nodes", List.of(1));
            try (InputStream metrics = URI.create("http://127.0.0.1:" + (port + 2) + "/metrics")
                    .toURL()
                    .openStream()) {
                assertThat(metrics).asString(StandardCharsets.UTF_8).contains("concordat_applied_index{");
            }
        }
    }

    @Test
    void aRecordHasTheBytesThatTheNewestJacksonWrites() throws Exception {
        Codec<Booking> codec = RecordCodec.of(Booking.class);
        Booking booking = new Booking("A1", 4990, List.of("meal"));
        assertThat(codec.encode(booking).toHex())
                .isEqualTo("bf6563656e747319137e6665787472617381646d65616c6473656174624131ff");
        assertThat(codec.decode(codec.encode(booking))).isEqualTo(booking);
    }

    @Test
    void deeplyNestedUnknownGroupsAreMalformed() {
        byte[] groups = new byte[1 << 20];
        Arrays.fill(groups, (byte) 0x0b);
        assertThatThrownBy(() -> Protobuf.decode(StatusReply.parser(), Bytes.wrap(groups)))
                .isInstanceOf(MalformedException.class);
    }
}
