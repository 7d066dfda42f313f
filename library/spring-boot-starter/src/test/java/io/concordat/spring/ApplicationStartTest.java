package io.concordat.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import io.concordat.change.Configuration;
import io.concordat.remote.ConcordatClient;
import io.concordat.spring.internal.ConcordatAutoConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.io.support.SpringFactoriesLoader;

@Timeout(90)
@Tag("slow")
class ApplicationStartTest {
    private static final String IN_MEMORY = "--concordat.member.mode=in-memory";

    @Test
    void aMachineBeanWorksBehindAProxyAndAsTheSourceOfAHostedMachine() {
        try (var context = start(Machines.class, IN_MEMORY)) {
            Node node = context.getBean(Node.class);
            assertThat(Sum.add(node, "advised", 1)).isEqualTo(1);
            assertThat(Sum.add(node, "prototype", 2)).isEqualTo(2);
            assertThat(Sum.add(node, "renamed", 3)).isEqualTo(3);
            TypedGroup<Sum.Add, Long> advised = new TypedGroup<>(node.group("advised"), Sum.CODEC);
            assertThat(advised.queryStale(new Sum.Add(0), advised.position()).join())
                    .isEqualTo(1);
            assertThatThrownBy(() -> node.group("injected")).hasMessageContaining("no group");
        }
    }

    @Test
    void aProxiedMachineMovesToDiskAndContinuesThereAfterARestart(@TempDir Path home) {
        String[] single = {"--concordat.member.mode=single", "--concordat.member.directory=" + home.resolve("node")};
        try (var context = start(InHeap.class, single)) {
            assertThat(Sum.add(context.getBean(Node.class), "sum", 1)).isEqualTo(1);
        }
        for (int expected = 2; expected <= 3; expected++) {
            try (var context = start(OnDisk.class, single)) {
                Node node = context.getBean(Node.class);
                CompletableFuture<Boolean> upgraded = new CompletableFuture<>();
                Consumer<Configuration> check = now -> {
                    if (now.group("sum").orElseThrow().versions().contains("1+disk")) {
                        upgraded.complete(true);
                    }
                };
                node.onConfigurationChange(check);
                check.accept(node.configuration());
                assertThat(upgraded).succeedsWithin(Duration.ofMinutes(1));
                assertThat(Sum.add(node, "sum", 1)).isEqualTo(expected);
                assertThat(home.resolve("node/data/stores/sum/checkpoints")).isNotEmptyDirectory();
                assertThatThrownBy(() -> node.group("source")).hasMessageContaining("no group");
            }
        }
    }

    @Test
    void aMachineWorksBehindAScopedOrLazyProxy() {
        try (var context = start(IndirectMachines.class, IN_MEMORY)) {
            Node node = context.getBean(Node.class);
            assertThat(Sum.add(node, "scoped", 1)).isEqualTo(1);
            assertThat(Sum.add(node, "lazy", 2)).isEqualTo(2);
        }
    }

    @Test
    void aBeanThatAHostedMachineLooksUpIsNoGroupOfItsOwn() {
        try (var context = start(IndirectMachines.class, IN_MEMORY)) {
            Node node = context.getBean(Node.class);
            assertThat(Sum.add(node, "provided", 3)).isEqualTo(3);
            for (String bean : List.of("lazySource", "providedSource")) {
                assertThatThrownBy(() -> node.group(bean)).hasMessageContaining("no group");
            }
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void machinesWithoutAMemberOrClientAreReported(CapturedOutput output) {
        start(Machines.class, IN_MEMORY).close();
        start(Machines.class, "--concordat.enabled=false").close();
        assertThat(output).doesNotContain("no member is started");
        start(Machines.class, "--concordat.directory=misplaced").close();
        assertThat(output).contains("fromBean", "no member is started", "concordat.member.directory");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void propertiesWithoutAnEffectAreReported(CapturedOutput output) {
        start(Machines.class, IN_MEMORY, "--concordat.client.timeout=20s", "--concordat.member.directory=d")
                .close();
        assertThat(output).contains("concordat.member.directory has no effect").containsOnlyOnce("has no effect");
        start(
                        Machines.class,
                        "--concordat.member.self=a",
                        "--concordat.client.cluster-file=c",
                        "--concordat.lock.prefix=p")
                .close();
        assertThat(output)
                .contains(
                        "member.self has no effect", "client.cluster-file has no effect", "lock.prefix has no effect");
    }

    @Test
    void aMemberThatFailsWhileTheApplicationStartsLeavesItBroken() {
        try (var context = start(FailsEarly.class, IN_MEMORY)) {
            assertThat(context.getBean(ApplicationAvailabilityBean.class).getLivenessState())
                    .isEqualTo(LivenessState.BROKEN);
        }
    }

    @Test
    void aMissingClientIsExplainedByItsProperties() {
        assertThat(analysis().getAction()).contains("Set concordat.client.file");
    }

    @Test
    void theDirectoryOfTheWholeClusterIsNamedAsSuch(@TempDir Path directory) throws Exception {
        Path first = Files.createDirectory(directory.resolve("node-1"));
        FailureAnalysis analysis = analysis("--concordat.member.directory=" + directory);
        assertThat(analysis.getDescription()).contains("such as " + first);
        assertThat(analysis.getAction())
                .contains("Relative paths begin at " + Path.of("").toAbsolutePath());
    }

    /** Leaves out Spring's analyzers that need a context. */
    private static FailureAnalysis analysis(String... arguments) {
        Throwable failure =
                catchThrowable(() -> start(NeedsClient.class, arguments).close());
        return SpringFactoriesLoader.forDefaultResourceLocation()
                .load(FailureAnalyzer.class, (type, name, cause) -> {})
                .stream()
                .flatMap(analyzer -> Stream.ofNullable(analyzer.analyze(failure)))
                .findFirst()
                .orElseThrow();
    }

    private static ConfigurableApplicationContext start(Class<?> beans, String... arguments) {
        SpringApplication application = new SpringApplication(beans, ConcordatAutoConfiguration.class);
        application.setBannerMode(Banner.Mode.OFF);
        application.setRegisterShutdownHook(false);
        return application.run(arguments);
    }

    static final class Machines {
        @Bean
        Sum advised() {
            ProxyFactory proxies = new ProxyFactory(new Sum());
            proxies.setProxyTargetClass(true);
            return (Sum) proxies.getProxy();
        }

        @Bean
        @Scope("prototype")
        Sum prototype() {
            return advised();
        }

        @Bean
        HostedMachine fromPrototype(@Qualifier("prototype") ObjectProvider<Sum> sums) {
            return new HostedMachine("prototype", sums::getObject);
        }

        @Bean
        Sum injected() {
            return new Sum();
        }

        @Bean
        HostedMachine fromBean(@Qualifier("injected") Sum sum) {
            return new HostedMachine("renamed", () -> sum);
        }
    }

    static final class InHeap {
        @Bean
        HostedMachine inHeap() {
            return new HostedMachine("sum", Sum::new);
        }
    }

    @Import(InHeap.class)
    static final class OnDisk {
        @Bean
        @Scope("prototype")
        Sum source() {
            return new Machines().advised();
        }

        @Bean
        HostedMachine onDisk(ObjectProvider<Sum> sums) {
            return new HostedMachine("sum", Concordat.onDisk(sums::getObject));
        }
    }

    static final class IndirectMachines {
        @Bean
        @Scope(proxyMode = ScopedProxyMode.TARGET_CLASS)
        Sum scoped() {
            return new Sum();
        }

        @Bean
        Sum lazySource() {
            return new Sum();
        }

        @Bean
        HostedMachine fromLazy(@Lazy @Qualifier("lazySource") Sum sum) {
            return new HostedMachine("lazy", () -> sum);
        }

        @Bean
        @Scope("prototype")
        Sum providedSource() {
            return new Sum();
        }

        @Bean
        HostedMachine fromProvider(@Qualifier("providedSource") ObjectProvider<Sum> sums) {
            return new HostedMachine("provided", sums::getObject);
        }
    }

    static final class FailsEarly {
        private final CompletableFuture<Object> reported = new CompletableFuture<>();

        @Bean
        Sum sum() {
            return new Sum() {
                @Override
                protected Long execute(Add request, Command context) {
                    throw new NoClassDefFoundError("left out of the jar");
                }
            };
        }

        @Bean
        ApplicationAvailabilityBean availability() {
            return new ApplicationAvailabilityBean() {
                @Override
                public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
                    super.onApplicationEvent(event);
                    reported.complete(event);
                }
            };
        }

        @Bean
        Object slowBean(Node node, ApplicationAvailabilityBean unusedListener) throws Exception {
            var unused = new TypedGroup<>(node.group("sum"), Sum.CODEC).submit(new Sum.Add(1));
            return reported.get(60, TimeUnit.SECONDS);
        }
    }

    static final class NeedsClient {
        @Bean
        Object service(ConcordatClient client) {
            return client.counters();
        }
    }
}
