package io.concordat.engine.internal.replica;

import io.concordat.api.Access;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.ConcurrentReads;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateRequests;
import io.concordat.api.TypedStateMachine;
import io.concordat.api.internal.ReadAhead;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.RightsTable;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.execution.FaultyKeyedStore;
import io.concordat.engine.internal.health.GroupCounters;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.order.intake.Arrival;
import io.concordat.engine.internal.order.intake.Backpressure;
import io.concordat.engine.internal.order.intake.OrderedQuery;
import io.concordat.engine.internal.order.intake.PendingReads;
import io.concordat.engine.internal.order.intake.QueryCaller;
import io.concordat.engine.internal.order.intake.RequestDeadlines;
import io.concordat.engine.internal.order.intake.Routes;
import io.concordat.engine.internal.order.intake.SessionKey;
import io.concordat.engine.internal.replica.wiring.GroupParts;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.error.StartRefused;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.pacing.internal.Budget;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** An applier whose machine has readers. They run only in {@link #runReaders}, on the test's thread. */
@NullMarked
final class ReadingGroup {
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    static final Duration RETENTION = Duration.ofMinutes(1);

    final StepStage stage = new StepStage();
    final FaultyKeyedStore store = new FaultyKeyedStore();
    final FakeClient client = new FakeClient(ContractNode.CLIENT);
    final GroupParts parts;
    final Applier applier;

    /** The calls that readers have got. */
    final List<String> onReaders = new ArrayList<>();

    /** Runs at the beginning of those calls. */
    BiConsumer<String, KeyedState> inReader = (request, state) -> {};

    /** Runs at the beginning of the calls of the executing instance. */
    Runnable inExecuting = () -> {};

    /** The state of the executing instance. */
    KeyedState live = new MerkleState();

    Consumer<PendingReads.Read> admitted = read -> {};
    Duration timeout = TIMEOUT;
    long clusterNanos;
    final Backpressure backpressure = new Backpressure(Limits.DEFAULTS, new Budget(1 << 20), new GroupCounters());
    private LogEntry last = LogChain.genesis(ContractNode.MAIN, ContractNode.GENESIS);
    private long commands;
    private final Routes routes = new Routes(Limits.DEFAULTS);
    private final Map<FakeClient, QueryCaller> callers = new HashMap<>();

    /** A command is "key=value", with a request id if it begins with '#'. A query is a key. */
    @ConcurrentReads
    @SuppressWarnings("NullAway.Init")
    private final class Values extends TypedStateMachine<String, String> {
        private KeyedState state;
        private StateRequests<String, String> ids;

        Values() {
            super(new Codec.Pair<>(Codec.UTF8, Codec.UTF8));
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
            ids = new StateRequests<>(opened, "ids", this, RETENTION);
            called("open");
        }

        private void called(String request) {
            if (state instanceof ReadAhead) {
                onReaders.add(request);
                inReader.accept(request, state);
            } else {
                live = state;
                inExecuting.run();
            }
        }

        @Override
        protected String execute(String command, Command context) {
            called(command);
            return command.startsWith("#") ? ids.once(command, context, "", () -> put(command)) : put(command);
        }

        private String put(String command) {
            String[] pair = command.split("=", -1);
            state.put(Bytes.utf8(pair[0]), Bytes.utf8(pair[1]));
            return "";
        }

        @Override
        protected String answer(String query, Query context) {
            called(query);
            return query.equals("time")
                    ? Long.toString(context.clusterNanos())
                    : Objects.requireNonNullElse(state.get(Bytes.utf8(query)), Bytes.utf8("none"))
                            .toUtf8();
        }

        @Override
        protected Access commandAccess(String command) {
            return command.startsWith("secret") ? Access.WRITE_ALL : Access.NONE;
        }

        @Override
        protected Access queryAccess(String query) {
            return commandAccess(query);
        }

        @Override
        public boolean isFast(Bytes request) {
            return request.toUtf8().equals("fast");
        }

        @Override
        public void settled(long index, long nanos) {
            called("settled");
        }
    }

    ReadingGroup(boolean onDisk) {
        this(onDisk, Settings.NONE, Limits.DEFAULTS);
    }

    @SuppressWarnings("NullAway") // An applier needs no transport, keys or log writer.
    ReadingGroup(boolean onDisk, Settings settings, Limits limits) {
        Supplier<StateMachine> machines =
                () -> onDisk ? new MachineOnDisk("main", new Values(), () -> store) : new Values();
        EpochStart plain = EpochStart.PLAIN;
        RightsTable rights = RightsTable.NONE.with(
                client.clientKey(), List.of(new RightsTable.Grant(0, Bytes.utf8("public"), true)));
        EpochStart epoch = new EpochStart(
                settings,
                Revisions.NEWEST,
                plain.stateBytes(),
                0,
                rights,
                plain.priorities(),
                plain.owners(),
                List.of(),
                plain.names());
        HostSetup setup = new HostSetup(
                1,
                ContractNode.CLUSTER,
                ContractNode.GENESIS,
                false,
                epoch,
                limits,
                new ScriptedProtocol.Factory(""),
                List.of(new HostSetup.HostedGroup(0, "main", machines)),
                new InMemoryDisk(),
                null,
                stage,
                null,
                new Ed25519Verifier(),
                new PlainFacts());
        try {
            OpenedParts opened = new OpenedParts(setup);
            parts = opened.parts;
            applier = opened.applier(routes, new FastCommandTest.Unheard());
        } catch (StartRefused e) {
            throw new AssertionError(e);
        }
        applier.apply(List.of(last));
        commit(ContractNode.open(ContractNode.CLIENT));
    }

    void run(String... batch) {
        commit(ContractNode.commands(ContractNode.CLIENT, commands + 1, batch));
        commands += batch.length;
    }

    private void commit(Bundle bundle) {
        last = LogChain.append(
                last.hash(), 1, Batch.of(last.index() + 1, ++clusterNanos, 0, List.of(bundle)), ContractNode.MAIN);
        applier.apply(List.of(last));
        stage.settle();
    }

    void ask(long id, String query) {
        ask(client, id, query);
    }

    void ask(FakeClient from, long id, String query) {
        long now = stage.clock().monotonicNanos();
        PendingReads.Read read = new PendingReads.Read(
                callerOf(from),
                id,
                Bytes.EMPTY,
                Bytes.utf8(query),
                now + timeout.toNanos() / 2,
                now + timeout.toNanos());
        admitted.accept(read);
        applier.read(last.index(), List.of(read));
        stage.settle();
    }

    QueryCaller callerOf(FakeClient from) {
        return callers.computeIfAbsent(from, same -> new QueryCaller(from, backpressure.enter(from.clientKey())));
    }

    /** Gives a query of {@link #client} the next slot. Copies have the same {@code id}. */
    void order(long id, String query) {
        Bundle bundle = orderedQuery(id, query);
        OrderedQuery awaited = new OrderedQuery(callerOf(client), stage.clock().monotonicNanos() + timeout.toNanos());
        routes.put(SessionKey.of(bundle), new Arrival(client, bundle, null, RequestDeadlines.NEVER, () -> {}, awaited));
        commit(bundle);
        routes.remove(SessionKey.of(bundle), client);
    }

    /** As {@link #order}, before the client's own copy has reached this member. */
    void orderUnawaited(long id, String query) {
        commit(orderedQuery(id, query));
    }

    private Bundle orderedQuery(long id, String query) {
        Bytes session = new ByteWriter(16).u64(0).u64(id).toBytes();
        return Bundle.query(
                new Bundle.Identity(ContractNode.CLUSTER, 0, session, client.clientKey()),
                Bytes.utf8(query),
                ContractNode.CLIENT::sign);
    }

    /** As {@link #answers}, for ordered queries. A text ends with '@' and its index. */
    List<String> orderedAnswers() {
        List<String> all = new ArrayList<>();
        for (Frame frame : client.frames(Frame.Kind.REPLIES)) {
            var header = FakeClient.parse(frame);
            all.add(
                    header.getError().isEmpty()
                            ? frame.joinedPayload().toUtf8().substring(1) + "@" + header.getIndex()
                            : header.getError());
        }
        return all;
    }

    void readForLong(KeyedState state) {
        for (int i = 0; i < 10; i++) {
            stage.advance(Duration.ofMillis(20));
            state.get(Bytes.EMPTY);
        }
    }

    void runReaders() {
        stage.advance(Duration.ofMillis(2));
        stage.runDetached();
    }

    /** The texts or error codes that {@link #client} has got. */
    List<String> answers() {
        List<String> all = new ArrayList<>();
        for (Frame frame : client.frames(Frame.Kind.QUERY_REPLY)) {
            String error = client.answers().get(all.size()).getError();
            all.add(error.isEmpty() ? frame.joinedPayload().toUtf8().substring(1) : error);
        }
        return all;
    }

    /** As the metrics count them. */
    long callsOf(String method) {
        return parts.node.usage.calls.byKind().entrySet().stream()
                .filter(row -> row.getKey().method().equals(method))
                .mapToLong(row -> row.getValue().count())
                .sum();
    }
}
