package io.concordat.cli.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.EpochHistory;
import io.concordat.cli.Ran;
import io.concordat.client.MemberAddress;
import io.concordat.config.Settings;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.files.ClusterFile;
import io.concordat.files.EpochsFile;
import io.concordat.files.NewMember;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** The directories of a cluster that went from PBFT to Raft and back, and got a group and a learner. */
@Tag("slow")
class VerifyEpochsTest {
    private static final int EPOCH = 4;

    @TempDir
    static Path home;

    /** The index of the first entry of the last epoch, in group 0. */
    private static long first;

    @TempDir
    Path scratch;

    private Path node;

    @BeforeAll
    static void aClusterThatChangedAndStopped() throws Exception {
        Path directory = home.resolve("c");
        String[] options = {
            "--protocol", "pbft", "--set", "pbft.checkpoint-interval=16", "--set", "limits.state-bytes=16MiB"
        };
        try (TestCluster cluster = new TestCluster(directory, 4, options);
                ConcordatAdmin admin = ConcordatAdmin.connect(directory.resolve("admin.toml"))) {
            cluster.json("counter add x --timeout 20s").exits(0);
            admin.set("protocol", "raft");
            admin.addGroup("more", List.of("counter"));
            cluster.json("counter add x --group more --timeout 20s").exits(0);
            Ed25519Key key = Ed25519Key.generate(new SecureRandom());
            int port = PortAllocator.freeRun(2);
            admin.addLearner(key.publicKey(), new MemberAddress("127.0.0.1", port, port + 1));
            NewHome.join(cluster.home(5), cluster.facts(), admin.history(), new NewMember(5, key, null, Settings.NONE));
            cluster.start(5);
            admin.set("protocol", "pbft");
            first = admin.history().boundary(EPOCH).index() + 1;
            cluster.json("counter add x --timeout 20s").exits(0);
            cluster.json("counter add x --timeout 20s").exits(0);
            cluster.stop(1);
            cluster.json("backup " + home.resolve("c.backup")).exits(0);
        }
    }

    @BeforeEach
    void aCopyOfOneNodeWithoutItsSeal() throws IOException {
        node = scratch.resolve("node-1");
        try (Stream<Path> all = Files.walk(home.resolve("c/node-1"))) {
            for (Path from : all.toList()) {
                Files.copy(from, node.resolve(home.resolve("c/node-1").relativize(from)));
            }
        }
        Files.delete(node.resolve("data/SEAL"));
    }

    @Test
    void votersTheLearnerAndRestoredNodesAreIntact() {
        for (int each = 1; each <= 5; each++) {
            assertThat(Ran.json("verify", home.resolve("c/node-" + each).toString())
                            .exits(0)
                            .object())
                    .containsEntry("role", each == 5 ? "learner" : "voter");
        }
        Ran.json(
                        "restore",
                        home.resolve("c.backup").toString(),
                        scratch.resolve("r").toString())
                .exits(0);
        Ran.json("verify", scratch.resolve("r/node-4").toString()).exits(0);
    }

    @Test
    void aForgedHandoverCertificateIsFound() throws Exception {
        rewrite(0, RecordKind.EXECUTION_RULES, 2, VerifyEpochsTest::withAnotherLastByte);
        isRefused("EXECUTION_RULES", "the certificate of epoch 1 is invalid");
    }

    @Test
    void aForgedCertificateOfAGroupThatWasAddedIsFound() throws Exception {
        rewrite(1, RecordKind.EXECUTION_RULES, 2 * EPOCH, VerifyEpochsTest::withAnotherLastByte);
        isRefused("EXECUTION_RULES", "the certificate of epoch " + EPOCH + " is invalid");
    }

    @Test
    void anEntryOfThePresentEpochNeedsItsCommitCertificate() throws Exception {
        rewrite(0, RecordKind.CERTIFICATE, first + 1, VerifyEpochsTest::withAnotherLastByte);
        isRefused("CERTIFICATE " + (first + 1), "signature");
    }

    @Test
    void anotherFirstEntryIsFoundAlthoughItContinuesTheChain() throws Exception {
        EpochHistory history = EpochsFile.read(node, ClusterFile.read(node.resolve("cluster.toml")));
        Batch other = Batch.configuration(first, 1, 0, history.roster().membership(EPOCH));
        LogEntry forged = LogChain.append(history.boundary(EPOCH).hash(), 0, other, history.context(EPOCH));
        put(new StoredRecord(0, RecordKind.BATCH, first, 0, forged.hash(), other.encoded()));
        isRefused("BATCH " + first, "another beginning of epoch " + EPOCH);
    }

    @Test
    void evidenceMustHoldInOneOfTheEpochs() throws Exception {
        put(new StoredRecord(0, RecordKind.EVIDENCE, 7, 0, Hash.ZERO, Bytes.utf8("invented")));
        isRefused("EVIDENCE 7", "");
    }

    @Test
    void aChangedByteInTheFilesBesideTheLogIsNamed() throws Exception {
        for (String name : List.of("epochs", "epoch-0", "../epochs")) {
            Path file = node.resolve("data").resolve(name);
            byte[] whole = Files.readAllBytes(file);
            byte[] changed = whole.clone();
            changed[whole.length / 2] = (byte) (whole[whole.length / 2] == 'A' ? 'B' : 'A');
            Files.write(file, changed);
            assertThat(Ran.json("verify", node.toString()).exits(7).object()).containsEntry("file", name);
            Files.write(file, whole);
        }
    }

    private static Bytes withAnotherLastByte(Bytes payload) {
        byte[] changed = payload.toArray();
        changed[changed.length - 1] ^= 1;
        return Bytes.wrap(changed);
    }

    private void rewrite(int group, RecordKind kind, long index, UnaryOperator<Bytes> change) throws Exception {
        Bytes key = RecordFormat.key(group, kind, index);
        StoredRecord found;
        try (RocksDB store = RocksDB.open(node.resolve("data/log").toString())) {
            found = RecordFormat.decode(key, Bytes.wrap(store.get(key.toArray())));
        }
        put(new StoredRecord(group, kind, index, found.term(), found.hash(), change.apply(found.payload())));
    }

    private void put(StoredRecord record) throws Exception {
        try (RocksDB store = RocksDB.open(node.resolve("data/log").toString())) {
            store.put(
                    RecordFormat.key(record.group(), record.kind(), record.index())
                            .toArray(),
                    RecordFormat.encode(record).toArray());
        }
    }

    private void isRefused(String record, String why) {
        Ran ran = Ran.json("verify", node.toString()).exits(7);
        assertThat((String) ran.object().get("record")).startsWith(record);
        assertThat((String) ran.error().get("message")).contains(why);
    }
}
