package io.concordat.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Expiry;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMap;
import io.concordat.api.StateTimers;
import io.concordat.api.Timers;
import io.concordat.api.TypedStateMachine;
import io.concordat.cli.Ran;
import io.concordat.cli.internal.ProgressLine;
import io.concordat.node.RocksDbStore;
import io.concordat.node.RocksDbStores;
import io.concordat.node.internal.json.Json;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.node.internal.restore.MemberLogs;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordKeyCodec;
import io.concordat.records.RecordMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator reads the documents of a typed machine, which one group keeps in the heap and another in a store. */
@Tag("slow")
class TypedInspectionTest {
    private static final UUID OWNER = UUID.fromString("3f2b8c1e-5a47-4d09-9c63-7e1f0a2b4c5d");
    private static final Codec.Pair<Request, String> CODEC = RecordCodec.pair(Request.class, String.class);
    private static final String HEAP = " --machine heap=" + Documents.class.getName();
    private static final String STORED = " --machine stored=" + StoredDocuments.class.getName();

    @TempDir
    static Path directory;

    public sealed interface Request {}

    @SuppressWarnings("ArrayRecordComponent") // Users write such records.
    public record Publish(byte[] content, Key key, UUID owner) implements Request {}

    public record Expired(String name) implements Request {}

    public enum Phase {
        DRAFT,
        FINAL
    }

    public record Key(String name, Phase phase) {}

    static class Documents extends TypedStateMachine<Request, String> {
        private SortedStateMap<Key, Long> balances;
        private StateTimers drafts;

        Documents() {
            super(CODEC);
        }

        @Override
        public void open(KeyedState heap) {
            KeyedState state = durableStore() instanceof KeyedStore store ? store.state() : heap;
            balances = StateMap.sorted(state, "balances", RecordKeyCodec.of(Key.class), RecordCodec.of(Long.class));
            drafts = new StateTimers(heap, "drafts");
            if (durableStore() == null) {
                drafts.set("distant", Long.MAX_VALUE / 2);
            }
        }

        @Override
        protected String execute(Request request, Command context) {
            Key key = ((Publish) request).key();
            balances.put(key, -100L);
            if (key.phase() == Phase.DRAFT) {
                drafts.set(key.name(), context.clusterNanos());
            }
            return null;
        }

        @Override
        public long nextDeadline() {
            return drafts.nextDeadline();
        }

        @Override
        public void expire(Expiry due) {
            drafts.expire(due, name -> publishChange(due, new Expired(name), "gone"));
        }

        @Override
        protected String answer(Request request, Query context) {
            return "";
        }
    }

    static final class StoredDocuments extends Documents {
        private final KeyedStore store;

        StoredDocuments(KeyedStore store) {
            this.store = store;
        }

        @Override
        public DurableStore durableStore() {
            return store;
        }
    }

    static final class Broken extends Documents {
        @Override
        public void open(KeyedState heap) {
            throw new IllegalStateException("no licence file");
        }
    }

    record Copies(Key key) implements Command.Returning<List<Key>> {}

    static final class Copier extends RecordMachine<Copies> {
        Copier() {
            super(RecordCodec.calls(Copies.class));
        }

        @Override
        protected void open(KeyedState state, Handlers on) {
            var copied = StateMap.sorted(state, "copied", KeyCodec.LONG, RecordCodec.of(Key.class));
            copied.index("byKey", RecordKeyCodec.of(Key.class), key -> key);
            copied.uniqueIndex("byName", RecordKeyCodec.of(String.class), Key::name);
            Timers<Long> expiries = on.timers("expiries", KeyCodec.LONG, (id, at) -> copied.remove(id));
            on.command(Copies.class, (copies, context) -> {
                copied.put(7L, copies.key());
                expiries.after(7L, Duration.ofDays(1), context);
                return List.of(copies.key());
            });
        }
    }

    @BeforeAll
    static void publishAndStop() throws Exception {
        run("init ./c --nodes 1 --group heap --group stored --group disk --group copier --base-port "
                        + PortAllocator.freeRun(10))
                .exits(0);
        try (RocksDbStore store = new RocksDbStore(directory.resolve("store"));
                RocksDbStores stores = new RocksDbStores(directory.resolve("stores"));
                Node node = Concordat.node(directory.resolve("c/node-1"))
                        .host("heap", Documents::new)
                        .host("copier", Copier::new)
                        .host("stored", () -> new StoredDocuments(store))
                        .host("disk", stores.onDisk("disk", Documents::new))
                        .set("client.timeout", "60s")
                        .start()) {
            for (String group : List.of("heap", "stored", "disk")) {
                for (Key key : List.of(new Key("sketch", Phase.DRAFT), new Key("contract", Phase.FINAL))) {
                    node.group(group, CODEC)
                            .submit(new Publish(new byte[10_000], key, OWNER))
                            .get();
                }
            }
            node.group("copier", RecordCodec.calls(Copies.class))
                    .call(new Copies(new Key("memo", Phase.DRAFT)))
                    .get();
            run("backup ./backup --cluster ./c --timeout 60s").exits(0);
        }
    }

    @Test
    void theMachineAddsOneKeyAndChangesNothingThatScriptsRead() {
        String log = "inspect log ./c/node-1 --group heap --grep contract";
        assertThat(run(log + HEAP).out()).isEqualTo(run(log).out()).hasSizeGreaterThan(20_000);
        Map<String, Object> row = new HashMap<>(run(log + HEAP + " -o json").object());
        assertThat(Json.of(row.remove("decoded"))).contains("{\"command\":{\"Publish\":", OWNER.toString());
        assertThat(row).isEqualTo(run(log + " -o json").object());
    }

    @Test
    void peopleSeeDecodedValuesAndWhatFollowsALongOne() {
        Ran ran = run("inspect log ./c/node-1 --replies --readable -i --grep CONTRACT" + HEAP)
                .exits(0);
        assertThat(ran.out())
                .contains("19920 more characters", OWNER.toString(), "reply=null")
                .hasSizeLessThan(500);
        assertThat(ran.err()).contains("shortened");
        assertThat(run("inspect state ./c/node-1 --readable --key FINAL" + HEAP).out())
                .endsWith("key={\"name\":\"contract\",\"phase\":\"FINAL\"}\tvalue=-100\n")
                .hasLineCount(1);
    }

    @Test
    void indexesAndTimersHaveTheirNamesAndTypedKeys() {
        String state = "inspect state ./c/node-1 --group copier";
        assertThat(run(state).out())
                .contains("copied.byKey/index", "copied.byName/index")
                .doesNotContain("(keys)");
        assertThat(run(state + " --entries --readable --machine copier=" + Copier.class.getName())
                        .out())
                .contains(
                        "copied.byKey/index\tkey={\"name\":\"memo\",\"phase\":\"DRAFT\"}\tvalue=7\n",
                        "copied.byName/index\tkey=\"memo\"\tvalue=7\n",
                        "expiries/timers\tkey=7\t");
    }

    @Test
    void aReplyIsDecodedAsItsCommandDeclares() {
        String log = "inspect log ./c/node-1 --replies -o json --machine copier=" + Copier.class.getName();
        assertThat(Json.of(run(log).object().get("decoded")))
                .contains("\"reply\":[{\"name\":\"memo\",\"phase\":\"DRAFT\"}]");
    }

    @Test
    void thePreviewOfARecoveryNamesEachDocument() throws IOException {
        try (ProgressLine progress = new ProgressLine()) {
            List<String> lines = MemberLogs.read(
                    directory.resolve("c/node-1"),
                    warning -> {},
                    logs -> CommandListing.excerpt(logs, "heap", 1, progress));
            assertThat(String.join("\n", lines)).contains("sketch", "contract").hasSizeLessThan(1_000);
        }
    }

    @Test
    void aTimersChangeStandsBetweenTheCommands() {
        assertThat(run("inspect log ./c/node-1 --replies" + HEAP).out()).hasLineCount(2);
        assertThat(run("inspect log ./c/node-1 --replies --readable" + HEAP).out())
                .hasLineCount(3);
        List<String> rows =
                run("inspect log ./c/node-1 --published" + HEAP).out().lines().toList();
        assertThat(rows).hasSize(3);
        assertThat(rows.get(1)).endsWith("\t-\t-\t{\"Expired\":{\"name\":\"sketch\"}}\treply=\"gone\"\tpublished=true");
    }

    @Test
    void peopleSeeOneRowForATimer() {
        String state = "inspect state ./backup --group heap --entries";
        assertThat(run(state + " --readable").out()).contains("drafts/timers").doesNotContain("drafts/internal");
        assertThat(run(state + " --readable --map drafts/internal").out()).hasLineCount(1);
        assertThat(run(state).out()).contains("drafts/internal");
    }

    @Test
    void repliesAreSearchedOnlyOnRequest() {
        String log = "inspect log ./c/node-1" + HEAP;
        assertThat(run(log + " --grep gone --published").exits(0).out()).isEmpty();
        assertThat(run(log + " --grep gone --published --grep-replies").out()).hasLineCount(1);
        assertThat(run(log + " --grep null --grep-replies").out()).hasLineCount(2);
        assertThat(run(log + " --grep contract --grep-replies").out())
                .hasLineCount(1)
                .contains("reply=");
        assertThat(run(log + " --grep-replies").exits(2).err()).contains("--grep TEXT");
    }

    @Test
    void aMissingClassGetsAdviceOnTheClassPath() {
        assertThat(run("inspect log ./c/node-1 --machine heap=shop.Missing")
                        .exits(2)
                        .err())
                .contains("with its package", "--classpath must name its jar")
                .doesNotContain("constructor");
    }

    @Test
    void aSearchWithoutAMatchSaysWhatItHasSeen() {
        Ran ran = run("inspect log ./c/node-1 --group heap --grep publish --since 2d")
                .exits(0);
        assertThat(ran.out()).isEmpty();
        assertThat(ran.err()).contains("0 of 2 commands match", "the entries 1 to", "-i ignores", "--since is read as");
        assertThat(run("inspect state ./backup --group stored --key FINAL")
                        .exits(0)
                        .err())
                .contains("0 of 2 entries match", "balances", "--machine");
    }

    @Test
    void aStoreIsReadFromABackupButNotReplayed() {
        String state = "inspect state ./backup --group stored -o json";
        assertThat(run(state).object()).containsEntry("map", "balances").containsEntry("entries", 2L);
        assertThat(run(state + " --prefix contr").object()).containsEntry("store", true);
        assertThat(run(state + " --grep phase=FINAL" + STORED).object())
                .containsEntry("decoded", Map.of("key", Map.of("name", "contract", "phase", "FINAL"), "value", -100L));
        assertThat(run("inspect log ./c/node-1 --replies" + STORED).exits(2).err())
                .contains("ClusterRecovery");
    }

    @Test
    void aMachineOnDiskIsNamedByItsOwnClass() {
        String machine = " --machine disk=" + Documents.class.getName();
        assertThat(run("inspect state ./backup -o json --grep phase=FINAL" + machine)
                        .object())
                .containsEntry("store", true)
                .containsEntry("decoded", Map.of("key", Map.of("name", "contract", "phase", "FINAL"), "value", -100L));
        assertThat(run("inspect log ./c/node-1 -o json --grep contract" + machine)
                        .object())
                .containsKey("decoded");
        assertThat(run("inspect log ./c/node-1 --replies -o json --grep contract" + machine)
                        .exits(0)
                        .object())
                .containsKey("reply");
    }

    @Test
    void aMachineThatDoesNotOpenCostsNoRow() {
        Ran ran = run("inspect state ./backup --entries --machine heap=" + Broken.class.getName())
                .exits(0);
        assertThat(ran.out()).hasLineCount(4);
        assertThat(ran.err()).contains("no licence file");
    }

    private static Ran run(String line) {
        return Ran.concordat(Stream.of(line.split(" "))
                .map(word -> word.startsWith("./")
                        ? directory.resolve(word).normalize().toString()
                        : word)
                .toArray(String[]::new));
    }
}
