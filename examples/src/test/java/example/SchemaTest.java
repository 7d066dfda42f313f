package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.DateTimers;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.api.StateOutbox;
import io.concordat.api.StateSchema;
import io.concordat.api.StateTimers;
import io.concordat.api.Timers;
import io.concordat.api.Zone;
import io.concordat.bytes.Bytes;
import io.concordat.node.TestCluster;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import io.concordat.records.Since;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code open} creates decides whether a group or a version may begin. */
class SchemaTest {
    private static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    sealed interface Request {}

    record Withdraw(long amount, @Since("2") boolean onlyIfCovered) implements Request, Command.Returning<String> {}

    record Account(String owner, long balance) {}

    record Renamed(String owner, long cents) {}

    record Aliased(String owner, @JsonAlias("balance") long cents) {}

    @JsonIgnoreProperties("balance")
    record Emptied(String owner) {}

    record Tenant(String name, int quota) {}

    record Meeting(ZonedDateTime at) {}

    enum Currency {
        EUR
    }

    record Price(Currency currency, Zone zone) {}

    private static Supplier<StateMachine> version(String version, Consumer<KeyedState> parts) {
        return () -> new RecordMachine<>(CODEC) {
            @Override
            public String version() {
                return version;
            }

            @Override
            protected void open(KeyedState state, Handlers on) {
                parts.accept(state);
                on.command(Withdraw.class, (withdraw, context) -> version);
            }
        };
    }

    private static Consumer<KeyedState> map(String name, Class<?> values) {
        return state -> new StateMap<>(state, name, RecordCodec.of(values));
    }

    private static Consumer<KeyedState> declaring(Consumer<StateSchema> declaration) {
        return state -> declaration.accept(StateSchema.of(state));
    }

    private static String active(TestCluster cluster) throws Exception {
        return cluster.group("bank", CODEC)
                .within(Duration.ofMinutes(1))
                .call(new Withdraw(1, false))
                .get();
    }

    /** The upgrade to {@code wrong} is refused, and that to {@code right} then succeeds. */
    private static void assertRefused(
            Supplier<StateMachine> first, Supplier<StateMachine> wrong, String why, Supplier<StateMachine> right)
            throws Exception {
        try (TestCluster cluster = TestCluster.raft(1).host("bank", first).start()) {
            cluster.deploy("bank", List.of(first, wrong));
            assertThatThrownBy(cluster::upgrade).hasMessageContaining(why);
            assertThat(active(cluster)).isEqualTo("1");

            cluster.deploy("bank", List.of(first, right));
            cluster.upgrade();
            assertThat(active(cluster)).isEqualTo("2");
        }
    }

    private static void assertRefused(
            Consumer<KeyedState> first, Consumer<KeyedState> wrong, String why, Consumer<KeyedState> right)
            throws Exception {
        assertRefused(version("1", first), version("2", wrong), why, version("2", right));
    }

    private static void assertRefusedAsNew(Consumer<KeyedState> wrong, String why, Consumer<KeyedState> right)
            throws Exception {
        assertThatThrownBy(() ->
                        TestCluster.raft(1).host("bank", version("1", wrong)).start())
                .hasMessageContaining(why);
        assertRefused(state -> {}, wrong, why, right);
    }

    @Test
    void aRenamedPartIsRefusedUnlessTheOldOneIsAbandoned() throws Exception {
        Consumer<KeyedState> renamed = state -> new StateOutbox<>(state, "receipts", Codec.UTF8);
        assertRefused(
                state -> new StateOutbox<>(state, "mail", Codec.UTF8),
                renamed,
                "does not create the outbox 'mail' in open()",
                renamed.andThen(declaring(schema -> schema.abandons("mail"))));
    }

    private static Consumer<KeyedState> counting(Function<SortedStateMap<Long, String>, KeyRange> range) {
        return state -> {
            var jobs = StateMap.sorted(state, "jobs", KeyCodec.LONG, Codec.UTF8);
            long unused = jobs.count(range.apply(jobs));
        };
    }

    @Test
    void aTextAsTheBoundOfEncodedKeysIsRefusedInOpen() throws Exception {
        assertRefusedAsNew(
                counting(jobs -> KeyRange.all().after("7")),
                "selects the wrong entries of the map 'jobs'",
                counting(jobs -> KeyRange.all().after(jobs.key(7L))));
    }

    @Test
    void anOutboxRefusesAWrapperOfTheContextButTakesTheOriginal() throws Exception {
        Supplier<StateMachine> bank = () -> new RecordMachine<>(CODEC) {
            @Override
            protected void open(KeyedState state, Handlers on) {
                var outbox = new StateOutbox<>(state, "mail", Codec.UTF8);
                on.command(Withdraw.class, (withdraw, context) -> {
                    var wrapper = (Command) Proxy.newProxyInstance(
                            Command.class.getClassLoader(),
                            new Class<?>[] {Command.class},
                            (proxy, method, arguments) -> method.invoke(context, arguments));
                    return "number " + outbox.add("hello", withdraw.amount() == 1 ? context : wrapper);
                });
            }
        };
        try (TestCluster cluster = TestCluster.raft(1).host("bank", bank).start()) {
            assertThatThrownBy(() -> cluster.group("bank", CODEC)
                            .call(new Withdraw(2, false))
                            .get())
                    .hasMessageContaining("FAILED");
            assertThat(active(cluster)).isEqualTo("number 1");
        }
    }

    @Test
    void aRenamedComponentNeedsAnAlias() throws Exception {
        assertRefused(
                map("accounts", Account.class),
                map("accounts", Renamed.class),
                "the map 'accounts' holds [Account.balance]",
                map("accounts", Aliased.class));
    }

    @Test
    void aRefusedVersionLeavesNoTraceInTheFormats(@TempDir Path home) throws Exception {
        Supplier<StateMachine> first = version("1", map("accounts", Account.class));
        try (TestCluster cluster = TestCluster.raft(1).host("bank", first).start()) {
            cluster.deploy("bank", List.of(first, version("2", map("accounts", Renamed.class))));
            assertThatThrownBy(cluster::upgrade).hasMessageContaining("does not read");
            cluster.deploy("bank", List.of(first, version("2", map("accounts", Aliased.class))));
            cluster.upgrade();

            cluster.assertCompatibleRecords("bank", home.resolve("formats"));
            assertThat(home.resolve("formats")).content().contains("Aliased").doesNotContain("Renamed");
        }
    }

    @Test
    void aMapIsComparedWhileItMovesToDisk() throws Exception {
        assertRefused(
                version("1", map("accounts", Account.class)),
                Concordat.onDisk(version("2", map("accounts", Renamed.class))),
                "holds [Account.balance]",
                Concordat.onDisk(version("2", map("accounts", Account.class))));
    }

    @Test
    void timersCannotChangeTheirKeysUnlessThatIsDeclared() throws Exception {
        Consumer<KeyedState> numbered = state -> new Timers<>(state, "leases", KeyCodec.LONG, (key, at) -> {});
        assertRefused(
                state -> new Timers<>(state, "leases", Codec.UTF8, (key, at) -> {}),
                numbered,
                "the timers 'leases' holds [key ",
                numbered.andThen(declaring(schema -> schema.converts("leases", "1"))));
    }

    @Test
    void theKeyOfATimerCannotEvenGainAComponent() throws Exception {
        Consumer<KeyedState> timers = state ->
                new Timers<>(state, "seats", RecordCodec.of(Withdraw.class).asOf("1"), (key, at) -> {});
        assertRefused(
                timers,
                state -> new Timers<>(state, "seats", RecordCodec.of(Withdraw.class), (key, at) -> {}),
                "key without Withdraw.onlyIfCovered",
                timers);
    }

    @Test
    void aConversionCoversOnlyAnUpgradeFromItsVersion() throws Exception {
        Consumer<KeyedState> renamed = map("accounts", Renamed.class);
        assertRefused(
                map("accounts", Account.class),
                renamed.andThen(declaring(schema -> schema.converts("accounts", "0"))),
                "converts(\"accounts\", \"1\")",
                renamed.andThen(declaring(schema -> schema.converts("accounts", "1"))));
    }

    @Test
    void theNameOfARemovedComponentIsNotUsedAgain() throws Exception {
        assertRefused(
                map("accounts", Emptied.class),
                map("accounts", Account.class),
                "Emptied.balance",
                map("accounts", Emptied.class));
    }

    @Test
    void aDeclarationCoversOnlyItsOwnScope() throws Exception {
        Consumer<KeyedState> inB = state -> map("accounts", Account.class).accept(state.scoped(Bytes.utf8("b")));
        Consumer<KeyedState> abandons = declaring(schema -> schema.abandons("accounts"));
        assertRefused(
                inB,
                state -> abandons.accept(state.scoped(Bytes.utf8("a"))),
                "does not create the map 'accounts'",
                abandons);
    }

    @Test
    void machinesThatAreHostedAsObjectsAreComparedToo(@TempDir Path home) {
        StateMachine first = version("1", map("accounts", Account.class)).get();
        StateMachine second = version("2", state -> {}).get();

        assertThatThrownBy(() -> Concordat.node(home)
                        .raft("one=127.0.0.1:1")
                        .host("bank", first)
                        .host("bank", second)
                        .start())
                .hasMessageContaining("does not create the map 'accounts'");
    }

    @Test
    void anEmptyMapWithAComputedNameMayGo() throws Exception {
        String name = "tenant-" + System.identityHashCode(this);
        Consumer<KeyedState> filled = state -> new StateMap<>(state, name + "b", Codec.UTF8).put("a", "b");
        assertRefused(
                map(name + "a", Account.class).andThen(filled),
                state -> {},
                "does not create the map '" + name + "b'",
                filled);
    }

    @Test
    void twoMapsWithOneNameNeedCodecsThatFit() throws Exception {
        Consumer<KeyedState> both = map("jobs", Account.class).andThen(map("jobs", Tenant.class));
        assertRefusedAsNew(
                both, "creates the map 'jobs' twice", both.andThen(declaring(schema -> schema.converts("jobs", "1"))));
    }

    @Test
    void timersThatNobodyAsksAreRefusedUnlessTheEngineAdoptsThem() throws Exception {
        Consumer<KeyedState> unasked =
                state -> List.of(new StateTimers(state, "holds"), new DateTimers(state, "holds"));
        assertRefusedAsNew(
                unasked,
                "does not ask the timers 'holds'",
                unasked.andThen(state -> new Timers<>(state, "holds", Codec.UTF8, (key, at) -> {})));
    }

    @Test
    void theZonesOfTheJdkNeedADeclaration() throws Exception {
        assertRefusedAsNew(
                map("meetings", Meeting.class),
                "has a ZonedDateTime in Meeting.at",
                map("meetings", Meeting.class).andThen(declaring(StateSchema::keepsJdksEqual)));
    }

    @Test
    void aZoneWithItsRulesAndAnOwnCurrencyNeedNone() throws Exception {
        Price price = new Price(Currency.EUR, Zone.of(ZoneId.of("Europe/Berlin"), Instant.EPOCH));
        assertThat(RecordCodec.of(Price.class)
                        .decode(RecordCodec.of(Price.class).encode(price)))
                .isEqualTo(price);
        try (TestCluster cluster = TestCluster.raft(1)
                .host("bank", version("1", map("prices", Price.class)))
                .start()) {
            assertThat(active(cluster)).isEqualTo("1");
        }
    }

    @Test
    void aGroupOfOneRefusesAtItsStartOnlyTheNewVersion(@TempDir Path home) throws Exception {
        String address = "one=127.0.0.1:1";
        Supplier<StateMachine> first = version("1", map("accounts", Account.class));
        try (Node node = Concordat.node(home).raft(address).host("bank", first).start()) {
            node.group("bank", CODEC).call(new Withdraw(1, false)).get();
        }

        assertThatThrownBy(() -> Concordat.node(home)
                        .raft(address)
                        .host("bank", first)
                        .host("bank", version("2", state -> {}))
                        .start())
                .hasMessageContaining("does not create the map 'accounts'");

        Supplier<StateMachine> withMistake =
                version("1", map("accounts", Account.class).andThen(map("meetings", Meeting.class)));
        try (Node node =
                Concordat.node(home).raft(address).host("bank", withMistake).start()) {
            assertThat(node.group("bank", CODEC).call(new Withdraw(1, false)).get())
                    .isEqualTo("1");
        }
    }

    @Test
    void aRequestWithAValueOfALaterVersionIsRefused() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(1).host("bank", version("1", state -> {})).start()) {
            assertThatThrownBy(() -> cluster.group("bank", CODEC)
                            .call(new Withdraw(500, true))
                            .get())
                    .hasMessageContaining("MALFORMED");
            assertThat(active(cluster)).isEqualTo("1");
        }
    }

    @Test
    void advancingTheTimeRunsMoreTimersThanTwoBatchesHold() throws Exception {
        Supplier<StateMachine> counting = () -> new RecordMachine<>(CODEC) {
            @Override
            protected void open(KeyedState state, Handlers on) {
                Timers<Long> timers = on.timers("many", KeyCodec.LONG, (key, at) -> {});
                on.command(Withdraw.class, (withdraw, context) -> {
                    for (long key = 0; key < withdraw.amount(); key++) {
                        timers.after(key, Duration.ofHours(1), context);
                    }
                    return Long.toString(timers.count());
                });
            }
        };
        try (TestCluster cluster = TestCluster.raft(1).host("bank", counting).start()) {
            var bank = cluster.group("bank", CODEC).within(Duration.ofMinutes(1));
            assertThat(bank.call(new Withdraw(20_000, false)).get()).isEqualTo("20000");
            cluster.advanceTime(Duration.ofHours(1));
            assertThat(bank.call(new Withdraw(0, false)).get()).isEqualTo("0");
        }
    }
}
