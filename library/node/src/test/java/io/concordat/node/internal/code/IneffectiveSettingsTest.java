package io.concordat.node.internal.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.change.internal.settings.EtcdQuota;
import io.concordat.config.Settings;
import io.concordat.files.ConfigRefused;
import io.concordat.node.ClusterInit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IneffectiveSettingsTest {
    private static final Settings LARGE = Settings.of(Map.of("etcd.quota", "2GiB"));

    @TempDir
    Path home;

    private long quotaOfInit(String name, Map<String, String> settings) throws IOException {
        ClusterInit init = new ClusterInit(home.resolve(name), "raft", 1, List.of("localhost"), 7400, settings, false);
        return EtcdQuota.of(init.write().settings(), "main").effective() >> 20;
    }

    @Test
    void initRaisesTheLimitsForAQuotaOrNamesTheHeapThatItNeeds() throws IOException {
        assertThat(quotaOfInit("usual", Map.of())).isEqualTo(112);
        assertThat(quotaOfInit("chosen", Map.of("etcd.quota", "128MiB"))).isEqualTo(128);
        String[] heap = {""};
        assertThatThrownBy(() -> quotaOfInit("large", LARGE.values()))
                .isInstanceOfSatisfying(
                        ConfigRefused.class, e -> heap[0] = e.expected().replaceAll(".*jvm.heap=(\\w+).*", "$1"));
        assertThat(quotaOfInit("large", Map.of("etcd.quota", "2GiB", "jvm.heap", heap[0])))
                .isEqualTo(2048);
        assertThatThrownBy(() -> quotaOfInit("low", Map.of("etcd.quota", "64MiB", "limits.state-bytes", "64MiB")))
                .hasMessageContaining("has the effect of 56MiB");
    }

    @Test
    void aChangeCannotSetAQuotaThatWouldNotHoldButMayKeepOne() {
        assertThatThrownBy(() -> IneffectiveSettings.refuseNew(Settings.NONE, LARGE))
                .hasMessageContaining("has the effect of 112MiB");
        assertThatCode(() -> IneffectiveSettings.refuseNew(LARGE, LARGE)).doesNotThrowAnyException();
        assertThatCode(() -> IneffectiveSettings.refuseNew(LARGE, Settings.NONE))
                .doesNotThrowAnyException();
    }

    @Test
    void aClusterThatHasSuchValuesIsWarned() {
        assertThat(IneffectiveSettings.warnings(Settings.NONE, Settings.NONE)).isEmpty();
        assertThat(IneffectiveSettings.warnings(LARGE, Settings.of(Map.of("http.listen", "0.0.0.0"))))
                .satisfiesExactly(
                        quota -> assertThat(quota).contains("limits.state-bytes-per-client=2341MiB"),
                        http -> assertThat(http).contains("http.enabled"));
    }
}
