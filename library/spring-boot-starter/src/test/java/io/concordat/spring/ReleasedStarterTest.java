package io.concordat.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Group;
import io.concordat.api.StateMachine;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.lock.LockClient;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/** What releases 0.3 to 0.13 have offered to applications. If this test fails, add and deprecate instead. */
class ReleasedStarterTest {
    private static final Path META_INF = Path.of("src/main/resources/META-INF");

    @Test
    void hostedMachineKeepsItsComponents() {
        Supplier<StateMachine> machines = Sum::new;

        assertThat(new HostedMachine("sum", machines).machines()).isSameAs(machines);
        assertThat(HostedMachine.class.getRecordComponents())
                .extracting(RecordComponent::getName)
                .containsExactly("group", "machines");
        assertThat(HostedMachine.class.getModifiers()).matches(Modifier::isPublic);
    }

    @Test
    void hostedTypeKeepsItsComponents() {
        Function<String, StateMachine> machines = group -> new Sum();

        assertThat(new HostedType("sum", machines).machines()).isSameAs(machines);
        assertThat(HostedType.class.getRecordComponents())
                .extracting(RecordComponent::getName)
                .containsExactly("type", "machines");
        assertThat(HostedType.class).isPublic();
    }

    @Test
    void theLockAdaptersKeepTheirConstructorsAndMethods() throws NoSuchMethodException {
        Class<?> provider = ConcordatLockProvider.class;
        Class<?> registry = ConcordatLockRegistry.class;

        assertThat(provider).isPublic().isAssignableTo(ExtensibleLockProvider.class);
        assertThat(provider.getConstructors())
                .extracting(each -> List.<Class<?>>of(each.getParameterTypes()))
                .contains(List.of(ConcordatClient.class, String.class), List.of(Group.class, String.class));
        assertThat(provider.getMethod("fence", String.class).getReturnType()).isEqualTo(long.class);
        assertThat(registry)
                .isPublic()
                .isAssignableTo(ExpirableLockRegistry.class)
                .isAssignableTo(RenewableLockRegistry.class);
        assertThat(registry.getConstructors())
                .extracting(each -> List.<Class<?>>of(each.getParameterTypes()))
                .contains(List.of(ConcordatClient.class, String.class), List.of(LockClient.class, String.class));
        assertThat(registry.getMethod("obtain", Object.class).getReturnType()).isEqualTo(Lock.class);
        assertThat(registry.getMethod("renewLock", Object.class, Duration.class).getReturnType())
                .isEqualTo(void.class);
        assertThat(registry.getMethod("fence", Object.class).getReturnType()).isEqualTo(long.class);
    }

    /** Applications name the class in {@code spring.autoconfigure.exclude}. */
    @Test
    void theAutoConfigurationKeepsItsName() throws IOException {
        Path imports = META_INF.resolve("spring/org.springframework.boot.autoconfigure.AutoConfiguration.imports");

        assertThat(Files.readAllLines(imports)).contains("io.concordat.spring.ConcordatAutoConfiguration");
        assertThat(ConcordatAutoConfiguration.class.getConstructors()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "concordat.enabled",
                "concordat.member.directory",
                "concordat.member.peers",
                "concordat.member.self",
                "concordat.member.secret-file",
                "concordat.member.mode",
                "concordat.member.settings",
                "concordat.client.file",
                "concordat.client.cluster-file",
                "concordat.client.peers",
                "concordat.client.secret-file",
                "concordat.client.timeout",
                "concordat.client.settings",
                "concordat.locks.prefix",
                "concordat.locks.registry-prefix",
                "management.health.concordat.enabled"
            })
    void everyReleasedPropertyStillExists(String property) {
        assertThat(META_INF.resolve("spring-configuration-metadata.json"))
                .content(UTF_8)
                .contains("\"name\": \"" + property + "\"");
    }
}
