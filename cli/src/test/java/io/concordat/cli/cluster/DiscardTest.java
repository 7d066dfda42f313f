package io.concordat.cli.cluster;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import io.concordat.cli.Ran;
import io.concordat.client.ClientException;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One member, whose stores are on a volume of their own. */
@Tag("slow")
class DiscardTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    Path root;

    private Path home;
    private Path data;
    private Path stores;

    private static final class Text implements StateMachine {
        private StateMap<String> texts;

        @Override
        public void open(KeyedState state) {
            texts = new StateMap<>(state, "texts", Codec.UTF8);
        }

        @Override
        public Bytes apply(Command command) {
            String text = texts.getOrDefault("text", "") + command.bytes().toUtf8();
            texts.put("text", text);
            return Bytes.utf8(text);
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    @BeforeEach
    void init() throws IOException {
        String port = String.valueOf(PortAllocator.freeRun(10));
        Ran.json("init", root.resolve("c").toString(), "--nodes", "1", "--base-port", port, "--set", "log.history=1MiB")
                .exits(0);
        home = root.resolve("c/node-1");
        data = home.resolve("data");
        stores = Files.createDirectory(root.resolve("stores"));
        Files.createSymbolicLink(data.resolve("stores"), stores);
    }

    @Test
    void theRealLogReturnsWholeAfterACopyHasRemovedAndCreatedGroups() throws Exception {
        try (Node node = start();
                ConcordatAdmin admin = admin()) {
            admin.change(next -> next.withType("tenant", "1+disk"));
            admin.createGroups("tenant", List.of("shop"));
            append(node, "shop", "a");
        }
        copy(data, root.resolve("copy"));
        try (Node node = start();
                ConcordatAdmin admin = admin()) {
            admin.createGroups("tenant", List.of("bank"));
            append(node, "bank", "b");
            append(node, "shop", "b");
            admin.saveSnapshots();
        }
        swap("real", "copy");
        assertThat(discard("other-log --yes").exits(2).err()).contains("ahead of data/");
        discardEpochs();
        startUnconfirmed();
        // Unlike `discard other-log`, this keeps what the real log needs. The member then runs as one of 0.15 did.
        Ran.json("node", home.toString(), "--accept-moved").exits(0);

        try (Node node = start();
                ConcordatAdmin admin = admin()) {
            // The number of "bank" in the real log.
            admin.createGroups("tenant", List.of("brief"));
            admin.removeGroups(List.of("brief", "shop"));
            admin.createGroups("tenant", List.of("astray"));
            append(node, "astray", "x");
            for (String name : List.of("shop", "bank")) {
                assertThatThrownBy(() -> admin.createGroups("tenant", List.of(name)))
                        .isInstanceOf(ClientException.class)
                        .hasMessageContaining("the durable store belongs to");
            }
            assertThat(discard("other-log --yes").exits(1).err()).contains("DIRECTORY_IN_USE");
        }
        start().close();

        swap("copy", "real");
        discardEpochs();
        assertThat(home.resolve("epochs")).hasSameBinaryContentAs(data.resolve("epochs"));
        startUnconfirmed();
        assertThat(discard("other-log").exits(2).err()).contains("not confirmed");
        assertThat(stores.resolve("astray")).exists();

        discard("other-log --yes").exits(0);
        assertThat(stores.toFile().list()).containsExactlyInAnyOrder("shop", "bank");
        try (Node node = start()) {
            assertThat(List.of(append(node, "shop", "c"), append(node, "bank", "c")))
                    .containsExactly("abc", "bc");
            assertThat(node.conditions().toString()).doesNotContain("other-log");
        }
    }

    @Test
    void aGroupOfOneWithoutPortsServesFromItsCopyOnlyAfterTheOtherLogIsDiscarded() throws Exception {
        home = root.resolve("alone");
        data = home.resolve("data");
        try (Node node = startAlone()) {
            append(node, "shop", "a");
        }
        Files.move(data.resolve("stores"), root.resolve("volume"));
        Files.createSymbolicLink(data.resolve("stores"), root.resolve("volume"));
        copy(data, root.resolve("copy"));
        try (Node node = startAlone()) {
            append(node, "shop", "b");
        }
        swap("real", "copy");

        for (int start = 0; start < 2; start++) {
            try (Node node = startAlone()) {
                eventually("it waits", () -> node.conditions().toString().contains("group shop: recovery"));
                assertThat(node.conditions().toString()).contains("concordat discard other-log");
            }
        }

        discard("other-log --yes").exits(0);
        try (Node node = startAlone()) {
            assertThat(append(node, "shop", "c")).isEqualTo("ac");
        }
    }

    private Node startAlone() throws Exception {
        return Concordat.node(home)
                .raft("a=127.0.0.1:7400")
                .host("shop", Concordat.onDisk(Text::new))
                .start();
    }

    @Test
    void onlyAnOutdatedIdentityIsDiscardedAndTheHistoryOnlyWithConsent() throws Exception {
        Path first = Files.copy(data.resolve("IDENTITY"), root.resolve("IDENTITY"));
        assertThat(discard("identity").exits(2).err()).contains("has no log");
        try (Node unused = start()) {
            add();
        }
        assertThat(discard("identity").exits(0).object()).containsEntry("discarded", List.of());
        assertThat(Ran.json("discard", "epochs", data.toString()).exits(2).err())
                .contains("not its data/");

        Files.copy(first, data.resolve("IDENTITY"), StandardCopyOption.REPLACE_EXISTING);
        assertThatThrownBy(this::start).hasMessageContaining("IDENTITY");
        discard("identity").exits(0);
        discard("history").exits(2);
        discard("history --yes").exits(0);
        assertThat(data.resolve("history")).isEmptyDirectory();

        try (Node unused = start()) {
            assertThat(add()).hasToString("2");
        }
    }

    private void startUnconfirmed() throws Exception {
        try (Node node = start()) {
            eventually(
                    "even the group without a store waits",
                    () -> node.conditions().toString().contains("group main: recovery"));
            awaitStoredLoss(data);
        }
    }

    /** A member that is stopped before that finds the other log anew, even after {@code --accept-moved}. */
    static void awaitStoredLoss(Path data) {
        eventually("the loss is stored", () -> {
            try {
                return !Files.readString(data.resolve("snapshots/1/other-log"), StandardCharsets.ISO_8859_1)
                        .contains("unconfirmed");
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
    }

    private Object add() {
        return Ran.json(
                        "counter",
                        "add",
                        "x",
                        "--timeout",
                        "60s",
                        "--cluster",
                        root.resolve("c").toString())
                .exits(0)
                .object()
                .get("value");
    }

    private Node start() throws Exception {
        return Concordat.node(home)
                .hostType("tenant", name -> Concordat.onDisk(Text::new).get())
                .start();
    }

    private ConcordatAdmin admin() {
        return ConcordatAdmin.connect(root.resolve("c/admin.toml"), root.resolve("c/cluster.toml"), PATIENCE);
    }

    private static String append(Node node, String group, String text) {
        return node.group(group)
                .within(PATIENCE)
                .submit(Bytes.utf8(text))
                .join()
                .orThrow()
                .toUtf8();
    }

    private Ran discard(String words) {
        return Ran.json(Stream.concat(Stream.of(("discard " + words).split(" ")), Stream.of(home.toString()))
                .toArray(String[]::new));
    }

    private void discardEpochs() {
        discard("epochs").exits(0);
        Ran.json("discard", "epochs", root.resolve("c").toString()).exits(0);
    }

    private void swap(String leaving, String coming) throws IOException {
        Files.move(data, root.resolve(leaving));
        Files.move(root.resolve(coming), data);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), LinkOption.NOFOLLOW_LINKS);
            }
        }
    }
}
