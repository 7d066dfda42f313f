package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.ServiceProvider;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.error.StartRefused;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.services.Services;
import io.concordat.services.internal.catalog.ServiceCatalog;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A machine or service that cannot be set up is named, and the corrected program starts. */
@Tag("slow")
class BrokenMachineStartTest {
    private record Broken(String in) implements StateMachine, ServiceProvider {
        @Override
        public String name() {
            return in.equals("name") ? null : "broken";
        }

        @Override
        public StateMachine create(Limits limits) {
            return in.equals("its supplier") ? null : this;
        }

        @Override
        public String version() {
            return in.equals("version") ? null : "1";
        }

        @Override
        public void open(KeyedState state) {
            if (in.equals("open")) {
                throw new NoClassDefFoundError("planned");
            }
        }

        @Override
        public SortedMap<String, Long> metrics() {
            return in.equals("metrics") ? null : new TreeMap<>(Map.of("size", 7L));
        }

        @Override
        public Bytes apply(Command command) {
            return command.bytes();
        }

        @Override
        public Bytes query(Query query) {
            return query.bytes();
        }
    }

    private static Node start(Path cluster, String brokenIn) throws StartRefused {
        return Concordat.node(cluster.resolve("node-1"))
                .host("g", () -> new Broken(brokenIn).create(Limits.DEFAULTS))
                .start();
    }

    @Test
    void theStartIsRefusedWithGroupAndMethodAndLeavesPortsAndFilesFree(@TempDir Path cluster) throws Exception {
        int port = PortAllocator.freeRun(20);
        new ClusterInit(cluster, "raft", 1, List.of("127.0.0.1"), port, Map.of("groups", "g"), false).write();
        for (String method : List.of("its supplier", "version", "open")) {
            assertThatThrownBy(() -> start(cluster, method))
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining("group g failed in " + method);
        }
        try (Node node = start(cluster, "metrics")) {
            assertThat(node.group("g").submit(Bytes.utf8("x")).join().orThrow()).isEqualTo(Bytes.utf8("x"));
        }
    }

    @Test
    void aProviderThatReturnsNullIsNamed() {
        assertThatThrownBy(() -> new ServiceCatalog(List.of(new Broken("name"))))
                .hasMessageContainingAll("name()", Broken.class.getName(), "returned null");
        ServiceCatalog catalog = new ServiceCatalog(List.of(new Broken("its supplier")));
        assertThatThrownBy(() -> catalog.mount(List.of("broken"), Limits.DEFAULTS))
                .hasMessageContainingAll("create()", Broken.class.getName(), "returned null");
    }

    @Test
    void aServiceWithoutFiguresDoesNotHideThoseOfOthers() {
        Services services = new Services(new TreeMap<>(Map.of("a", new Broken("metrics"), "b", new Broken(""))));
        assertThat(services.metrics()).isEqualTo(Map.of("a.metrics-failed", 1L, "b.size", 7L));
    }
}
