package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.Group;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.ServiceProvider;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.api.StateTimers;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.services.Services;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A timer keeps throwing, and its fix is a new version. No stop saves a state, so each start replays the log. */
@Tag("slow")
class TimerFixTest {
    @TempDir
    private Path home;

    @ParameterizedTest
    @ValueSource(ints = {2, 6})
    void aGroupOfOneKeepsItsResultsAtAnOldRevision(int revision) throws Exception {
        Files.write(
                home.resolve("member.key"),
                List.of(
                        "concordat-member " + revision,
                        "new",
                        "01".repeat(16),
                        "02".repeat(32),
                        "03".repeat(32),
                        "04".repeat(32),
                        "g"));
        try (Node node = withFirstVersion().start()) {
            assertThat(node.configuration().revision()).isEqualTo(revision);
            send(node.group("g"), "a");
            assertThat(send(node.group("g"), "b")).isEqualTo("ab");
        }
        try (Node node = withFirstVersion().host("g", () -> new Letters(2)).start()) {
            eventually("the timer has run after the acknowledged commands", () -> send(node.group("g"), "")
                    .equals("ab!"));
        }
    }

    private NodeBuilder withFirstVersion() {
        return Concordat.node(home)
                .raft("one=127.0.0.1:1")
                .set("replay.save-timeout", "0s")
                .set("client.timeout", "60s")
                .host("g", () -> new Letters(1));
    }

    @Test
    void aServiceKeepsItsResultsAndItsMetricsShowTheTimerUntilTheUpgrade(@TempDir Path jar) throws Exception {
        Path providers =
                Files.createDirectories(jar.resolve("META-INF/services")).resolve(ServiceProvider.class.getName());
        Files.writeString(providers, Faulty.class.getName());
        String service = Services.prefix("letters").toUtf8();
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, usual)) {
            Thread.currentThread().setContextClassLoader(loader);
            try (PortCluster cluster = new PortCluster(
                    home, "raft", 1, Map.of("services", "counter,letters", "replay.save-timeout", "0s"))) {
                Group before = cluster.start(1).group("main");
                send(before, service + "a");
                assertThat(send(before, service + "b")).endsWith("ab");

                Files.writeString(providers, Fixed.class.getName());
                Node node = cluster.restart(1);
                MeterRegistry meters = metersOf(node);
                assertThat(send(node.group("main"), service + "c")).endsWith("abc");
                eventually("the timer is overdue at a ready member", () -> overdue(meters, "main") > 0 && node.ready());
                assertThat(meters.get("concordat.failed.calls")
                                .functionCounter()
                                .count())
                        .isPositive();

                cluster.admin.upgrade();
                eventually("the timer has run", () -> send(node.group("main"), service)
                        .endsWith("abc!"));
                eventually("no timer is overdue", () -> overdue(meters, "main") == 0);
            }
        } finally {
            Thread.currentThread().setContextClassLoader(usual);
        }
    }

    @Test
    void timersCountAsOverdueWhileTheNextDeadlineIsUnknown() throws Exception {
        try (Node node = Concordat.inMemory()
                .raft("one=127.0.0.1:1")
                .set("client.timeout", "60s")
                .host("g", () -> new Letters(2) {
                    @Override
                    public long nextDeadline() {
                        throw new IllegalStateException("a bug");
                    }
                })
                .start()) {
            MeterRegistry meters = metersOf(node);
            assertThat(send(node.group("g"), "a")).isEqualTo("a");
            eventually("the timers are overdue", () -> overdue(meters, "g") > 0);
        }
    }

    private static MeterRegistry metersOf(Node node) {
        MeterRegistry meters = new SimpleMeterRegistry();
        new NodeMetrics(node).bindTo(meters);
        return meters;
    }

    private static double overdue(MeterRegistry meters, String group) {
        return meters.get("concordat.timers.overdue.seconds")
                .tag("group", group)
                .gauge()
                .value();
    }

    private static String send(Group group, String command) {
        return group.submit(Bytes.utf8(command)).join().orThrow().toUtf8();
    }

    /** The provider of the first release. */
    public static class Faulty implements ServiceProvider {
        @Override
        public String name() {
            return "letters";
        }

        @Override
        public StateMachine create(Limits limits) {
            return new Letters(1);
        }
    }

    /** The provider of the second release. */
    public static final class Fixed extends Faulty {
        @Override
        public StateMachine create(Limits limits) {
            return new Letters(2);
        }

        @Override
        public List<ServiceProvider> olderVersions() {
            return List.of(new Faulty());
        }
    }

    /** Appends each command to a text. The command "a" sets a timer that is due at once, and appends "!". */
    private static class Letters implements StateMachine {
        private final int version;
        private StateMap<String> values;
        private StateTimers timers;

        Letters(int version) {
            this.version = version;
        }

        @Override
        public String version() {
            return Integer.toString(version);
        }

        @Override
        public void open(KeyedState state) {
            values = new StateMap<>(state, "values", Codec.UTF8);
            timers = new StateTimers(state, "timers");
        }

        @Override
        public Bytes apply(Command command) {
            if (command.bytes().toUtf8().equals("a")) {
                timers.set("!", command.clusterNanos());
            }
            append(command.bytes().toUtf8());
            return Bytes.utf8(text());
        }

        @Override
        public long nextDeadline() {
            return timers.nextDeadline();
        }

        @Override
        public void expire(Expiry due) {
            if (version < 2) {
                throw new IllegalStateException("a bug");
            }
            timers.expire(due, this::append);
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.utf8(text());
        }

        private void append(String letters) {
            values.put("text", text() + letters);
        }

        private String text() {
            return values.getOrDefault("text", "");
        }
    }
}
