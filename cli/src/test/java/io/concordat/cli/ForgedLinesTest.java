package io.concordat.cli;

import static io.concordat.cli.Eventually.eventually;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.node.NodeMetrics;
import io.concordat.runtime.internal.OwnedThreads;
import io.concordat.text.internal.Logs;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** A user's text stays within its line, also under a program's own layout, which escapes nothing. */
class ForgedLinesTest {
    private static final String TEXT = "x\nERROR forged\r\u001b[2J\u2028";
    private static final String ESCAPED = "x\\nERROR forged\\r\\u001b[2J\\u2028";
    private static final Logger ALL = (Logger) LoggerFactory.getLogger("io.concordat");
    private static final org.slf4j.Logger LOG = Logs.of(ForgedLinesTest.class);

    private final Level before = ALL.getLevel();
    private final PatternLayout layout = new PatternLayout();
    private final List<String> printed = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            printed.add(layout.doLayout(event));
        }
    };

    @BeforeEach
    void listen() {
        layout.setContext(ALL.getLoggerContext());
        layout.setPattern("%level [%thread] %method %msg%n%ex");
        layout.start();
        appender.start();
        ALL.setLevel(Level.INFO);
        ALL.addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        ALL.detachAppender(appender);
        ALL.setLevel(before);
    }

    @Test
    void inAMessageAndItsArguments() {
        LOG.warn(TEXT);
        LOG.warn("lock {}", TEXT);
        LOG.warn("{} {} {}", 1, List.of(TEXT), new String[] {TEXT});

        assertThat(printed).hasSize(3).allMatch(line -> line.contains(" inAMessageAndItsArguments "));
        printed.forEach(ForgedLinesTest::assertEscaped);
    }

    static Stream<Throwable> exceptions() {
        Exception suppressing = new Exception("outer");
        suppressing.addSuppressed(new Exception("inner", new IllegalStateException(TEXT)));
        Exception framed = new Exception("from another process");
        framed.setStackTrace(new StackTraceElement[] {new StackTraceElement("Remote", TEXT, null, 1)});
        Exception cyclic = new Exception("first");
        cyclic.initCause(new Exception(TEXT, cyclic));
        return Stream.of(new Exception(TEXT), new Exception("outer", new Exception(TEXT)), suppressing, framed, cyclic);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("exceptions")
    void anywhereInAnException(Throwable thrown) {
        LOG.warn("group {} has failed", "g", thrown);

        assertEscaped(printed.get(0));
        assertThat(printed.get(0)).contains("group g has failed", "java.lang.Exception: ", "\tat ");
    }

    @Test
    void anExceptionWithoutSuchTextIsLoggedAsItIs() {
        LOG.warn("failed", new IllegalStateException("plain"));

        assertThat(printed.get(0).lines()).element(1).isEqualTo("java.lang.IllegalStateException: plain");
    }

    @Test
    void inTheNameOfAThread() throws InterruptedException {
        Thread thread = new OwnedThreads().create("election-" + TEXT, () -> LOG.warn("elected"));
        thread.start();
        thread.join();

        assertEscaped(printed.get(0));
    }

    @Test
    void inACommandThatAHandlerQuotes() throws Exception {
        try (Node node = Concordat.inMemory().host("g", Parser::new).start()) {
            node.group("g").submit(Bytes.utf8(TEXT)).get(60, SECONDS);
        }

        assertThat(printed).anyMatch(event -> event.contains("NumberFormatException"));
        assertEscaped(String.join("", printed));
    }

    @Test
    void inTheNameOfAMetric() throws Exception {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (Node node = Concordat.inMemory().host("g", Parser::new).start()) {
            new NodeMetrics(node).bindTo(registry);

            eventually(
                    "the gauge",
                    () -> registry.find("concordat.machine")
                                    .tag("figure", ESCAPED)
                                    .gauge()
                            != null);
        }
    }

    /** Here the code has changed, so that the command stops the machine. */
    @Test
    void inTheErrorOfAnInspection(@TempDir Path home) throws Exception {
        try (Node node = Concordat.node(home)
                .raft("a=127.0.0.1:7400")
                .host("g", Parser::new)
                .start()) {
            node.group("g").submit(Bytes.utf8(TEXT)).get(60, SECONDS);
        }

        Ran ran = Ran.concordat(
                "inspect", "log", home.toString(), "--replies", "--machine", "g=" + Unlinked.class.getName());

        assertEscaped(ran.exits(1).err());
    }

    private static void assertEscaped(String log) {
        assertThat(log.replace(System.lineSeparator(), "\n"))
                .contains(ESCAPED)
                .doesNotContain("\nERROR forged", "\r", "\u001b", "\u2028");
    }

    public static final class Unlinked extends Parser {
        @Override
        public Bytes apply(Command command) {
            throw new LinkageError(command.bytes().toUtf8());
        }
    }

    static class Parser implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.utf8("is " + Long.parseLong(command.bytes().toUtf8()));
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }

        @Override
        public SortedMap<String, Long> metrics() {
            return new TreeMap<>(Map.of(TEXT, 1L));
        }
    }
}
