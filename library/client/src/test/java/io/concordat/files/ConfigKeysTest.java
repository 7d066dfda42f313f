package io.concordat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.config.internal.HostSettings;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConfigKeysTest {
    @Test
    void everyLimitIsAKeyWithItsOwnDefault() {
        Map<String, String> defaults = new TreeMap<>();
        for (ConfigKey key : ConfigKeys.all()) {
            if (key.name().startsWith("limits.") && !key.name().matches("limits.(state-.*|command-bytes)")) {
                defaults.put(key.name(), key.otherwise());
            }
        }
        assertThat(defaults).hasSameSizeAs(Limits.class.getRecordComponents());
        assertThat(ConfigKeys.limits(Settings.of(defaults))).isEqualTo(Limits.DEFAULTS);
        assertThat(ConfigKeys.limits(Settings.of(Map.of("limits.session-reply-bytes", "2MiB")))
                        .sessionReplyBytes())
                .isEqualTo(2 << 20);
    }

    /** A file of epoch 0 leaves its defaults out, and its log was executed under them. */
    @Test
    void theDefaultsOfReleasedKeysNeverChange() {
        assertThat(ConfigKeys.explicit(Settings.NONE).values().entrySet())
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .contains(
                        "limits.batch-bytes=1MiB",
                        "limits.bundle-bytes=256KiB",
                        "limits.bundle-commands=1000",
                        "limits.client-frame-bytes=1MiB",
                        "limits.connection-outbound-bytes=8MiB",
                        "limits.connections=1024",
                        "limits.connections-per-client=64",
                        "limits.entry-cache-bytes=64MiB",
                        "limits.half-open-connections=64",
                        "limits.handshakes-per-second=128",
                        "limits.hello-bytes=4KiB",
                        "limits.name-bytes=256B",
                        "limits.outbound-bytes=64MiB",
                        "limits.peer-frame-bytes=4MiB",
                        "limits.peer-window-bytes=8MiB",
                        "limits.pending-bytes=32MiB",
                        "limits.pending-reads=10000",
                        "limits.receiving-bytes=32MiB",
                        "limits.session-event-bytes=1MiB",
                        "limits.session-life-seconds=2592000",
                        "limits.session-pending-bytes=1MiB",
                        "limits.session-reply-bytes=4MiB",
                        "limits.sessions=100000",
                        "limits.sessions-per-client=50000",
                        "limits.state-bytes=256MiB",
                        "limits.state-bytes-per-client=128MiB",
                        "pbft.checkpoint-interval=64",
                        "pbft.request-timeout=2s",
                        "raft.election-timeout=500ms",
                        "raft.lease=false",
                        "raft.max-clock-drift=10000",
                        "signatures=true",
                        "snapshot.every-bytes=64MiB",
                        "snapshot.every-commands=200000",
                        "snapshot.trailing-log=256MiB",
                        "snapshot.transfer-rate=64MiB",
                        "snapshot.write-rate=128MiB",
                        "tls=true");
    }

    @Test
    void equalSettingsAreWrittenOutAlike() {
        Settings spelled = Settings.of(Map.of(
                "raft.election-timeout", "0.5s", "limits.state-bytes", "256m", "tls", "TRUE", "jvm.heap", "1GiB"));
        assertThat(ConfigKeys.explicit(spelled)).isEqualTo(ConfigKeys.explicit(Settings.NONE));
        assertThat(ConfigKeys.explicit(spelled).values()).doesNotContainKeys("protocol", "raft.heartbeat-interval");
    }

    @Test
    void theBoundOnUnexecutedCommandsHasRoomForOneBundle() {
        String bound = "log.unexecuted-commands";
        String bundle = "limits.bundle-commands";
        assertThatThrownBy(() -> ConfigKeys.changed(Settings.NONE, Map.of(bound, "100")))
                .isInstanceOfSatisfying(
                        ConfigRefused.class, e -> assertThat(e.expected()).contains("same value"))
                .hasMessageContainingAll(bound, bundle);

        Settings both = ConfigKeys.changed(Settings.NONE, Map.of(bound, "100", bundle, "100"));

        assertThatThrownBy(() -> ConfigKeys.changed(both, Map.of(bundle, "101")))
                .hasMessageContainingAll(bound, bundle);
    }

    @Test
    void membersInMemoryIgnoreOnlyTheLogSettingsOfANode() {
        assertThat(ConfigKeys.all())
                .filteredOn(key -> key.name().startsWith("log."))
                .allMatch(key -> HostSettings.includes(key.name()) == (key.scope() == ConfigKey.Scope.NODE));
    }

    @Test
    void aValueOutOfItsBoundsIsRefusedWithThem() {
        ConfigKey threads = ConfigKeys.named("net.io-threads");
        threads.check("64");
        for (String wrong : new String[] {"0", "65", "two", ""}) {
            assertThatThrownBy(() -> threads.check(wrong))
                    .isInstanceOfSatisfying(
                            ConfigRefused.class, e -> assertThat(e.expected()).contains("between 1 and 64"));
        }
    }

    @Test
    void aHugeKeyOrValueGetsAShortRefusalThatNamesTheFile() {
        String huge = "9".repeat(500_000);

        assertThatThrownBy(() -> ConfigKeys.check(new TreeMap<>(Map.of(huge, "1")), ConfigKey.Scope.NODE, "node.toml"))
                .hasMessageMatching("there is no configuration key '9+ \\.\\.\\. 9+' in node.toml")
                .message()
                .hasSizeLessThan(400);
        assertThatThrownBy(() -> ConfigKeys.named("jvm.heap").check(huge))
                .message()
                .hasSizeLessThan(400);
    }
}
