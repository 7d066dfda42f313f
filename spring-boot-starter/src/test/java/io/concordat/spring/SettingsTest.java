package io.concordat.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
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
}
