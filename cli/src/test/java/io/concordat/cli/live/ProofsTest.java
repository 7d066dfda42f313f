package io.concordat.cli.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.cli.JsonText;
import io.concordat.cli.Ran;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.json.Json;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/**
 * Receipts and evidence: got from nodes, checked with public keys alone, worthless as soon as anything in them is
 * changed.
 */
@Tag("slow")
class ProofsTest {
    @TempDir
    static Path home;

    private static TestCluster cluster;
    private static String keys;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TestCluster(home.resolve("c"), 4, "--protocol", "pbft");
        cluster.json("counter add x --timeout 20s").exits(0);
        keys = home.resolve("c/cluster.toml").toString();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Path saved(String command, int exit) {
        Path file = home.resolve(command.replaceAll("[^a-z0-9]", "_") + ".json");
        cluster.json(command + " --receipt " + file).exits(exit);
        return file;
    }

    @Test
    void theLeaderAloneSavesASnapshotWhenAsked() {
        long saved = (Long)
                cluster.json("snapshot save --timeout 20s").exits(0).object().get("index");
        assertThat(saved).as("states are proved at checkpoints").isPositive().matches(index -> index % 64 == 0);
    }

    @Test
    void anAdministratorReplacesThePrimary() {
        assertThat(cluster.json("leader transfer 2 --timeout 30s").exits(0).object())
                .containsEntry("leader", 2L);
        assertThat(cluster.json("leader transfer --timeout 30s").exits(0).object())
                .doesNotContainEntry("leader", 2L);
        cluster.json("counter add replaced --timeout 20s").exits(0);
    }

    @Test
    void everyWriteHasAReceiptThatHoldsWithoutTheCluster() throws IOException {
        for (Path file :
                List.of(saved("counter add x 5", 0), saved("counter set y 7", 0), saved("lock acquire l", 0))) {
            Map<String, Object> found =
                    Ran.json("verify", file.toString(), "--keys", keys).exits(0).object();
            assertThat(found)
                    .containsEntry("ok", true)
                    .containsEntry("number", 1L)
                    .containsEntry("refused", false);
            assertThat((List<?>) found.get("signers")).hasSize(2);
        }
        Path refused = saved("counter cas x 1000 1001", 5);
        Ran.json("verify", refused.toString(), "--keys", keys).exits(0);
        assertThat(Ran.json("verify", refused.toString()).exits(2).error().toString())
                .contains("--keys");
    }

    /** Every leaf of the object: its path, and how to change it. */
    private static void leaves(String path, Object value, List<String> into) {
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, inner) -> leaves(path + "/" + key, inner, into));
        } else if (value instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                leaves(path + "/" + i, list.get(i), into);
            }
        } else {
            into.add(path);
        }
    }

    private static Object changed(String path, Object value, String target) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> out = new LinkedHashMap<>();
            map.forEach((key, inner) -> out.put(String.valueOf(key), changed(path + "/" + key, inner, target)));
            return out;
        } else if (value instanceof List<?> list) {
            List<Object> out = new ArrayList<>();
            for (int i = 0; i < list.size(); i++) {
                out.add(changed(path + "/" + i, list.get(i), target));
            }
            return out;
        }
        if (!path.equals(target)) {
            return value;
        } else if (value instanceof Long number) {
            return number + 1;
        } else if (value instanceof Boolean flag) {
            return !flag;
        }
        String text = String.valueOf(value);
        char last = text.charAt(text.length() - 1);
        return text.substring(0, text.length() - 1) + (last == '1' ? '2' : '1');
    }

    private static void everyChangeIsRefused(Path file, String keys) throws IOException {
        Map<String, Object> proof = JsonText.object(Files.readString(file).strip());
        List<String> leaves = new ArrayList<>();
        leaves("", proof, leaves);
        assertThat(leaves).hasSizeGreaterThan(10);
        Path other = home.resolve("changed.json");
        for (String leaf : leaves) {
            Files.writeString(other, Json.of(changed("", proof, leaf)));
            refused(other, keys, leaf);
        }
        for (String key : proof.keySet()) {
            Map<String, Object> less = new LinkedHashMap<>(proof);
            less.remove(key);
            Files.writeString(other, Json.of(less));
            refused(other, keys, "without " + key);
            less.put(key, 3.5);
            Files.writeString(other, Json.of(less));
            refused(other, keys, key + " as something else");
        }
        Map<String, Object> more = new LinkedHashMap<>(proof);
        more.put("note", "trust me");
        Files.writeString(other, Json.of(more));
        assertThat(refused(other, keys, "with more")).containsEntry("field", "note");
        Files.writeString(other, "");
        refused(other, keys, "nothing");
    }

    private static Map<String, Object> refused(Path file, String keys, String what) {
        Ran ran = Ran.json("verify", file.toString(), "--keys", keys);
        assertThat(ran.exit()).as("%s: %s %s", what, ran.out(), ran.err()).isEqualTo(7);
        assertThat(ran.object()).containsEntry("ok", false).containsKeys("field", "message");
        assertThat(ran.error()).containsEntry("error", "VERIFICATION_FAILED");
        return ran.object();
    }

    @Test
    void aReceiptWithAnyFieldChangedIsRefusedAndTheFieldNamed() throws IOException {
        Path file = saved("counter add z 3", 0);
        everyChangeIsRefused(file, keys);
        String text = Files.readString(file);
        Path other = home.resolve("spaced.json");
        Files.writeString(other, text.replace(",", " ,\n  "));
        Ran.json("verify", other.toString(), "--keys", keys).exits(0);
        Files.writeString(other, text.replace("\"index\":", "\"index\":1"));
        assertThat(refused(other, keys, "index")).containsEntry("field", "certificate");
        Files.writeString(other, text.replace("\"cluster\":\"", "\"cluster\":\"00"));
        assertThat(refused(other, keys, "cluster")).containsEntry("field", "cluster");
    }

    @Test
    void aMailedReceiptShowsWhatItProvesAndHidesNoDamagedOne() throws IOException {
        Path file = saved("counter add mailed", 0);
        String text = Files.readString(file).strip();
        Map<String, Object> signed = JsonText.object(text);
        String mail = "Dear auditor,\r\n> " + text.replaceAll(".{74}", "$0\r\n> ") + "\r\nRegards\r\n";

        Files.writeString(file, mail, StandardCharsets.UTF_16);
        assertThat(Ran.json("verify", file.toString(), "--keys", keys).exits(0).object())
                .containsEntry("groupName", "main")
                .containsEntry("client", signed.get("client"))
                .containsEntry("command", signed.get("command"))
                .containsEntry("result", signed.get("result"))
                .containsEntry("commandValue", Map.of("counter", Map.of("Add", Map.of("name", "mailed", "delta", 1L))))
                .containsEntry("resultValue", Map.of("value", 1L))
                .doesNotContainKeys("clientName", "commandText");

        for (String damaged : List.of(text.substring(1), text.substring(0, 300))) {
            Files.writeString(file, mail + damaged);
            Ran.json("verify", file.toString(), "--keys", keys).exits(7);
        }
    }

    @Test
    void aMailWithHtmlOrEncodedPartsIsUnreadableUnlessItsPlainTextIsForged() throws IOException {
        Path file = saved("counter add html", 0);
        String text = Files.readString(file).strip() + "\n";
        String html = "Content-Type: text/html\n\n";
        String printable = "Content-Transfer-Encoding: quoted-printable\n\n";
        String escaped = "<div>" + text.replace("\"", "&quot;") + "</div>\n";

        for (String mail : List.of(
                text + html + escaped,
                text + html + "<style>\np {margin:0}\n</style>\n",
                html + text.replaceAll("\\p{XDigit}{30}", "$0<wbr>"),
                escaped,
                escaped.replace("div>", "span>"),
                printable + text.strip() + "=0A=\n",
                printable + text.replaceAll("\\p{XDigit}{30}", "$0=E2=80=8B") + html + escaped,
                "Content-Transfer-Encoding: base64\n\n"
                        + Base64.getMimeEncoder().encodeToString(Files.readAllBytes(file)))) {
            Files.writeString(file, mail);
            Ran refused =
                    Ran.concordat("verify", file.toString(), "--keys", keys).exits(2);
            assertThat(refused.out()).isEmpty();
            assertThat(refused.err()).contains("cannot be read", "plain text");
        }

        Files.writeString(file, text.replace("\"result\":\"", "\"result\":\"00") + html + escaped);
        Ran.json("verify", file.toString(), "--keys", keys).exits(7);
    }

    @Test
    void anotherClustersKeysProveNothing() {
        Path file = saved("counter add w", 0);
        Path other = home.resolve("other");
        Ran.concordat("init", other.toString(), "--protocol", "pbft").exits(0);
        Ran ran = Ran.json(
                "verify",
                file.toString(),
                "--keys",
                other.resolve("cluster.toml").toString());
        assertThat(ran.exits(7).object()).containsEntry("field", "cluster");
    }

    @Test
    void whereMembersSignNothingThereAreNoReceipts() throws Exception {
        try (TestCluster raft = new TestCluster(home.resolve("raft"), 1)) {
            raft.json("counter add x --timeout 20s").exits(0);
            Path file = home.resolve("never.json");
            assertThat(raft.json("counter add x --receipt " + file)
                            .exits(2)
                            .error()
                            .toString())
                    .contains("pbft");
            assertThat(file).doesNotExist();
            assertThat(raft.json("counter get x").object()).containsEntry("value", 1L);
            assertThat(raft.json("evidence ls").exits(0).out()).isEmpty();
        }
    }

    /** What a Byzantine member has signed and another has caught: the same bytes, from the same key. */
    private static Bytes equivocation(TestCluster cluster, long epoch, int node) throws IOException {
        GroupContext context = new GroupContext(cluster.facts().id(), 0, epoch);
        Ed25519Signer signer = new Ed25519Signer(
                Ed25519Key.read(cluster.home(node).resolve(NodeFile.KEY_FILE)).seed());
        ByteWriter out = new ByteWriter(256);
        for (String digest : List.of("one", "other")) {
            Bytes statement = new ByteWriter(64)
                    .u8(3)
                    .u64(0)
                    .u64(70)
                    .raw(Hash.of(Bytes.utf8(digest)).bytes())
                    .u32(node)
                    .toBytes();
            Bytes text = Bytes.concat(Bytes.utf8("concordat/pbft/1\n"), context.prefix(), statement);
            out.raw(statement).raw(signer.sign(text));
        }
        return out.toBytes();
    }

    private static void stopWithEvidence(TestCluster cluster, Bytes evidence) throws Exception {
        cluster.stop(4);
        Files.delete(cluster.home(4).resolve("data/SEAL"));
        try (RocksDB store = RocksDB.open(cluster.home(4).resolve("data/log").toString())) {
            StoredRecord record = new StoredRecord(0, RecordKind.EVIDENCE, 563, 0, Hash.ZERO, evidence);
            store.put(
                    RecordFormat.key(0, RecordKind.EVIDENCE, 563).toArray(),
                    RecordFormat.encode(record).toArray());
        }
    }

    @Test
    void proofsOfLaterEpochsHoldWithTheFirstFileAlone() throws Exception {
        Path receipt = home.resolve("later-receipt.json");
        Path evidence = home.resolve("later-evidence.json");
        Path first = Files.createDirectory(home.resolve("third-party")).resolve("cluster.toml");
        try (TestCluster changed = new TestCluster(home.resolve("changed"), 4);
                ConcordatAdmin admin =
                        ConcordatAdmin.connect(changed.directory().resolve("admin.toml"))) {
            Files.copy(changed.directory().resolve("cluster.toml"), first);
            admin.set("protocol", "pbft");
            admin.rotateKey(1);
            changed.json("counter add x --timeout 20s --receipt " + receipt).exits(0);
            stopWithEvidence(changed, equivocation(changed, 1, 2));
            changed.json("evidence export " + evidence).exits(0);
        }
        assertThat(Ran.json("verify", receipt.toString(), "--keys", first.toString())
                        .exits(0)
                        .object())
                .containsEntry("epoch", 2L);
        everyChangeIsRefused(receipt, first.toString());
        assertThat(Ran.json("verify", evidence.toString(), "--keys", first.toString())
                        .exits(0)
                        .object())
                .containsEntry("signer", 2L);
        everyChangeIsRefused(evidence, first.toString());
    }

    @Test
    void evidenceIsShownExportedAndHoldsForAThirdParty() throws Exception {
        cluster.json("evidence ls").exits(0);
        stopWithEvidence(cluster, equivocation(cluster, 0, 2));
        Map<String, Object> offline = Ran.json(
                        "evidence", "ls", "--node", cluster.home(4).toString())
                .exits(0)
                .object();
        assertThat(offline)
                .containsEntry("signer", 2L)
                .containsEntry("phase", "COMMIT")
                .containsEntry("index", 70L)
                .containsEntry("keptBy", List.of(4L));
        assertThat(cluster.json("evidence ls").exits(0).object())
                .as("a node that is down")
                .isEqualTo(offline);
        Ran.json("verify", cluster.home(4).toString()).exits(0);

        cluster.start(4);
        cluster.json("health --timeout 20s").exits(0);
        assertThat(cluster.json("evidence ls").exits(0).object())
                .as("a node that runs")
                .isEqualTo(offline);
        assertThat(cluster.json("status").exits(0).objects())
                .extracting(row -> row.get("evidence"))
                .containsExactly(0L, 0L, 0L, 1L);

        Path file = home.resolve("evidence.json");
        assertThat(cluster.json("evidence export " + file).exits(0).object()).containsEntry("exported", 1L);
        assertThat(Ran.json("verify", file.toString(), "--keys", keys).exits(0).object())
                .containsEntry("proves", "equivocation")
                .containsEntry("signer", 2L);
        everyChangeIsRefused(file, keys);
    }
}
