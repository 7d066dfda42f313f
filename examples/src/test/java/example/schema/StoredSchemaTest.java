package example.schema;

import static example.schema.Tills.CODEC;
import static example.schema.Tills.perTenant;
import static example.schema.Tills.sums;
import static example.schema.Tills.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import example.schema.Tills.Parts;
import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.api.StateSchema;
import io.concordat.bytes.Bytes;
import io.concordat.error.StartRefused;
import io.concordat.node.ClusterInit;
import io.concordat.node.ClusterRecovery;
import io.concordat.node.ClusterRestore;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.records.Descending;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordKeyCodec;
import io.concordat.records.RecordMachine;
import io.concordat.records.Since;
import io.concordat.records.StoredAs;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Code that would misread the stored state does not start, and the code that has written it always does. */
@Tag("slow")
class StoredSchemaTest {
    private static final Supplier<StateMachine> FIRST = version("1", sums("sums"));
    private static final Parts IN_CENTS = sums("sums", Cents.class, Cents::new, Cents::cents);

    record Cents(long cents) {}

    record Kept(@StoredAs("total") long cents) {}

    private final int port = PortAllocator.freeRun(10);

    @TempDir
    private Path home;

    private NodeBuilder alone(Supplier<StateMachine> build) {
        return Concordat.node(home.resolve("one"))
                .raft("one=127.0.0.1:" + port)
                .openPorts()
                .host("till", build);
    }

    private ConcordatAdmin admin() {
        ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("one/admin.toml"));
        // Unlike a snapshot, this waits until the node has accepted the connection.
        admin.within(Duration.ofMinutes(1)).configuration();
        return admin;
    }

    private Path schemaFile() {
        return home.resolve("one/data/snapshots/0/schema");
    }

    /** The seal of an orderly stop would report the change of {@code file}. */
    private Path unsealed(Path file) throws IOException {
        Files.delete(home.resolve("one/data/SEAL"));
        return file;
    }

    private long upgrade(Supplier<StateMachine> first, Supplier<StateMachine> second) throws Exception {
        try (Node node = alone(first).host("till", second).start();
                ConcordatAdmin admin = admin()) {
            admin.within(Duration.ofMinutes(1)).upgrade();
            return Tills.add(node.group("till", CODEC), 5);
        }
    }

    private static long add(NodeBuilder program, long amount) throws Exception {
        try (Node node = program.start()) {
            return Tills.add(node.group("till", CODEC), amount);
        }
    }

    private static void assertRefused(NodeBuilder program, String part) {
        assertThatThrownBy(() -> program.start().close())
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("group till", "would misread", part);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBuildThatRenamesAMapOrAComponentDoesNotStartAndChangesNothing(boolean onDisk) throws Exception {
        Function<Parts, NodeBuilder> build =
                parts -> alone(onDisk ? Concordat.onDisk(version("1", parts)) : version("1", parts));
        String computed = "sums-" + home.getNameCount();
        add(build.apply(sums(computed)), 100);
        byte[] stored = Files.readAllBytes(schemaFile());

        assertRefused(build.apply(sums("balances")), "the map '" + computed + "'");
        assertRefused(build.apply(sums(computed, Cents.class, Cents::new, Cents::cents)), "Sum.total");

        assertThat(schemaFile()).hasBinaryContent(stored);
        assertThat(add(build.apply(sums(computed)), 5)).isEqualTo(105);
        assertThat(add(build.apply(sums(computed, Kept.class, Kept::new, Kept::cents)), 5))
                .isEqualTo(110);
    }

    record Noted(long total, String note) {}

    record NotedLater(long total, @Since("2") String note) {}

    @Test
    void aComponentThatIsAddedWithoutSinceDoesNotStart() throws Exception {
        add(alone(FIRST), 100);
        Parts forgotten = sums("sums", Noted.class, sum -> new Noted(sum, null), Noted::total);
        Parts marked = sums("sums", NotedLater.class, sum -> new NotedLater(sum, null), NotedLater::total);

        assertThatThrownBy(() -> add(alone(version("1", forgotten)).host("till", version("2", forgotten)), 0))
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("adds [Noted.note] to the map 'sums'", "@Since");
        assertThat(upgrade(version("1", marked), version("2", marked))).isEqualTo(105);
    }

    static final class WiderTill extends RecordMachine<WiderTill.Request> {
        sealed interface Request {}

        record Add(String tenant, long amount, String note) implements Request, Command.Returning<Long> {}

        record Ping() implements Request, Query.Returning<Long> {}

        WiderTill() {
            super(RecordCodec.calls(Request.class));
        }

        @Override
        protected void open(KeyedState state, Handlers on) {
            var add = sums("sums").apply(state);
            on.command(
                    Add.class,
                    (request, context) -> add.applyAsLong(new Tills.Add(request.tenant(), request.amount())));
            on.query(Ping.class, (ping, context) -> 0L);
        }
    }

    @Test
    void aRequestThatGrowsWithoutSinceDoesNotStartButANewRequestIsNoCause() throws Exception {
        add(alone(FIRST), 100);

        assertThatThrownBy(() -> alone(WiderTill::new).start().close())
                .hasMessageContaining("adds [Add.note] to a request")
                .hasMessageNotContaining("Ping");
        assertThat(add(alone(FIRST), 5)).isEqualTo(105);
    }

    record Rising(long cents) {}

    record Falling(@Descending long cents) {}

    private NodeBuilder indexed(Consumer<StateMap<Cents>> index) {
        return alone(version("1", state -> {
            index.accept(new StateMap<>(state, "sums", RecordCodec.of(Cents.class)));
            return IN_CENTS.apply(state);
        }));
    }

    @Test
    void aBuildThatChangesTheKeysOfAnIndexDoesNotStart() throws Exception {
        var rising = RecordKeyCodec.of(Rising.class);
        Consumer<StateMap<Cents>> first = map -> map.index("i", rising, sum -> new Rising(sum.cents()));
        add(indexed(first), 100);

        assertRefused(indexed(map -> map.uniqueIndex("i", rising, sum -> new Rising(sum.cents()))), "'sums.i'");
        assertRefused(
                indexed(map -> map.index("i", RecordKeyCodec.of(Falling.class), sum -> new Falling(sum.cents()))),
                "'sums.i'");
        assertThat(add(indexed(first), 5)).isEqualTo(105);
    }

    @Test
    void theOperatorCanAcceptOneRefusalButNotTheNext() throws Exception {
        add(alone(FIRST), 100);
        Supplier<StateMachine> renamed = version("1", sums("balances"));
        String consent = catchThrowable(() -> add(alone(renamed), 0))
                .getMessage()
                .replaceFirst("(?s).*schema.accept = \"(.*?)\".*", "$1");

        assertRefused(alone(version("1", IN_CENTS)).set("schema.accept", consent), "Sum.total");
        assertThat(add(alone(renamed).set("schema.accept", consent), 5)).isEqualTo(5);
        assertThat(add(alone(renamed), 5)).isEqualTo(10);
    }

    @Test
    void dataWithoutASchemaAdoptsOneOnlyAfterAnEqualReplay() throws Exception {
        add(alone(FIRST), 100);
        Files.delete(unsealed(schemaFile()));

        try (Node changed = alone(version("1", IN_CENTS)).start()) {
            assertThatThrownBy(() -> Tills.add(changed.group("till", CODEC), 0)).hasMessageContaining("FAILED");
        }
        assertThat(schemaFile()).doesNotExist();
        assertThat(add(alone(FIRST), 0)).isEqualTo(100);
    }

    @Test
    void aDamagedSchemaCountsAsNoneAndIsReplaced() throws Exception {
        add(alone(FIRST), 100);
        byte[] stored = Files.readAllBytes(schemaFile());
        Files.writeString(unsealed(schemaFile()), "damaged");

        assertThat(add(alone(FIRST), 5)).isEqualTo(105);
        assertThat(schemaFile()).hasBinaryContent(stored);
    }

    /** If this fails, the description of a program has changed: see {@code SchemaEntries}. Never renew the sample. */
    @Test
    void aSchemaInTheFirstFormatAdmitsItsProgramAndNoOther() throws Exception {
        add(alone(version("1", Catalogue::open)), 100);
        try (InputStream sample = StoredSchemaTest.class.getResourceAsStream("/schema-1.bin")) {
            Files.copy(sample, unsealed(schemaFile()), StandardCopyOption.REPLACE_EXISTING);
        }
        assertRefused(alone(FIRST), "the map 'articles'");
        assertThat(add(alone(version("1", Catalogue::open)), 5)).isEqualTo(105);
    }

    @Test
    void anOpenThatCreatesItsMapsFromTheStateAlwaysStarts() throws Exception {
        // A tenant that leaves keeps its entries. A first run has a map that later ones lack.
        Supplier<StateMachine> program = version("1", state -> {
            StateMap<String> tenants = new StateMap<>(state, "tenants", Codec.UTF8);
            if (tenants.count(KeyRange.all()) == 0) {
                new StateMap<>(state, "setup", Codec.UTF8).put("done", "yes");
                tenants.put("current", "0");
            }
            String tenant = tenants.get("current");
            new StateMap<>(state, "of-" + tenant, Codec.UTF8).get("entry");
            return add -> {
                new StateMap<>(state, "of-" + tenant, Codec.UTF8).put("entry", "left");
                tenants.put("current", Long.toString(add.amount()));
                return add.amount();
            };
        });
        for (long run = 1; run <= 3; run++) {
            try (Node node = alone(program).start()) {
                assertThat(Tills.add(node.group("till", CODEC), run)).isEqualTo(run);
                try (ConcordatAdmin admin = admin()) {
                    admin.saveSnapshots();
                }
            }
        }
    }

    @Test
    void theEarlierBuildStartsAgainAfterOneThatHasOnlyAddedAnEmptyMap() throws Exception {
        add(alone(FIRST), 100);
        add(
                alone(version("1", state -> {
                    new StateMap<>(state, "notes", Codec.UTF8).get("first");
                    return sums("sums").apply(state);
                })),
                5);
        assertThat(add(alone(FIRST), 5)).isEqualTo(110);
    }

    @Test
    void aMapThatACallHasCreatedIsRememberedForTheNextVersion() throws Exception {
        Parts scoped = state -> add ->
                sums("sums").apply(state.scoped(Bytes.utf8(add.tenant()))).applyAsLong(add);
        try (Node node = alone(version("1", scoped)).start();
                ConcordatAdmin admin = admin()) {
            Tills.add(node.group("till", CODEC), 100);
            admin.saveSnapshots();
        }
        assertThatThrownBy(() -> upgrade(version("1", scoped), version("2", scoped)))
                .hasMessageContaining("neither creates nor declares the map 'sums'");
        Parts declared = state -> {
            StateSchema.of(state).family("sums", RecordCodec.of(Tills.Sum.class));
            return scoped.apply(state);
        };
        assertThat(upgrade(version("1", scoped), version("2", declared))).isEqualTo(105);
    }

    @Test
    void theMapsOfDataWithoutASchemaAreFoundInTheState() throws Exception {
        Supplier<StateMachine> first = version("1", perTenant("sums-"));
        try (Node node = alone(first).start();
                ConcordatAdmin admin = admin()) {
            Tills.add(node.group("till", CODEC), 100);
            admin.saveSnapshots();
        }
        Files.delete(unsealed(schemaFile()));
        assertThatThrownBy(() -> upgrade(first, version("2", perTenant("sums/"))))
                .hasMessageContaining("neither creates nor declares the map 'sums-acme'");
    }

    @Test
    void aFullStopABackupAndARecoveryCompareTheSchemaToo() throws Exception {
        Path member = initialised().resolve("node-1");
        Path backup = home.resolve("backup");
        try (Node node = at(member, FIRST).start();
                ConcordatAdmin admin = ConcordatAdmin.connect(member.resolveSibling("admin.toml"))) {
            Tills.add(node.group("till", CODEC), 100);
            admin.within(Duration.ofMinutes(1)).backup(backup);
            admin.saveSnapshots();
        }
        assertRefused(at(member, version("2", sums("balances"))), "the map 'sums'");
        assertThat(add(at(member, FIRST), 5)).isEqualTo(105);

        ClusterRestore.from(backup).into(home.resolve("restored"));
        Path restored = home.resolve("restored/node-1");
        assertRefused(at(restored, version("1", IN_CENTS)), "Sum.total");
        assertThatThrownBy(() -> add(at(restored, version("2", sums("balances"))), 0))
                .isInstanceOf(StartRefused.class);
        assertThat(add(at(restored, FIRST), 1)).isEqualTo(101);

        assertThatThrownBy(() -> ClusterRecovery.of(member)
                        .host("till", version("1", IN_CENTS))
                        .run())
                .hasMessageContainingAll("would misread", "Sum.total");
        ClusterRecovery.of(member).host("till", FIRST).run();
        assertRefused(at(member, version("1", IN_CENTS)), "Sum.total");
        assertThat(add(at(member, FIRST), 1)).isEqualTo(106);
    }

    private static NodeBuilder at(Path member, Supplier<StateMachine> build) {
        return Concordat.node(member).host("till", build);
    }

    private Path initialised() throws Exception {
        new ClusterInit(home.resolve("c"), "raft", 1, List.of("127.0.0.1"), port, Map.of("groups", "till"), false)
                .write();
        return home.resolve("c");
    }
}
