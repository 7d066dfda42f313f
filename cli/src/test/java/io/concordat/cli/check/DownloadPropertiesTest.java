package io.concordat.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DownloadPropertiesTest {
    @ParameterizedTest
    @ValueSource(strings = {"http://proxy.test:3128/", "proxy.test:3128"})
    void theProxyComesFromTheEnvironment(String proxy) {
        assertThat(DownloadProperties.of(new Properties(), Map.of("HTTPS_PROXY", proxy, "no_proxy", ".a.test, b")))
                .containsEntry("https.proxyHost", "proxy.test")
                .containsEntry("https.proxyPort", "3128")
                .containsEntry("http.nonProxyHosts", "localhost|*.localhost|a.test|*.a.test|b|*.b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "socks5://proxy.test:1080", "not a proxy"})
    void onlyAnHttpProxyIsUsed(String proxy) {
        assertThat(DownloadProperties.of(new Properties(), Map.of("https_proxy", proxy)))
                .isEmpty();
    }

    @Test
    void networkPropertiesArePassedOnAndTakePrecedence() {
        Map<String, String> network = Map.of("https.proxyHost", "own.test", "javax.net.ssl.trustStore", "ca.p12");
        Properties system = new Properties();
        system.putAll(network);
        system.setProperty("java.class.path", "lib");
        assertThat(DownloadProperties.of(system, Map.of("https_proxy", "proxy.test:3128")))
                .isEqualTo(network);
    }
}
