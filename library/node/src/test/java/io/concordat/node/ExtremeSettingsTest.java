package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.change.Configuration;
import io.concordat.change.internal.settings.DateTolerance;
import io.concordat.client.ClientException;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * All agreed settings get their smallest values, and then their largest, while a member is down. A new key joins by
 * itself: unless it is listed as refused, the cluster must serve with it and take it back.
 */
@Tag("slow")
class ExtremeSettingsTest {
    private static final Set<String> SMALLEST_REFUSED =
            Set.of("limits.peer-frame-bytes", "limits.connection-outbound-bytes", "restore.floor", "signatures", "tls");
    private static final Set<String> LARGEST_REFUSED = Set.of(
            "admin.approvals",
            "limits.batch-bytes",
            "limits.bundle-bytes",
            "limits.entry-cache-bytes",
            "limits.outbound-bytes",
            "limits.pending-bytes",
            "limits.receiving-bytes",
            "limits.state-bytes",
            "raft.heartbeat-interval",
            "restore.floor");

    @ParameterizedTest
    @CsvSource({"raft, 3", "pbft, 4"})
    void eachIsRefusedOrCanBeTakenBack(String protocol, int nodes, @TempDir Path directory) throws Exception {
        try (PortCluster cluster = new PortCluster(directory, protocol, nodes, Map.of())) {
            for (int node = 1; node < nodes; node++) {
                cluster.start(node);
            }
            ConcordatAdmin admin = cluster.admin.within(Duration.ofSeconds(60));
            Settings before = admin.configuration().settings();

            admin.set(accepted(admin, false));
            serves(directory);
            admin.change(next -> next.withSettings(before));

            Map<String, String> largest = accepted(admin, true);
            largest.put("limits.batch-bytes", "1023MiB");
            admin.set(largest);
            serves(directory);
            Configuration last = admin.change(next -> next.withSettings(before));

            assertThat(last.epoch()).as("no refusal has changed anything").isEqualTo(4);
            cluster.start(nodes);
            cluster.awaitEpoch(last.epoch());
            assertThat(cluster.failures).isEmpty();
        }
    }

    /** Checks the refusals, and returns the other extremes. */
    private static Map<String, String> accepted(ConcordatAdmin admin, boolean largest) {
        Map<String, String> values = new TreeMap<>();
        agreedKeys().forEach(key -> values.put(key.name(), extreme(key, largest)));
        for (String key : largest ? LARGEST_REFUSED : SMALLEST_REFUSED) {
            String value = values.remove(key);
            if (key.startsWith("raft.") && admin.configuration().roster().byzantine()) {
                continue; // it is checked at the switch to Raft
            }
            assertThatThrownBy(() -> admin.set(key, value))
                    .as(key)
                    .hasMessageContaining(key)
                    .isInstanceOfSatisfying(
                            ClientException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.USAGE));
        }
        return values;
    }

    private static List<ConfigKey> agreedKeys() {
        return ConfigKeys.all().stream()
                .filter(key -> key.scope() == ConfigKey.Scope.CLUSTER && key.kind() != ConfigKey.Kind.TEXT)
                // It only stands for limits that are set here themselves.
                .filter(key -> !key.name().equals("limits.command-bytes"))
                // It cannot be turned on while a member is down, and has a local way out.
                .filter(key -> !key.name().equals(DateTolerance.KEY))
                .toList();
    }

    private static String extreme(ConfigKey key, boolean largest) {
        long value = largest ? key.most() : key.least();
        return switch (key.kind()) {
            case FLAG -> Boolean.toString(largest);
            case DURATION -> value + "ns";
            default -> Long.toString(value);
        };
    }

    private static void serves(Path directory) {
        try (ConcordatClient client = ConcordatClient.connect(directory.resolve(ClientFile.NAME))) {
            assertThat(client.counters().add("n", 1).join()).isInstanceOf(CounterResult.Value.class);
        }
    }
}
