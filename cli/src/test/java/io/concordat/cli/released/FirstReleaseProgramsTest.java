package io.concordat.cli.released;

import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.cli.Ran;
import io.concordat.client.Administration;
import io.concordat.client.ClientSession;
import io.concordat.client.SessionListener;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.jepsen.check.Budget;
import io.concordat.jepsen.check.Checker;
import io.concordat.jepsen.check.Judgement;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.junit.ClusterUnderTest;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.Models;
import io.concordat.node.ClusterConnection;
import io.concordat.node.PortAllocator;
import io.concordat.node.RunningNode;
import io.concordat.node.config.ClientFile;
import io.concordat.node.config.ClusterFile;
import io.concordat.node.config.ClusterFiles;
import io.concordat.node.config.ConfigRefused;
import io.concordat.node.config.NodeFile;
import io.concordat.raft.RaftFactory;
import io.concordat.replica.StartRefused;
import io.concordat.runtime.RandomSource;
import io.concordat.services.ServiceLink;
import io.concordat.services.Services;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterResult;
import io.concordat.services.lock.LockProvider;
import io.concordat.services.lock.client.FencedResource;
import io.concordat.services.lock.client.HeldLock;
import io.concordat.services.lock.client.LockClient;
import io.concordat.services.lock.client.LockFailedException;
import io.concordat.services.lock.client.LockOptions;
import io.concordat.services.lock.client.LockRequest;
import io.concordat.services.lock.client.StaleFenceException;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.Trace;
import io.concordat.simulation.time.SeededRandom;
import io.concordat.simulation.workload.Workload;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Programs in the style of the first release's pages. This file also compiles against 0.1: keep its names. */
@SuppressWarnings("deprecation")
@Tag("slow")
class FirstReleaseProgramsTest {
    @RegisterExtension
    static final ClusterUnderTest CLUSTER =
            ClusterUnderTest.of("raft", 3).under("kill,partition").lasting(ofSeconds(8));

    private static final Duration WAIT = ofSeconds(60);

    @Test
    void anEmbeddedMachineIsAskedThroughItsOldOverride(@TempDir Path data) throws Exception {
        Echo machine = new Echo();
        try (Node node = embed(data, machine)) {
            // Only a replica that is idle asks.
            for (int i = 0; i < 1_000 && !machine.asked; i++) {
                assertThat(node.group("main")
                                .submit(Bytes.utf8("x"))
                                .get(60, SECONDS)
                                .orThrow()
                                .toUtf8())
                        .isEqualTo("x");
            }
            assertThat(machine.asked).isTrue();
            assertThat(assertThrows(StartRefused.class, () -> embed(data, new Echo()))
                            .code())
                    .isEqualTo(ErrorCode.DIRECTORY_IN_USE);
        }
    }

    private static Node embed(Path data, StateMachine machine) throws StartRefused {
        return Concordat.node(data)
                .raft("a=127.0.0.1:7400")
                .host("main", machine)
                .start();
    }

    @Test
    void locksAreTakenRefusedCancelledAndFenced() throws Exception {
        Services services =
                new Services(new TreeMap<>(Map.of(LockProvider.NAME, new LockProvider().create(Limits.DEFAULTS))));
        LockRequest request = LockRequest.exclusive("orders/42");
        FencedResource<String> store = new FencedResource<>("row");
        try (Node node = Concordat.inMemory().host("main", services).start();
                LockClient locks = LockClient.of(
                        node.group("main"), LockOptions.ofTtl(WAIT).withTimeout(WAIT))) {
            HeldLock first = locks.acquire("orders/42", WAIT);
            assertThat(locks.acquireAsync(request.as("cancelled")).cancel(false))
                    .isTrue();
            LockRequest atOnce = request.as("other").within(Duration.ZERO);
            assertThat(locks.tryAcquireAsync(atOnce).get()).isEmpty();
            assertThat(assertThrows(LockFailedException.class, () -> locks.acquire(atOnce))
                            .code())
                    .isEqualTo(ErrorCode.LOCK_BUSY);
            assertThat(first.release()).isTrue();

            try (HeldLock next = locks.acquireAsync(request.within(WAIT)).get()) {
                store.use(next.fence(), String::length);
                assertThatThrownBy(() -> store.use(first.fence(), String::length))
                        .isInstanceOf(StaleFenceException.class);
            }
        }
    }

    @Test
    void aRemoteClientReadsItsFilesAndCounts(@TempDir Path directory) throws Exception {
        Path home = directory.resolve("node-1");
        assertThatThrownBy(() -> NodeFile.read(home)).isInstanceOf(ConfigRefused.class);
        Ran.concordat("init", directory.toString(), "--nodes", "1", "--base-port", "" + PortAllocator.freeRun(10))
                .exits(0);
        ClusterFile cluster = ClusterFiles.read(directory.resolve(ClusterFile.NAME));
        try (RunningNode node = RunningNode.start(home, reason -> {});
                ClusterConnection connection =
                        ClusterConnection.open(cluster, ClientFile.read(directory.resolve(ClientFile.ADMIN)), "main")) {
            ClusterFile.NodeEntry entry = node.entry();
            assertThat(entry)
                    .isEqualTo(connection.cluster().node(NodeFile.read(home).node()));
            ClientSession session = connection
                    .client()
                    .openSession(WAIT, WAIT, SessionListener.NONE)
                    .get();
            CounterClient counters = CounterClient.mounted(ServiceLink.of(
                    command -> session.submit(command, WAIT),
                    query -> connection.client().query(query, WAIT)));

            CounterResult added = counters.add("hits", 7).get();
            CounterResult swapped = counters.compareAndSet("hits", 1, 2).get();

            assertThat(((CounterResult.Value) added).value()).isEqualTo(7);
            assertThat(((CounterResult.Refused) swapped).found()).isEqualTo(7);
            assertThat(counters.get("hits").thenApply(CounterResult::orThrow).get())
                    .isEqualTo(7);
            assertThat(Administration.through(connection.client())
                            .saveSnapshot(WAIT)
                            .get())
                    .isPositive();
        }
    }

    @Test
    void aHistoryIsJudged(@TempDir Path directory) throws Exception {
        History history = HistoryFile.read(
                Files.writeString(
                        directory.resolve("history.edn"),
                        """
                {:process 0 :type :invoke :f :write :value 1}
                {:process 0 :type :ok :f :write :value 1}
                {:process 1 :type :invoke :f :read :value nil}
                {:process 1 :type :ok :f :read :value 2}
                """));
        Model<?> model = Models.named("cas-register", history.notation(), null);
        Judgement judgement = Checker.standard().judge(model, history, Budget.of(SECONDS.toNanos(60)));
        assertThat(judgement.validity()).isEqualTo(Judgement.Validity.INVALID);
    }

    @Test
    void aSimulationIsTraced() {
        ByteArrayOutputStream trace = new ByteArrayOutputStream();
        Simulation.of(new RaftFactory())
                .machine(Echo::new, random -> commandFrom(random), random -> queryFrom(random))
                .with(plan -> plan.withTrace(Trace.to(new PrintStream(trace, true, StandardCharsets.UTF_8))))
                .time(ofSeconds(1))
                .seeds(1, 1)
                .run()
                .orThrow();
        assertThat(trace.size()).isPositive();
    }

    @Test
    void aSimulationAsksItsModel() {
        Workload.Model silent = new Workload.Model() {
            @Override
            public Bytes reply(long place, Bytes command, Bytes replied) {
                return Bytes.EMPTY;
            }

            @Override
            public Bytes answer(long place, Bytes query, Bytes answered) {
                return answered;
            }
        };
        Workload workload =
                new Workload(Echo::new, random -> commandFrom(random), random -> queryFrom(random), () -> silent);
        Simulation simulation = Simulation.of(new RaftFactory())
                .with(plan -> plan.withWorkload(workload))
                .faults("none")
                .time(ofSeconds(2))
                .seeds(1, 1);
        assertThat(simulation.run().failures()).hasSize(1);
    }

    private static Bytes commandFrom(SeededRandom random) {
        return Bytes.utf8("c" + random.below(100));
    }

    private static Bytes queryFrom(RandomSource random) {
        return Bytes.utf8("q" + random.nextLong(100));
    }

    private static final class Echo implements StateMachine {
        volatile boolean asked;

        @Override
        public Bytes apply(Command command) {
            return command.bytes();
        }

        @Override
        public Bytes query(Query query) {
            return query.bytes();
        }

        @Override
        public boolean brief(Bytes request) {
            asked = true;
            return true;
        }
    }
}
