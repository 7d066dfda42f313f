package io.concordat.cli.live;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.batch.Batch;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.cli.Ran;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.error.StartRefused;
import io.concordat.files.ClusterFile;
import io.concordat.files.EpochsFile;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.Receipt;
import io.concordat.records.RecordCodec;
import io.concordat.remote.ConcordatClient;
import io.concordat.remote.Receipts;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever was changed in the files that an auditor gets, {@code verify} refuses it or names it as unproved. */
@Tag("slow")
public class AuditorTest {
    private static final String CODE = " --machine main=" + Accounts.class.getName();

    /** One PBFT cluster as it was at several times, and a copy of it that has gone its own way. */
    @TempDir
    static Path stages;

    @TempDir
    Path scratch;

    /** A command is a name and an amount. */
    public static final class Accounts extends TypedStateMachine<String, Long> {
        static final Codec.Pair<String, Long> CODEC = RecordCodec.pair(String.class, Long.class);
        /** Lets the first member that executes the next payment get another result. */
        static final AtomicLong ERROR = new AtomicLong();

        private StateMap<Long> balances;

        public Accounts() {
            super(CODEC);
        }

        @Override
        public void open(KeyedState state) {
            balances = new StateMap<>(state, "balances", CODEC.replies());
        }

        @Override
        protected Long execute(String payment, Command context) {
            String[] words = payment.split(" ", -1);
            long balance = balances.getOrDefault(words[0], 0L) + Long.parseLong(words[1]) + ERROR.getAndSet(0);
            balances.put(words[0], balance);
            return balance;
        }

        @Override
        protected Long answer(String name, Query context) {
            return balances.getOrDefault(name, 0L);
        }
    }

    private interface Step<T> {
        void on(T subject) throws Exception;
    }

    @BeforeAll
    static void theStagesOfACluster() throws Exception {
        run("init " + stages + "/new --protocol pbft --nodes 4 --set log.history=1GiB --set pbft.checkpoint-interval=16"
                        + " --base-port " + PortAllocator.freeRun(40))
                .exits(0);
        for (Path file : Volume.walk(stages)) {
            if (file.endsWith(ClusterFile.NAME)) {
                Files.writeString(file, Files.readString(file).replaceAll("services = .*", "services = []"));
            }
        }
        stage("whole", "new", cluster -> {
            pay(cluster, "bobby 9000");
            pay(cluster, "alice 100");
        });
        stage("compact", "whole", cluster -> backUpAndPay(cluster, 3));
        stage("changed", "compact", cluster -> {
            administer(cluster, "client add --name payroll --all --out " + cluster + "/payroll");
            pay(cluster, "alice 0");
            administer(cluster, "client add --name another --all --out " + cluster + "/another");
        });
        stage("later", "changed", cluster -> backUpAndPay(cluster, 1));
        long end = EpochsFile.read(stages.resolve("later"), ClusterFile.read(keys("later")))
                .boundary(1)
                .index();
        stage("beyond", "compact", cluster -> {
            do {
                backUpAndPay(cluster, 0);
            } while (receiptIndex(cluster) <= end);
            backUpAndPay(cluster, 0);
        });
        stage("fork", "whole", cluster -> {
            administer(cluster, "config set protocol raft");
            backUpAndPay(cluster, 0);
            administer(cluster, "member remove 4");
        });
    }

    private static void stage(String name, String from, Step<Path> steps) throws Exception {
        Path cluster = HandedCopy.copy(stages.resolve(from), stages.resolve(name));
        List<Node> nodes = new ArrayList<>();
        try {
            for (int node = 1; node <= 4; node++) {
                nodes.add(start(cluster.resolve("node-" + node)));
            }
            steps.on(cluster);
            awaitEqualMembers(cluster);
        } finally {
            nodes.stream()
                    .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static Node start(Path home) throws StartRefused {
        return Concordat.node(home).host("main", Accounts::new).start();
    }

    private static void awaitEqualMembers(Path cluster) {
        eventually(
                "equal members",
                () -> run("status --timeout 60s --cluster " + cluster).objects().stream()
                                .map(row -> row.get("appliedIndex"))
                                .distinct()
                                .count()
                        == 1);
    }

    private static void backUpAndPay(Path cluster, int snapshots) throws Exception {
        Files.deleteIfExists(cluster.resolve("backup"));
        administer(cluster, "backup " + cluster + "/backup");
        for (int i = 0; i < snapshots; i++) {
            administer(cluster, "snapshot save --all");
            pay(cluster, "alice 1");
        }
    }

    private static ConcordatClient client(Path cluster) throws Exception {
        return ConcordatClient.connect(
                cluster.resolve("client.toml"), cluster.resolve(ClusterFile.NAME), Duration.ofSeconds(60));
    }

    /** Waits for all members, so that none of them needs a transfer, which would leave other files. */
    private static void pay(Path cluster, String payment) throws Exception {
        try (ConcordatClient client = client(cluster)) {
            client.group("main", Accounts.CODEC).submit(payment).get();
        }
        awaitEqualMembers(cluster);
    }

    /** Writes the file {@code receipt}. */
    private static long receiptIndex(Path cluster) throws Exception {
        try (ConcordatClient client = client(cluster)) {
            Receipts receipts = client.receipts("main");
            Receipt receipt =
                    receipts.submit(Accounts.CODEC.requests().encode("alice 0")).get();
            Files.writeString(cluster.resolve("receipt"), receipts.toJson(receipt));
            return receipt.batch().index();
        }
    }

    private static void administer(Path cluster, String command) {
        run(command + " --timeout 60s --cluster " + cluster).exits(0);
        awaitEqualMembers(cluster);
    }

    private static Ran run(String line) {
        return Ran.json(line.split(" "));
    }

    private static Path keys(String stage) {
        return stages.resolve(stage).resolve(ClusterFile.NAME);
    }

    private static Ran verify(Path checked, String stageOfKeys) {
        return run("verify " + checked + " --keys " + keys(stageOfKeys));
    }

    private HandedCopy handed(String stage) throws IOException {
        return new HandedCopy(stages.resolve(stage + "/node-1"), scratch.resolve("handed"));
    }

    private static List<String> unproved(Ran verified, String part) {
        Map<?, ?> named = (Map<?, ?>) ((Map<?, ?>) verified.exits(0).object().get("unproved")).get(part);
        return named == null
                ? List.of()
                : ((List<?>) named.get("items")).stream().map(String::valueOf).toList();
    }

    private static Object alice(Path home) {
        return run("inspect state " + home + " --key alice" + CODE)
                .exits(0)
                .object()
                .get("value");
    }

    @Test
    void honestDirectoriesPassWithOlderAndNewerEpochs() {
        List<String> honest = List.of("new", "whole", "compact", "changed", "later");
        for (String stage : honest) {
            for (String keys : List.of("whole", "later")) {
                Ran ran = verify(stages.resolve(stage + "/node-2"), keys).exits(0);
                boolean changed = honest.indexOf(stage) > 2;

                assertThat(ran.object())
                        .containsEntry("node", 2L)
                        .containsEntry("role", "voter")
                        .containsEntry("protocol", "pbft");
                assertThat(unproved(ran, "laterEpochs")).hasSize(changed && keys.equals("whole") ? 1 : 0);
                assertThat(unproved(ran, "endedEpochs"))
                        .hasSize(!changed && !stage.equals("new") && keys.equals("later") ? 1 : 0);
                assertThat(List.of("keys", "configuration", "logs", "unknownFiles"))
                        .allMatch(part -> unproved(ran, part).isEmpty());
            }
        }
    }

    @Test
    void aRepairedMemberPasses() throws Exception {
        List<Path> homes = Stream.of(1, 2, 3, 4)
                .map(node -> stages.resolve("repaired/node-" + node))
                .toList();
        stage("repaired", "compact", cluster -> {
            pay(cluster, "alice 1");
            Accounts.ERROR.set(1);
            pay(cluster, "alice 1");
            eventually("a repair", () -> homes.stream()
                    .anyMatch(home -> Files.exists(home.resolve("data/snapshots/0/standing-repair"))));
        });

        assertThat(homes).allMatch(home -> unproved(verify(home, "compact"), "unknownFiles")
                .isEmpty());
    }

    @Test
    void aRemovedMemberPassesAndIsCalledSo() {
        assertThat(verify(stages.resolve("fork/node-4"), "fork").exits(0).object())
                .containsEntry("role", "removed");
    }

    private static Arguments change(String what, String stage, String finding, Step<HandedCopy> edit) {
        return Arguments.of(what, stage, finding, edit);
    }

    static Stream<Arguments> contradictions() {
        return Stream.of(
                change(
                        "a command and its digest",
                        "whole",
                        "for another batch",
                        copy -> copy.replace(HandedCopy.batch(
                                HandedCopy.toCarolWithDigest(copy.payment().encoded())))),
                change("a time", "whole", "for another batch", copy -> {
                    Batch old = copy.payment();
                    copy.replace(Batch.of(old.index(), old.proposedNanos(), old.wallMillis() - 1, old.bundles()));
                }),
                change("a moved command", "whole", "for another batch", copy -> {
                    Batch old = copy.batches().get(1);
                    copy.replace(Batch.of(
                            2,
                            old.proposedNanos(),
                            old.wallMillis(),
                            copy.payment().bundles()));
                }),
                change(
                        "a dropped entry",
                        "whole",
                        "are missing",
                        copy -> copy.write(
                                copy.batches().stream()
                                        .filter(batch -> batch.index() != 3)
                                        .toList(),
                                0)),
                change("a term", "whole", "its term is 99", copy -> copy.write(copy.batches(), 99)),
                change(
                        "a vote",
                        "whole",
                        "OWN_MESSAGE",
                        copy -> copy.edit(
                                RecordKind.OWN_MESSAGE,
                                copy.all(RecordKind.OWN_MESSAGE).get(0).index(),
                                HandedCopy::flipLast)),
                change(
                        "a checkpoint",
                        "later",
                        "signature",
                        copy -> copy.edit(RecordKind.OWN_MESSAGE, 2, HandedCopy::flipLast)),
                change("no checkpoint", "later", "nothing proves", copy -> copy.deleteFrom(0, RecordKind.OWN_MESSAGE)),
                change(
                        "the signed snapshot",
                        "compact",
                        "not the signed snapshot",
                        copy -> copy.enrich(copy.marked(), "")),
                change(
                        "a snapshot and its mark",
                        "later",
                        "signed another state",
                        copy -> copy.mark(copy.enrich(copy.marked(), ""))),
                change("the node's number", "later", "node 99", copy -> copy.claimToBe(99)),
                change(
                        "the cluster's id",
                        "new",
                        "belongs to cluster",
                        copy -> copy.editText(
                                "IDENTITY", text -> text.replaceAll("cluster .*", "cluster " + "0".repeat(32)))),
                change(
                        "the first protocol",
                        "later",
                        "first members or their protocol",
                        copy -> copy.editText("epoch-0", text -> text.replace("\"pbft\"", "\"raft\""))),
                change(
                        "an earlier configuration",
                        "changed",
                        "certified configuration of epoch 1",
                        copy -> copy.edit(
                                RecordKind.EXECUTION_RULES, 3, old -> HandedCopy.swap(old, "payroll", "auditor"))),
                change(
                        "the present configuration",
                        "changed",
                        "not the certified one",
                        copy -> copy.edit(
                                RecordKind.EXECUTION_RULES, 5, old -> HandedCopy.swap(old, "payroll", "auditor"))),
                change("a command of an earlier epoch", "changed", "continue the chain", copy -> {
                    Batch old = copy.payment();
                    copy.edit(RecordKind.BATCH, old.index(), stored -> HandedCopy.toCarolWithDigest(old.encoded()));
                }),
                change(
                        "entries that lead to no epoch",
                        "changed",
                        "first entry of the epoch is missing",
                        copy -> copy.deleteFrom(copy.payment().index() + 1, RecordKind.BATCH, RecordKind.CERTIFICATE)),
                change(
                        "a chunk of the saved state",
                        "whole",
                        "chunk-",
                        copy -> HandedCopy.editFile(
                                copy.inSnapshots("chunk-"
                                        + copy.saved().chunks().get(0).hash().toHex()),
                                HandedCopy::flipLast)),
                change(
                        "the manifest of the saved state",
                        "whole",
                        "saved-manifest-",
                        copy -> HandedCopy.editFile(
                                copy.inSnapshots("saved-" + copy.saved().file()), HandedCopy::flipLast)),
                change(
                        "a note",
                        "later",
                        "confirmed",
                        copy -> Files.write(copy.inSnapshots("confirmed"), new byte[64])),
                change(
                        "a command in the history",
                        "compact",
                        "differs from its digest",
                        copy -> copy.editHistory(HandedCopy::toCarol)),
                change(
                        "a digest in the history",
                        "compact",
                        "continue the chain",
                        copy -> copy.editHistory(HandedCopy::toCarolWithDigest)),
                change("another end of an epoch", "beyond", "another entry has ended epoch 0", copy -> {}),
                change("other epochs in the log", "fork", "its epoch 1 is not the one", copy -> {
                    Files.delete(copy.home.resolve("epochs"));
                    Files.delete(copy.data.resolve("epochs"));
                }),
                change(
                        "other epochs in a file",
                        "whole",
                        "its epoch 1 is not the one",
                        copy -> Files.copy(stages.resolve("fork/epochs"), copy.home.resolve("epochs"))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("contradictions")
    void damageAndContradictionsAreRefused(String what, String stage, String finding, Step<HandedCopy> edit)
            throws Exception {
        HandedCopy copy = handed(stage);
        edit.on(copy);

        assertThat(verify(copy.home, "later").exits(7).err()).as(what).contains(finding);
    }

    static Stream<Arguments> unsignedParts() {
        return Stream.of(
                change("main under raft", "fork", "logs", copy -> {}),
                change("data/history", "whole", "history", copy -> {}),
                change(
                        "main",
                        "compact",
                        "states",
                        copy -> Files.delete(copy.inSnapshots(copy.marked().file()))),
                change(
                        "cluster.toml",
                        "whole",
                        "configuration",
                        copy -> HandedCopy.editFile(
                                copy.home.resolve(ClusterFile.NAME),
                                old -> HandedCopy.swap(old, "\"main\"", "\"test\""))),
                change(
                        "data/epoch-0",
                        "later",
                        "configuration",
                        copy -> copy.editText("epoch-0", text -> text.replaceAll("clients = .*", "clients = []"))),
                change(
                        "recovered.whole",
                        "whole",
                        "recovery",
                        copy -> Files.createDirectory(copy.home.resolve("recovered.whole"))),
                change(
                        "data/snapshots/0/novel",
                        "whole",
                        "unknownFiles",
                        copy -> Files.createFile(copy.inSnapshots("novel"))),
                change("where each log ends", "whole", "notes", copy -> {
                    copy.write(copy.batches().subList(0, 3), 0);
                    copy.deleteFrom(4, RecordKind.CERTIFICATE);
                }),
                change("all", "whole", "clientSignatures", copy -> {
                    Batch old = copy.payment();
                    String signature = HandedCopy.text(old.bundles().get(0).signature());
                    copy.replace(HandedCopy.batch(HandedCopy.swap(old.encoded(), signature, "\0".repeat(64))));
                }));
    }

    @ParameterizedTest(name = "{2}: {0}")
    @MethodSource("unsignedParts")
    void whatNoQuorumHasSignedIsNamed(String item, String stage, String part, Step<HandedCopy> edit) throws Exception {
        HandedCopy copy = handed(stage);
        edit.on(copy);

        assertThat(unproved(verify(copy.home, stage), part)).contains(item);
        assertThat(Ran.concordat(
                                "verify",
                                copy.home.toString(),
                                "--keys",
                                keys(stage).toString())
                        .out()
                        .lines())
                .anyMatch(line -> line.contains("unproved " + part) && line.contains(item));
    }

    @Test
    void keysFromTheDirectoryItselfAreNamed() {
        Path home = stages.resolve("whole/node-1");

        assertThat(unproved(run("verify " + home), "keys")).isNotEmpty();
        assertThat(unproved(verify(home, "whole/node-1"), "keys")).isNotEmpty();
    }

    /** The steps of docs/operate/proofs.md, from a signed snapshot and from the first entry. */
    @ParameterizedTest
    @CsvSource({"whole,100", "compact,103", "later,104"})
    void theAuditorsStepsLeadFromAForgedSavedStateToTheTrueBalance(String stage, long balance) throws Exception {
        HandedCopy copy = handed(stage);
        for (Manifest older : copy.snapshots().manifests()) {
            if (!older.equals(copy.marked())) {
                copy.enrich(older, "");
            }
        }
        copy.enrich(copy.saved(), "saved-");
        assertThat(alice(copy.home)).isEqualTo(9000L);

        Path audit = Files.createDirectory(scratch.resolve("audit"));
        HandedCopy.copy(copy.data, audit.resolve("data"));
        Files.copy(copy.home.resolve("node.toml"), audit.resolve("node.toml"));
        Files.copy(keys(stage), audit.resolve(ClusterFile.NAME));
        if (stage.equals("later")) {
            Files.copy(stages.resolve("later/epochs"), audit.resolve("epochs"));
        }
        Ran first = verify(audit, stage);
        Files.deleteIfExists(audit.resolve("data/epoch-0"));
        for (String part : List.of("snapshots", "savedStates", "history")) {
            for (String item : unproved(first, part)) {
                DurableFiles.deleteTree(audit.resolve(item));
            }
        }

        assertThat(((Map<?, ?>) verify(audit, stage).exits(0).object().get("unproved")).keySet())
                .map(String::valueOf)
                .containsExactlyInAnyOrder("clientSignatures", "notes", "localFiles");
        assertThat(alice(audit)).isEqualTo(balance);
        run("recover " + audit + " --yes" + CODE).exits(0);
        assertThat(alice(audit)).isEqualTo(balance);
    }

    @Test
    void noReplayExecutesACommandOfTheLogThatDiffersFromItsDigest() throws Exception {
        HandedCopy copy = handed("whole");
        copy.replace(HandedCopy.batch(HandedCopy.toCarol(copy.payment().encoded())));
        Files.delete(copy.inSnapshots("saved-" + copy.saved().file()));

        assertThat(run("inspect state " + copy.home + CODE).exits(1).err()).contains("differs from its digest");
        assertThat(run("recover " + copy.home + " --yes" + CODE).exits(1).err()).contains("differs from its digest");
        assertThatThrownBy(() -> start(copy.home).close()).hasMessageContaining("differs from its digest");
    }

    @Test
    void noReplayExecutesACommandOfTheHistoryThatDiffersFromItsDigest() throws Exception {
        HandedCopy copy = handed("compact");
        long index = copy.editHistory(HandedCopy::toCarol);

        assertThat(run("inspect state " + copy.home + " --history --at " + index + CODE)
                        .exits(1)
                        .err())
                .contains("differs from its digest");
    }

    @Test
    void aDamagedHistoryIsCuredByMovingItsFileAway() throws Exception {
        HandedCopy copy = handed("compact");
        HandedCopy.editFile(copy.firstHistoryFile(), HandedCopy::flipLast);

        Ran refused = verify(copy.home, "compact").exits(7);
        assertThat(refused.err()).contains("Move that file");
        Files.move(copy.data.resolve((String) refused.object().get("file")), scratch.resolve("damaged"));
        verify(copy.home, "compact").exits(0);
    }

    /** The member never mends such a file, so it is still there after later orderly stops. */
    @ParameterizedTest
    @CsvSource({"88,false", "95,false", "101,false", "512,false", "0,true", "88,true", "512,true"})
    void aHistoryThatAPowerCutHasShortenedIsNamedAndPasses(int written, boolean zerosFollow) throws Exception {
        HandedCopy copy = handed("compact");
        HandedCopy.editFile(
                copy.firstHistoryFile(),
                old -> Bytes.concat(old.slice(0, written), Bytes.wrap(new byte[zerosFollow ? old.length() : 0])));
        Ran crashed = verify(copy.home, "compact");
        Files.copy(stages.resolve("compact/node-1/data/SEAL"), copy.data.resolve("SEAL"));

        for (Ran ran : List.of(crashed, verify(copy.home, "compact"))) {
            assertThat((String) ran.exits(0).object().get("uncovered")).contains("history/");
        }
    }

    @Test
    void aMemberThatHasDiscardedItsDamagedSnapshotPasses() throws Exception {
        HandedCopy copy = handed("compact");
        String chunk = "chunk-" + copy.marked().chunks().get(0).hash().toHex();
        HandedCopy.editFile(copy.inSnapshots(chunk), HandedCopy::flipLast);
        verify(copy.home, "compact").exits(7);

        start(copy.home).close();

        verify(copy.home, "compact").exits(0);
    }

    @Test
    void aBackupIsTiedToTheClusterAndItsEpochsButItsStatesAreUnproved() {
        Path backup = stages.resolve("compact/backup");
        run("init " + stages.resolve("foreign")).exits(0);

        assertThat(unproved(verify(backup, "later"), "states")).containsExactly("main");
        assertThat(unproved(verify(backup, "later"), "configuration")).isEmpty();
        assertThat(unproved(run("verify " + backup), "keys")).isNotEmpty();
        assertThat(unproved(verify(stages.resolve("later/backup"), "whole"), "laterEpochs"))
                .isNotEmpty();
        assertThat(verify(backup, "foreign").exits(7).err()).contains("belongs to cluster");
        assertThat(verify(stages.resolve("fork/backup"), "later").exits(7).err())
                .contains("its epoch 1 is not");
        assertThat(verify(stages.resolve("beyond/backup"), "later").exits(7).err())
                .contains("lies beyond epoch 0");
    }

    @ParameterizedTest
    @CsvSource({"alice,alica", "payroll,auditor"})
    void anEditedBackupIsRefusedAlthoughItsChecksumWasRenewed(String from, String to) throws IOException {
        Path backup = Files.copy(stages.resolve("later/backup"), scratch.resolve("backup"));
        HandedCopy.editFile(backup, old -> {
            Bytes content = HandedCopy.swap(old.slice(0, old.length() - Hash.LENGTH), from, to);
            return Bytes.concat(content, Hash.of(content).bytes());
        });

        verify(backup, "later").exits(7);
    }

    @Test
    void aReceiptFromBeyondTheEndOfItsEpochProvesNothing() {
        Path receipt = stages.resolve("beyond/receipt");

        assertThat(verify(receipt, "compact").exits(0).object()).containsEntry("unproved", Map.of());
        assertThat(verify(receipt, "later").exits(7).err()).contains("lies beyond epoch 0");
    }
}
