package io.concordat.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.error.StartRefused;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.spring.internal.ConcordatAutoConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class SettingsTest {
    @ParameterizedTest
    @ValueSource(strings = {"CHANGES_KEPTBYTES", "CHANGES_KEPT_BYTES"})
    void anEnvironmentVariableOverridesASettingWithADash(String name) {
        var variables = new SystemEnvironmentPropertySource(
                "systemEnvironment", Map.of("CONCORDAT_MEMBER_SETTINGS_" + name, "2MiB"));
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ConcordatAutoConfiguration.class))
                .withBean("sum", Sum.class, Sum::new)
                .withPropertyValues(
                        "concordat.member.mode=in-memory", "concordat.member.settings.changes.kept-bytes=invalid")
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(variables))
                .run(context -> assertThat(context).hasNotFailed().hasBean("concordatNode"));
    }

    @Test
    void theClientHasTheCertificatesOfItsMemberUnlessItHasItsOwn(@TempDir Path home) throws IOException {
        new ClusterInit(home, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of(), false).write();
        // With a node of the application's own, only the client reads the files.
        ApplicationContextRunner runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ConcordatAutoConfiguration.class))
                .withBean(Node.class, SettingsTest::inMemory)
                .withPropertyValues(
                        "concordat.member.directory=" + home.resolve("node-1"),
                        "concordat.member.settings.tls.ca=member.pem");

        runner.run(context -> assertThat(context)
                .getFailure()
                .hasMessageContaining("there is no file " + home.resolve("node-1/member.pem")));
        runner.withPropertyValues("concordat.client.settings.tls.ca=" + home.resolve("client.pem"))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("there is no file " + home.resolve("client.pem")));
    }

    private static Node inMemory() {
        try {
            return Concordat.inMemory().host("sum", Sum::new).start();
        } catch (StartRefused e) {
            throw new AssertionError(e);
        }
    }
}
