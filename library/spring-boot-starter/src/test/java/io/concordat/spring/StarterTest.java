package io.concordat.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.CallObserver;
import io.concordat.api.LeaderTask;
import io.concordat.api.Node;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ClassUtils;

@Timeout(90)
@Tag("slow")
class StarterTest {
    static final ApplicationContextRunner APPLICATION = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                            .filter(name -> name.startsWith("io.concordat."))
                            .map(name -> ClassUtils.resolveClassName(name, null))
                            .toArray(Class<?>[]::new)));
    private static final ApplicationContextRunner WITH_MACHINE =
            APPLICATION.withBean(HostedMachine.class, () -> new HostedMachine("sum", Sum::new));

    @TempDir
    Path directory;

    @Test
    void withoutPropertiesOrSwitchedOffThereAreNoBeans() {
        for (ApplicationContextRunner off :
                List.of(APPLICATION, member().withPropertyValues("concordat.enabled=false"))) {
            off.run(context -> assertThat(context)
                    .doesNotHaveBean(Node.class)
                    .doesNotHaveBean(ConcordatClient.class)
                    .doesNotHaveBean(HealthIndicator.class));
        }
    }

    @Test
    void aLeadersTaskThatIsABeanEndsBeforeTheBeansThatItUses() {
        List<String> events = new CopyOnWriteArrayList<>();
        CountDownLatch runs = new CountDownLatch(1);
        WITH_MACHINE
                .withPropertyValues("concordat.member.mode=in-memory")
                .withBean("repository", DisposableBean.class, () -> () -> events.add("repository closed"))
                .withBean(LeaderTask.class, () -> fence -> {
                    runs.countDown();
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        events.add("task ended");
                    }
                })
                .withUserConfiguration(LeadersJob.class)
                .run(context -> runs.await());
        assertThat(events).containsExactly("task ended", "repository closed");
    }

    @Test
    void aSchedulerThatKnowsNothingOfConcordatEndsBeforeIt() {
        List<String> events = new CopyOnWriteArrayList<>();
        List<Node> nodes = new CopyOnWriteArrayList<>();
        WITH_MACHINE
                .withPropertyValues("concordat.member.mode=in-memory")
                .withBean(ThreadPoolTaskScheduler.class, () -> new ThreadPoolTaskScheduler() {
                    private static final long serialVersionUID = 1L;

                    @Override
                    public void destroy() {
                        super.destroy();
                        events.add("the last task got " + Sum.add(nodes.get(0), "sum", 1));
                    }
                })
                .run(context -> nodes.add(context.getBean(Node.class)));
        assertThat(events).containsExactly("the last task got 1");
    }

    @Test
    void anObserverThatWasSetWinsOverABeanAndABeanOverTheSpans() {
        List<String> seen = new CopyOnWriteArrayList<>();
        ApplicationContextRunner application = WITH_MACHINE
                .withPropertyValues("concordat.member.mode=in-memory")
                .withBean(ObservationRegistry.class, ObservationRegistry::create)
                .withBean("concordatTraces", CallObserver.class, () -> (group, kind, call) -> {
                    seen.add("bean");
                    return call.get();
                });
        application.run(context -> Sum.add(context.getBean(Node.class), "sum", 1));
        assertThat(seen).containsExactly("bean");

        application.withBean(OwnTracer.class).run(context -> {
            Sum.add(context.getBean(Node.class), "sum", 1);
            assertThat(context.getBean(OwnTracer.class).kinds).containsExactly("command");
        });
        assertThat(seen).hasSize(1);
    }

    static final class OwnTracer {
        final List<String> kinds = new CopyOnWriteArrayList<>();

        OwnTracer(Node node) {
            node.observeCalls((group, kind, call) -> {
                kinds.add(kind);
                return call.get();
            });
        }
    }

    @Test
    void aBeanWithANameOfTheStarterIsNotOverridden() {
        ApplicationContextRunner application = WITH_MACHINE
                .withPropertyValues("concordat.member.mode=in-memory")
                .withAllowBeanDefinitionOverriding(true);
        application.withBean("concordatNodeMetrics", String.class, () -> "own").run(context -> assertThat(
                        context.getBean("concordatNodeMetrics"))
                .isEqualTo("own"));
        application
                .withBean("concordatNode", String.class, () -> "own")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("Rename that bean"));
    }

    static final class LeadersJob {
        @Bean
        AutoCloseable job(Node node, LeaderTask task, @Qualifier("repository") DisposableBean repository) {
            return node.whileLeading("sum", task);
        }
    }

    @Test
    void theHealthIndicatorFollowsTheDefaultOfActuator() {
        ApplicationContextRunner off = WITH_MACHINE.withPropertyValues(
                "concordat.member.mode=in-memory", "management.health.defaults.enabled=false");
        off.run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(HealthIndicator.class));
        off.withPropertyValues("management.health.concordat.enabled=true")
                .run(context -> assertThat(context).hasSingleBean(HealthIndicator.class));
    }

    /** As after ahead-of-time processing, the properties appear when the conditions are decided already. */
    @Test
    void aMemberThatTheBuildHasLeftOutStopsTheStart() {
        WITH_MACHINE
                .withBean(
                        BeanFactoryPostProcessor.class,
                        () -> beans -> beans.getBean(ConfigurableEnvironment.class)
                                .getPropertySources()
                                .addFirst(new MapPropertySource("late", Map.of("concordat.member.directory", "data"))))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("built ahead of time"));
    }

    @Test
    void aMemberAndAClientServeAndReportHealthAndMetrics() throws Exception {
        init(1);
        APPLICATION
                .withPropertyValues("concordat.client.file=" + directory.resolve("client.toml"))
                .run(client -> {
                    assertThat(client).doesNotHaveBean(Node.class);
                    member().run(member -> {
                        assertThat(Sum.add(member.getBean(Node.class), "sum", 5))
                                .isEqualTo(5);
                        assertThat(count(member)).isEqualTo(1);
                        assertThat(count(client)).isEqualTo(2);
                        await(() -> health(member).getStatus().equals(Status.UP));
                        await(() -> health(client).getStatus().equals(Status.UP));
                        assertThat(meters(member)
                                        .get("concordat.leader")
                                        .tag("group", "sum")
                                        .gauge()
                                        .value())
                                .isEqualTo(1);
                        assertThat(meters(client)
                                        .get("concordat.client.reachable")
                                        .gauge()
                                        .value())
                                .isEqualTo(1);
                    });
                    assertThat(health(client).getStatus()).isEqualTo(Status.DOWN);
                });
    }

    @Test
    void aClusterFormsFromPeersAndASecret() throws Exception {
        Path secret = directory.resolve("secret");
        SecretFile.create(secret, "0123456789abcdef0123456789abcdef");
        int port = PortAllocator.freeRun(20);
        String peers = "a=127.0.0.1:" + port + ",b=127.0.0.1:" + (port + 10);
        ApplicationContextRunner first = WITH_MACHINE.withPropertyValues(
                "concordat.member.directory=" + directory.resolve("a"),
                "concordat.member.peers=" + peers,
                "concordat.member.self=a",
                "concordat.member.secret-file=" + secret);
        first.withPropertyValues("concordat.member.settings.form.timeout=100ms")
                .run(alone -> assertThat(alone).getFailure().hasMessageContaining("a has no cluster yet"));
        ApplicationContextRunner remote = APPLICATION.withPropertyValues(
                "concordat.client.peers=" + peers, "concordat.client.secret-file=" + secret);
        try (Node second = Concordat.node(directory.resolve("b"))
                .peers(peers)
                .self("b")
                .secret(secret)
                .host("sum", Sum::new)
                .start()) {
            first.run(member -> {
                assertThat(Sum.add(second, "sum", 5)).isEqualTo(5);
                assertThat(count(member)).isEqualTo(1);
                await(() -> health(member).getStatus().equals(Status.UP));
                remote.run(client -> assertThat(count(client)).isEqualTo(2));
            });
        }
        APPLICATION
                .withPropertyValues("concordat.client.peers=" + peers)
                .run(half -> assertThat(half).getFailure().hasStackTraceContaining("concordat.client.secret-file"));
    }

    @Test
    void aMemberWithoutAQuorumStartsAndIsOutOfService() throws Exception {
        init(3);
        member().run(context -> {
            assertThat(health(context).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
            assertThat(health(context).getDetails().get("conditions"))
                    .asString()
                    .contains("group sum: no-quorum");
        });
    }

    @Test
    void aSingleMemberIsClosedWithTheContextAndKeepsItsState() {
        for (long expected : List.of(2L, 4L)) {
            APPLICATION
                    .withBean("total", Sum.class, Sum::new)
                    .withPropertyValues("concordat.member.mode=single", "concordat.member.directory=" + directory)
                    .run(context -> assertThat(Sum.add(context.getBean(Node.class), "total", 2))
                            .isEqualTo(expected));
        }
    }

    @Test
    void underSpringBoot4TheIndicatorHasItsType() {
        WITH_MACHINE
                .withClassLoader(new FilteredClassLoader(HealthIndicator.class))
                .withPropertyValues("concordat.member.mode=in-memory")
                .run(context -> {
                    context.getBean(Node.class).close();
                    var indicator = context.getBean(org.springframework.boot.health.contributor.HealthIndicator.class);
                    assertThat(indicator.health().getStatus().getCode()).isEqualTo("DOWN");
                });
    }

    @Test
    void aWrongPropertyStopsTheStartAndIsNamed() {
        refused("concordat.member.directry", "concordat.member.directry=x");
        refused("concordat.member.directory is empty", "concordat.member.directory=");
        refused("concordat.client.timeout must be", "concordat.client.timeout=0s");
        refused("client.timeot", "concordat.member.mode=in-memory", "concordat.member.settings.client.timeot=1s");
    }

    @Test
    void aLocationThatIsNoPathCreatesNoDirectory() {
        for (String location : List.of("~/data", "file:./data", "classpath:data", "a\0b")) {
            String member = "concordat.member.directory=" + location;
            refused(member + " is no path", member, "concordat.member.mode=single");
            String client = "concordat.client.file=" + location;
            refused(client + " is no path", client);
        }
        assertThat(Path.of("~")).doesNotExist();
    }

    @Test
    void aWrongClientFileIsBlamedItself() throws Exception {
        init(1);
        Path missing = directory.resolve("typo/client.toml");
        refused("there is no file " + missing, "concordat.client.file=" + missing);
        refused(directory + " is a directory", "concordat.client.file=" + directory);
        refused("cluster.toml: key is missing", "concordat.client.file=" + directory.resolve("cluster.toml"));
    }

    private static void refused(String cause, String... properties) {
        WITH_MACHINE
                .withPropertyValues(properties)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(cause));
    }

    private void init(int nodes) throws Exception {
        new ClusterInit(
                        directory,
                        "raft",
                        nodes,
                        List.of("127.0.0.1"),
                        PortAllocator.freeRun(10 * nodes),
                        Map.of("groups", "sum"),
                        false)
                .write();
    }

    @Test
    void aHostedTypeGetsItsGroupsWhileTheApplicationRuns() throws Exception {
        new ClusterInit(directory, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of(), false).write();
        member().withBean(HostedType.class, () -> new HostedType("tenant", name -> new Sum()))
                .run(context -> {
                    try (ConcordatAdmin admin = ConcordatAdmin.connect(directory.resolve("admin.toml"))) {
                        admin.createGroups("tenant", List.of("acme"));
                    }
                    assertThat(Sum.add(context.getBean(Node.class), "acme", 5)).isEqualTo(5);
                });
    }

    private ApplicationContextRunner member() {
        return WITH_MACHINE.withPropertyValues(
                "concordat.member.directory=" + directory.resolve("node-1"), "concordat.client.timeout=40s");
    }

    private static long count(ApplicationContext context) {
        return context.getBean(ConcordatClient.class)
                .counters()
                .add("calls", 1)
                .join()
                .orThrow();
    }

    private static Health health(ApplicationContext context) {
        return context.getBean(HealthIndicator.class).health();
    }

    private static MeterRegistry meters(ApplicationContext context) {
        MeterRegistry registry = new SimpleMeterRegistry();
        context.getBean(MeterBinder.class).bindTo(registry);
        return registry;
    }

    /** The timeout of the test ends the wait. */
    static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.interrupted()).as("timed out").isFalse();
            LockSupport.parkNanos(10_000_000);
        }
    }
}
