package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonValue;
import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import io.concordat.node.RocksDbStore;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import io.concordat.records.Since;
import io.concordat.records.StoredAs;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls a user's machine from the command line. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class CallTest {
    private static final String SHOP = Shop.class.getName();

    @TempDir
    static Path directory;

    private static Node node;

    enum Size {
        S,
        M
    }

    sealed interface Payment {
        record Card(String number) implements Payment {}

        record Split(List<Payment> parts) implements Payment {}

        enum Waived implements Payment {
            INSTANCE
        }
    }

    record Order(UUID id, Instant at, Optional<Size> size, OptionalInt row, Payment payment) {}

    record Parcel(Bytes label, Bytes code, double weight, Map<LocalDate, BigDecimal> prices) {}

    record Money(long cents) {
        public Money(String euros) {
            this(100 * Long.parseLong(euros));
        }

        public static Money valueOf(long euros) {
            return new Money(100 * euros);
        }
    }

    record Sku(@JsonValue String code) {}

    sealed interface Request {
        Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

        record Add(String item, long count, @Since("2") int priority) implements Request, Command.Returning<Long> {
            public Add {
                Objects.requireNonNull(item, "an item needs a name");
            }
        }

        record Stock(String item) implements Request, Query.Returning<Optional<Long>> {}

        record Claim(String item) implements Request, Command.Returning<Optional<Long>> {}

        record Place(Order order) implements Request, Command.Returning<List<Order>> {}

        record Weigh(Parcel parcel) implements Request, Query.Returning<Parcel> {}

        record Tune(byte level) implements Request, Command.Returning<Void> {}

        enum Usual implements Request, Query.Returning<Payment> {
            INSTANCE
        }

        record Rate(Map<Byte, Map<Float, Long>> votes) implements Request, Query.Returning<Integer> {}

        /** Replies with itself. */
        record Quote(
                Optional<String> note,
                Optional<Money> price,
                Optional<Sku> sku,
                Optional<Date> due,
                Optional<Calendar> day,
                Optional<TimeZone> zone,
                Optional<List<Map<Bytes, Long>>> sizes,
                Optional<Map<Date, Long>> rates,
                Optional<SortedMap<BigDecimal, Money>> tiers,
                Optional<List<Map.Entry<String, Money>>> page)
                implements Request, Query.Returning<Quote> {}

        @StoredAs("Yell")
        record Repeat(@StoredAs("text") String words) implements Request, Query.Returning<Repeat> {}

        record Scan(int length) implements Request, Query.Returning<Bytes> {}

        @Since("2")
        record Close() implements Request, Command.Returning<Void> {}
    }

    static class Shop extends RecordMachine<Request> {
        private final String version;

        Shop() {
            this("1");
        }

        Shop(String version) {
            super(Request.CODEC);
            this.version = version;
        }

        @Override
        public String version() {
            return version;
        }

        @Override
        protected void open(KeyedState state, Handlers on) {
            StateMap<Long> stock = new StateMap<>(state, "stock", RecordCodec.of(Long.class));
            on.command(Request.Add.class, (add, context) -> {
                long sum = Math.addExact(stock.getOrDefault(add.item(), 0L), add.count());
                stock.put(add.item(), sum);
                return sum;
            });
            on.query(Request.Stock.class, (query, context) -> Optional.ofNullable(stock.get(query.item())));
            on.command(Request.Claim.class, (claim, context) -> {
                Optional<Long> all = Optional.ofNullable(stock.get(claim.item()));
                all.ifPresent(count -> stock.remove(claim.item()));
                return all;
            });
            on.command(Request.Place.class, (place, context) -> List.of(place.order()));
            on.query(Request.Weigh.class, (weigh, context) -> weigh.parcel());
            on.query(Request.Usual.class, (usual, context) -> Payment.Waived.INSTANCE);
            on.query(Request.Rate.class, (rate, context) -> rate.votes().size());
            on.query(Request.Quote.class, (quote, context) -> quote);
            on.query(Request.Repeat.class, (repeat, context) -> repeat);
            on.query(Request.Scan.class, (scan, context) -> Bytes.wrap(new byte[scan.length()]));
            on.voidCommand(Request.Tune.class, (tune, context) -> stock.put("level", (long) tune.level()));
        }
    }

    static final class StoredShop extends Shop {
        StoredShop(KeyedStore store) {
            Objects.requireNonNull(store.state());
        }
    }

    static final class EagerShop extends Shop {
        EagerShop(RocksDbStore store) {
            Objects.requireNonNull(store.state());
        }
    }

    @BeforeAll
    static void start() throws Exception {
        init("running");
        node = Concordat.node(directory.resolve("running/node-1"))
                .host("shop", Shop::new)
                .start();
    }

    private static void init(String name) {
        Ran.concordat(
                        "init",
                        directory.resolve(name).toString(),
                        "--nodes=1",
                        "--set=limits.command-bytes=3MiB",
                        "--group=shop",
                        "--base-port=" + PortAllocator.freeRun(10))
                .exits(0);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void commandsAndQueriesPrintTheirReplies() {
        assertThat(reply("Stock", "{'item':'tea'}")).isEqualTo("null");
        assertThat(reply("Add", "{'item':'tea','count':9223372036854775807}")).isEqualTo("9223372036854775807");
        assertThat(call(SHOP, "Add", "{'item':'tea','count':1}")
                        .exits(ErrorCode.FAILED.exit())
                        .err())
                .contains("FAILED");
        assertThat(reply("Stock", "{'item':'tea'}", "-ojson")).isEqualTo("{'reply':9223372036854775807}");
        assertThat(reply("Tune", "{'level':1}", "-ojson")).isEqualTo("{'reply':null}");
    }

    @Test
    void aCallWaitsForAValueOrPrintsNull() {
        assertThat(reply("Stock", "{'item':'never'}", "--wait=3s")).isEqualTo("null");
        CompletableFuture<?> added = CompletableFuture.runAsync(
                () -> node.group("shop", Request.CODEC)
                        .call(new Request.Add("late", 4, 0))
                        .join(),
                CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS));
        assertThat(reply("Stock", "{'item':'late'}", "--wait=60s")).isEqualTo("4");
        added.join();
        assertThat(reply("Claim", "{'item':'late'}", "--wait=60s")).isEqualTo("4");
        assertThat(reply("Stock", "{'item':'late'}")).isEqualTo("null");
        assertThat(call(SHOP, "Tune", "{'level':1}", "--wait=1s").exits(2).err())
                .contains("Tune cannot wait");
    }

    @Test
    void aRenameChangesNothingForScripts() {
        assertThat(reply("Yell", "{'text':'tea'}")).isEqualTo("{'Yell':{'text':'tea'}}");
    }

    @Test
    void valuesAreReadAsTheyArePrinted() {
        String order = "{'id':'00000000-0000-0000-0000-000000000007','at':'2020-01-02T03:04:05Z','size':null,'row':3,"
                + "'payment':{'Split':{'parts':[{'Card':{'number':''}}]}}}";
        assertThat(reply("Place", "{'order':" + order + "}")).isEqualTo("[" + order + "]");
        assertThat(reply("Place", "{'order':" + order.replace("'size':null,", "") + "}"))
                .isEqualTo("[" + order + "]");
        String parcel = "{'label':'tea','code':{'hex':'00ff'},'weight':0.123456789,'prices':{'2020-01-02':1.50}}";
        assertThat(reply("Weigh", "{'parcel':" + parcel + "}")).isEqualTo(parcel);
        assertThat(reply(
                        "Weigh",
                        "{'parcel':" + parcel.replace("0.123456789", "2").replace("1.50", "3") + "}"))
                .contains("'weight':2.0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'price':{'cents':250}",
                "'due':'2020-01-02T03:04:05.678Z'",
                "'day':'1500-01-02T03:04:05Z'",
                "'zone':'Europe/Paris'",
                "'rates':{'2020-01-02T03:04:05Z':1}",
                "'sizes':[{'{\\'hex\\':\\'00ff\\'}':7}]",
                "'sizes':[{'{\\'hex\\':\\'7b22686578223a22227d\\'}':7}]", // these bytes spell {"hex":""}
                "'page':[{'tea':{'cents':250}}]"
            })
    void aComponentComesBackAsItWasTyped(String component) {
        assertThat(reply("Quote", "{" + component + "}")).contains(component);
    }

    @Test
    void otherSpellingsWithOneMeaningAreAccepted() {
        Map.of(
                        "{'sku':'tea'}", "'code':'tea'",
                        "{'due':'2020-01-02'}", "2020-01-02T00:00:00Z",
                        "{'due':'2020-01-02T03:04+0100'}", "2020-01-02T02:04:00Z",
                        "{'due':'Thu, 02 Jan 2020 03:04:05 GMT'}", "2020-01-02T03:04:05Z",
                        "{'due':1000}", "1970-01-01T00:00:01Z",
                        "{'sizes':[{'a':1},{'{\\'hex\\':\\'61\\'}':2}]}", "[{'a':1},{'a':2}]")
                .forEach((json, shown) -> assertThat(reply("Quote", json)).contains(shown));
    }

    @Test
    void aDashReadsStandardInputAsEditorsSaveIt() {
        String note = "café\ufeff".repeat(30_000);
        String json = "{\"note\":\"" + note + "\"}\r\n";
        String expected = call(SHOP, "Quote", json).exits(0).out();
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(piped(("\ufeff" + json).getBytes(charset), "Quote", "-")
                            .exits(0)
                            .out())
                    .isEqualTo(expected);
        }
        piped(Bytes.utf8("{ }\n").toArray(), "Usual", "-").exits(0);
        assertThat(piped(json.getBytes(StandardCharsets.ISO_8859_1), "Quote", "-")
                        .exits(2)
                        .err())
                .contains("stdin: line 1 is not UTF-8");
        assertThat(piped(new byte[0], "Quote", "-").exits(2).err()).contains("stdin is empty");
        assertThat(piped(new byte[(16 << 20) + 1], "Quote", "-").exits(2).err()).contains("too long", "16 MiB");
    }

    @Test
    void omittedJsonGetsANoteIfTheRequestHasComponents() {
        assertThat(call(SHOP, "Quote").exits(0).err()).contains("Pass - to read stdin");
        assertThat(call(SHOP, "Quote", "{}").exits(0).err()).isEmpty();
        assertThat(call(SHOP, "Usual").exits(0).err()).isEmpty();
    }

    @Test
    void anEnumWithOneConstantServesAsARecordWithoutComponents() {
        assertThat(reply("Usual")).isEqualTo("{'Waived':'INSTANCE'}");
    }

    @Test
    void longBytesArePrintedInFull() {
        int length = (2 << 20) + 1;
        assertThat(reply("Scan", "{'length':" + length + "}").length()).isEqualTo("{'hex':''}".length() + 2 * length);
    }

    @Test
    void aConstructorThatNeedsARealStoreGetsAdvice() {
        assertThat(call(EagerShop.class.getName()).exits(2).err()).contains("NullPointerException", "KeyedStore");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "Add | {'item':'a'} | field count: it is missing",
                "Add | {'count':1} | field item: it is missing",
                "Add | {'item':'a','count':1,'cuont':1} | field cuont: there is no such field",
                "Add | {'item':'a','count':1,'priority':1} | version 1 does not have this field",
                "Add | {'item':'a','count':1.5} | field count: the value does not fit",
                "Add | {'item':'a','count':'1'} | field count: the value does not fit",
                "Add | {'item':'a','count':null} | field count: the value does not fit",
                "Add | {'item':7,'count':1} | field item: the value does not fit",
                "Add | {'item':'a','count':9223372036854775808} | out of range",
                "Add | {'item':null,'count':1} | an item needs a name",
                "Add | {'item':'\\ud800','count':1} | Add was not sent",
                "Add | {'item':'a','count':1,'count':2} | Duplicate field",
                "Add | {'item':'a','count':1} {} | exactly one request",
                "Add | null | exactly one request",
                "Add | {item:a} | the JSON is malformed",
                "Rate | {'votes':{'200':{}}} | out of range",
                "Rate | {'votes':{'-1':{'1e99':1}}} | out of range",
                "Quote | {'price':250} | field price: the value does not fit",
                "Quote | {'price':'250'} | field price: the value does not fit",
                "Quote | {'due':'2026-13-01'} | is no valid time",
                "Quote | {'due':'20260102'} | is no valid time",
                "Quote | {'due':'2026-01-02T03:04:05.6789Z'} | is no valid time",
                "Quote | {'day':'2026-02-30'} | is no valid time",
                "Quote | {'rates':{'2026-13-01':1}} | is no valid time",
                "Quote | {'zone':'Europe/Pariss'} | there is no time zone",
                "Quote | {'page':[{'a':null,'b':null}]} | field page[0]",
                "Quote | {'sizes':[{'a':1,'{\\'hex\\':\\'61\\'}':2}]} | are the same key",
                "Quote | {'tiers':{'1':{'cents':1},'1e0':{'cents':2}}} | are the same key",
                "Quote | {'tiers':{'1.0':null,'1.00':null}} | are the same key",
                "Rate | {'votes':{'1':{'1':1,'1.0':2}}} | are the same key",
                "Weigh | {'parcel':{'code':'\\ud800'}} | half of a surrogate pair",
                "Tune | {'level':200} | out of range",
                "Weigh | {'parcel':{'weight':1e999}} | out of range",
                "Weigh | {'parcel':{'weight':0.01e-999}} | out of range",
                "Weigh | {'parcel':{'code':{'hex':'xy'}}} | field parcel.code",
                "Weigh | {'parcel':{'prices':{'today':1}}} | ISO 8601",
                "Place | {'order':{'id':''}} | field order.id: Invalid UUID",
                "Place | {'order':{'id':'abcdefghijklmnopqrstuv=='}} | field order.id: Invalid UUID",
                "Rate | {'votes':{'1':{},'01':{}}} | must be written as '1'",
                "Place | {'order':{'at':'noon'}} | ISO 8601, such as 2020-01-31T12:00:00Z",
                "Place | {'order':{'size':0}} | field order.size: the value does not fit",
                "Place | {'order':{'payment':{'Cash':{}}}} | there is no case Cash"
            })
    void aWrongRequestIsRefusedWithItsFormBeforeTheClusterIsAsked(String request, String json, String reason) {
        assertThat(Ran.concordat("call", request, json.replace('\'', '"'), "--machine=shop=" + SHOP)
                        .exits(2)
                        .err())
                .contains(reason, "expected: {\"");
    }

    @Test
    void withoutARequestItListsThoseOfTheVersion() {
        assertThat(Ran.concordat("call", "--machine=shop=" + SHOP)
                        .exits(0)
                        .out()
                        .replace('"', '\''))
                .contains(
                        "Add\tcommand\t{'item':String,'count':long}",
                        "Stock\tquery",
                        "'size':'S'|'M'|null",
                        "{'Split':{'parts':[Payment,...]}}")
                .doesNotContain("Close");
        assertThat(call(SHOP + ":2").exits(0).out()).contains("Close", "priority");
    }

    @Test
    void aRequestOfALaterVersionIsRefused() {
        assertThat(call(SHOP, "Close").exits(2).err()).contains("one of Add, Claim, Place");
        assertThat(call(SHOP + ":2", "Close").exits(ErrorCode.MALFORMED.exit()).err())
                .contains("upgrade --dry-run");
    }

    @Test
    void aMachineOnDiskNeedsNoStore() {
        assertThat(call(StoredShop.class.getName(), "Stock", "{'item':'none'}")
                        .exits(0)
                        .out())
                .isEqualToIgnoringNewLines("null");
    }

    @Test
    void optionsThatDoNotFitAreRefused() {
        assertThat(Ran.concordat("call").exits(2).err()).contains("--machine GROUP=CLASS");
        assertThat(call(SHOP, "--group=other").exits(2).err()).contains("no --machine is for the group other");
        assertThat(call(SHOP, "Stock", "{'item':'a'}", "--receipt=-").exits(2).err())
                .contains("is a query");
    }

    @Test
    void withoutAQuorumNothingIsExecuted() {
        init("stopped");
        Map.of("Tune", "{\"level\":1}", "Stock", "{\"item\":\"a\"}").forEach((request, json) -> Ran.concordat(
                        "call",
                        request,
                        json,
                        "--type=shops=" + SHOP,
                        "--group=shop",
                        "--timeout=100ms",
                        "--cluster=" + directory.resolve("stopped"))
                .exits(3));
    }

    private static Ran piped(byte[] input, String... words) {
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(input));
        try {
            return call(SHOP, words);
        } finally {
            System.setIn(original);
        }
    }

    private static String reply(String... words) {
        return call(SHOP, words).exits(0).out().strip().replace('"', '\'');
    }

    private static Ran call(String machine, String... words) {
        return Ran.concordat(Stream.concat(
                        Stream.of(
                                "call",
                                "--machine=shop=" + machine,
                                "--timeout=60s",
                                "--cluster=" + directory.resolve("running")),
                        Stream.of(words).map(word -> word.replace('\'', '"')))
                .toArray(String[]::new));
    }
}
