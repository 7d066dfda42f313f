package io.concordat.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.StandardEnvironment;

class MemberPropertiesTest {
    private final StandardEnvironment environment = new StandardEnvironment();

    /** A later source has precedence. */
    private void addSource(String name, String... properties) {
        TestPropertyValues.of(properties).applyTo(environment, TestPropertyValues.Type.MAP, name);
    }

    private Map<String, String> settings() {
        return Binder.get(environment)
                .bindOrCreate("concordat.member", MemberProperties.class)
                .settingsByKey(environment);
    }

    @Test
    void listsAreJoinedAndReplacedAsAWhole() {
        addSource(
                "application",
                "concordat.member.peers[0]=a=h1:7400",
                "concordat.member.peers[1]=b=h2:7400",
                "concordat.member.settings.limits.stateByGroup[0]=main=64MiB",
                "concordat.member.settings.services[0]=counter",
                "concordat.member.settings.services[1]=lock");
        assertThat(settings())
                .isEqualTo(Map.of(
                        "form.peers", "a=h1:7400,b=h2:7400",
                        "limits.state-by-group", "main=64MiB",
                        "services", "counter,lock"));
        addSource("profile", "concordat.member.settings.services[0]=limiter");
        assertThat(settings()).containsEntry("services", "limiter");
    }

    @Test
    void durationsMayHaveTheFormsOfSpring() {
        addSource(
                "application",
                "concordat.member.settings.raft.election-timeout=PT1S",
                "concordat.member.settings.form.timeout=1500",
                "concordat.member.settings.client.session=2 min",
                "concordat.member.settings.net.io-threads=4");
        assertThat(settings())
                .isEqualTo(Map.of(
                        "raft.election-timeout", "1000ms",
                        "form.timeout", "1500ms",
                        "client.session", "2 min",
                        "net.io-threads", "4"));
    }
}
