package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.crypto.internal.NativeProvider;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.runtime.internal.Uninterruptibly;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node leaves nothing behind. A new start shows that its ports and its directory are free. */
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class StartAndCloseTest {
    private final Set<Thread> before = Thread.getAllStackTraces().keySet();
    private final int port = PortAllocator.freeRun(10);

    @TempDir
    Path directory;

    /** Its thread belongs to the JVM, and would otherwise begin during whichever test signs enough. */
    @BeforeAll
    static void loadNativeSignatures() {
        NativeProvider.load();
    }

    @BeforeEach
    void init() throws Exception {
        new ClusterInit(directory, "raft", 1, List.of("127.0.0.1"), port, Map.of("groups", "g"), false).write();
    }

    /** Netty's global executor serves the whole JVM, and ends a second after its last task. */
    @AfterEach
    void noThreadIsLeft() {
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !before.contains(thread)
                        && !thread.getName().matches("(junit|globalEvent|CompletableFuture|ForkJoin|process).*"))
                .allMatch(thread -> Uninterruptibly.join(Duration.ofSeconds(60), thread));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptedThreadStartsAndClosesANodeAndKeepsItsFlag(boolean alone) throws Exception {
        for (String expected : List.of("1", "2")) {
            Thread.currentThread().interrupt();
            try (Node node = builder(alone).host("g", Tally::new).start()) {
                assertThat(count(node)).isEqualTo(expected);
            }
            assertThat(Thread.interrupted()).isTrue();
            assertThat(directory.resolve(alone ? "alone" : "node-1").resolve("data/SEAL"))
                    .exists();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptThatClosesAFileOfTheMachineEndsTheStartAsAnInterrupt(boolean alone) {
        Runnable read = () -> {
            Thread.currentThread().interrupt();
            try (FileChannel channel = FileChannel.open(directory.resolve("cluster.toml"))) {
                channel.size();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };

        assertThatThrownBy(builder(alone).host("g", () -> new Hooks(read, () -> {}))::start)
                .hasMessageContaining("the start was interrupted");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void everyCallerWaitsForTheEndThroughInterrupts() throws Exception {
        Node node = builder(false).host("g", Tally::new).start();
        assertThat(count(node)).isEqualTo("1");
        List<Boolean> sealed = new CopyOnWriteArrayList<>();
        Runnable close = () -> {
            node.close();
            sealed.add(Files.exists(directory.resolve("node-1/data/SEAL")));
        };
        List<Thread> callers = List.of(new Thread(close), new Thread(close));
        callers.forEach(Thread::start);
        while (callers.stream().anyMatch(Thread::isAlive)) {
            callers.forEach(Thread::interrupt);
            LockSupport.parkNanos(200_000);
        }
        assertThat(sealed).containsExactly(true, true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallbackClosesItsNode(boolean alone) throws Exception {
        CompletableFuture<Void> attached = new CompletableFuture<>();
        Node node = builder(alone)
                .host("g", () -> new Hooks(() -> {}, attached::join))
                .start();
        CountDownLatch closed = new CountDownLatch(1);
        var unused =
                node.group("g").submit(Bytes.utf8("x")).thenRun(node::close).thenRun(closed::countDown);
        attached.complete(null);
        closed.await();
        startsAgain(alone, "2");
    }

    @Test
    void aStateMachineClosesItsNode() throws Exception {
        AtomicReference<Node> node = new AtomicReference<>();
        CountDownLatch returned = new CountDownLatch(1);
        Runnable close = () -> {
            node.get().close();
            returned.countDown();
        };
        node.set(builder(true).host("g", () -> new Hooks(() -> {}, close)).start());
        var unused = node.get().group("g").submit(Bytes.utf8("x"));
        returned.await();
        node.get().close();
        startsAgain(true, "2");
    }

    @Test
    @Tag("nightly")
    void aStateMachineThatIgnoresInterruptsDoesNotKeepTheNodeOpen() throws Exception {
        CountDownLatch entered = new CountDownLatch(1);
        CompletableFuture<Void> released = new CompletableFuture<>();
        Runnable block = () -> {
            entered.countDown();
            released.join();
        };
        Node node = builder(false).host("g", () -> new Hooks(() -> {}, block)).start();
        var unused = node.group("g").submit(Bytes.utf8("x"));
        entered.await();
        node.close();
        startsAgain(false, "2");
        released.complete(null);
    }

    @Test
    void aPortThatIsTakenIsNamedAndTheOthersAreReleased() throws Exception {
        for (int taken : List.of(port + 1, port + 2)) {
            try (ServerSocket other = new ServerSocket(taken, 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(builder(false).set("http.enabled", "true").host("g", Tally::new)::start)
                        .hasMessageContaining("127.0.0.1:" + other.getLocalPort())
                        .isInstanceOfSatisfying(
                                StartRefused.class, e -> assertThat(e.code()).isNotEqualTo(ErrorCode.STORAGE_FAILED));
            }
        }
        startsAgain(false, "1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErrorDuringTheStartReleasesEverything(boolean alone) throws Exception {
        Runnable fail = () -> {
            throw new NoClassDefFoundError("example/Missing");
        };
        assertThatThrownBy(builder(alone).host("g", () -> new Hooks(fail, () -> {}))::start)
                .hasStackTraceContaining("example/Missing");
        startsAgain(alone, "1");
    }

    private void startsAgain(boolean alone, String expected) throws StartRefused {
        try (Node node = builder(alone).host("g", Tally::new).start()) {
            assertThat(count(node)).isEqualTo(expected);
        }
    }

    private NodeBuilder builder(boolean alone) {
        NodeBuilder builder = alone
                ? Concordat.node(directory.resolve("alone")).raft("a=localhost:0")
                : Concordat.node(directory.resolve("node-1"));
        return builder.set("client.timeout", "40s");
    }

    private static String count(Node node) {
        return node.group("g").submit(Bytes.utf8("x")).join().orThrow().toUtf8();
    }

    private record Hooks(Runnable inOpen, Runnable inApply, Tally tally) implements StateMachine {
        Hooks(Runnable inOpen, Runnable inApply) {
            this(inOpen, inApply, new Tally());
        }

        @Override
        public String version() {
            return tally.version();
        }

        @Override
        public void open(KeyedState state) {
            inOpen.run();
            tally.open(state);
        }

        @Override
        public Bytes apply(Command command) {
            inApply.run();
            return tally.apply(command);
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
