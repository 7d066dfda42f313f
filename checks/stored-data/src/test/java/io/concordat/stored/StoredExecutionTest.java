package io.concordat.stored;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.QuotaRules;
import io.concordat.engine.internal.legacy.FlatQuota;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.TreeState;
import io.concordat.files.BackupFile;
import io.concordat.files.ConfigKeys;
import io.concordat.node.internal.restore.BackupSnapshots;
import io.concordat.services.internal.catalog.ServiceCatalog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Random logs of sessions and services, with the state hash that a release computed after each batch. */
@Tag("slow")
class StoredExecutionTest {
    private static final GroupContext CONTEXT = new GroupContext(Bytes.wrap(new byte[16]), 0, 0);
    private static final Limits LIMITS = ConfigKeys.limits(Settings.of(new TreeMap<>(Map.of("limits.sessions", "16"))));

    private record Step(LogEntry entry, Hash root) {}

    @ParameterizedTest
    @ValueSource(strings = {"0.1", "0.2"})
    void everyBatchGivesTheStateOfTheRelease(String release) throws Exception {
        GroupMachine machine = open(new MerkleState());
        for (Step step : steps(release)) {
            machine.apply(step.entry());
            assertThat(machine.freeze().root())
                    .as("after %s", step.entry().batch())
                    .isEqualTo(step.root());
            if (step.entry().index() % 20 == 0) {
                machine = restored(machine);
            }
        }
    }

    /** For the batches of 0.6, releases 0.7 to 0.9 have computed the same hashes under their revisions. */
    @ParameterizedTest
    @CsvSource({"0.3, 3", "0.4, 4", "0.5, 5", "0.6, 6", "0.6, 7", "0.6, 8", "0.6, 9"})
    void everyBatchOfAllServicesGivesTheStateOfItsRevision(String release, int revision) throws Exception {
        EpochStart rules = EpochStart.PLAIN.withRevision(revision);
        List<String> services = List.of("counter", "lock", "limiter", "etcd");
        GroupMachine machine = open(new MerkleState(), rules, services);
        for (Step step : steps(release)) {
            machine.apply(step.entry());
            assertThat(machine.freeze().root())
                    .as("after %s", step.entry().batch())
                    .isEqualTo(step.root());
            if (step.entry().index() % 20 == 0) {
                machine = open(new MerkleState(machine.keyed()), rules, services);
            }
        }
    }

    @Test
    void theFirstNewSessionEndsRevisionOneWhereverAReplicaWasRestored() throws Exception {
        List<Step> steps = steps("0.1");
        GroupMachine steady = open(new MerkleState());
        steps.subList(0, 300).forEach(step -> steady.apply(step.entry()));
        GroupMachine restarted = restored(steady);
        Bytes key = Bytes.wrap(new byte[32]);
        // Only revision 2 refuses a nonce that names an index beyond the log.
        Bytes nonce = Bundle.nonce(1_000, 1);
        Bundle.Identity client = new Bundle.Identity(CONTEXT.cluster(), 0, Bundle.sessionId(key, nonce), key);
        Batch batch = Batch.of(301, 0, 0, List.of(Bundle.open(client, nonce, 1_000, header -> Bytes.EMPTY)));
        LogEntry first = LogChain.append(Hash.ZERO, 0, batch, CONTEXT);

        assertThat(steady.apply(first).results()).singleElement().asString().contains("MALFORMED");
        restarted.apply(first);
        for (Step step : steps.subList(301, 360)) {
            restarted = restored(restarted);
            restarted.apply(step.entry());
            steady.apply(step.entry());
            assertThat(restarted.freeze().root()).isEqualTo(steady.freeze().root());
        }
    }

    @Test
    void theTreeOfAnUpgradeIsEqualWhateverSnapshotAReplicaHadLoaded() throws Exception {
        List<Step> steps = steps("0.2");
        GroupMachine old = open(new MerkleState());
        steps.subList(0, 300).forEach(step -> old.apply(step.entry()));
        EpochStart upgraded = EpochStart.PLAIN.withRevision(3);
        GroupMachine steady = open(new MerkleState(old.keyed()), upgraded);
        GroupMachine restarted = open(new MerkleState(restored(old).keyed()), upgraded);
        assertThat(steady.freeze().root()).isEqualTo(steps.get(299).root());

        for (Step step : steps.subList(300, 600)) {
            restarted = open(new MerkleState(restarted.keyed()), upgraded);
            restarted.apply(step.entry());
            steady.apply(step.entry());
            assertThat(restarted.freeze().root())
                    .isEqualTo(steady.freeze().root())
                    .isNotEqualTo(step.root());
        }
    }

    @Test
    void theUseThatABackupHasStoredIsConvertedToTheNewCharges() throws Exception {
        FrozenGroup saved;
        try (BackupFile backup = BackupFile.open(Sample.STORED.resolve("0.5/pbft.backup"))) {
            saved = new BackupSnapshots(backup)
                    .of(backup.configuration().groups().get(0))
                    .loadWhole();
        }
        EpochStart rules = EpochStart.PLAIN.withRevision(6);
        GroupMachine machine = open(new MerkleState(saved.view()), rules, List.of("counter"));
        machine.apply(LogChain.append(Hash.ZERO, 0, Batch.of(saved.index() + 1, 0, 0, List.of()), CONTEXT));

        MerkleState ofServices = new MerkleState(TreeState.EMPTY);
        saved.view().scan(Bytes.wrap(new byte[] {1}), Bytes.EMPTY, (key, value) -> {
            ofServices.put(key, value);
            return true;
        });
        assertThat(storedUse(saved.view(), FlatQuota.RULES)).isEqualTo(ofServices.flatBytes());
        assertThat(storedUse(machine.keyed(), FlatQuota.RULES)).isZero();
        assertThat(storedUse(machine.keyed(), QuotaRules.PRESENT))
                .isEqualTo(ofServices.bytes())
                .isLessThan(ofServices.flatBytes());
    }

    private static long storedUse(FrozenState state, QuotaRules rules) {
        List<Long> uses = new ArrayList<>();
        state.scan(rules.usePrefix(), Bytes.EMPTY, (client, use) -> uses.add(use.u64(0)));
        return uses.stream().mapToLong(Long::longValue).sum();
    }

    /** Release 0.3 has executed such a command, and 0.4 with its Jackson has refused it. */
    @ParameterizedTest
    @CsvSource({"3, true", "4, false", "5, false", "6, false", "7, false", "8, false", "9, false"})
    void aCommandWithLatinOneTextKeepsTheVerdictOfItsRevision(int revision, boolean executed) {
        EpochStart rules = EpochStart.PLAIN.withRevision(revision);
        GroupMachine machine = GroupMachine.empty(OldEpochRules.terms(CONTEXT, LIMITS, rules), Orders::new);
        Bytes key = Bytes.wrap(new byte[32]);
        Bytes nonce = Bundle.nonce(0, 1);
        Bundle.Identity client = new Bundle.Identity(CONTEXT.cluster(), 0, Bundle.sessionId(key, nonce), key);
        Bytes valid = Orders.CODEC.requests().encode(new Orders.Place("ano nuevo", Orders.sample(1), 500));
        Bytes latin = Bytes.wrap(new String(valid.toArray(), ISO_8859_1)
                .replace("ano ", "a\u00f1o ")
                .getBytes(ISO_8859_1));
        List<Bundle> bundles = List.of(
                Bundle.open(client, nonce, 1_000, header -> Bytes.EMPTY),
                Bundle.commands(client, 1, List.of(latin), 0, 0, header -> Bytes.EMPTY));

        machine.apply(LogChain.append(Hash.ZERO, 0, Batch.of(1, 0, 0, bundles), CONTEXT));

        assertThat(machine.nextTimer()).as("when the order is due").isEqualTo(executed ? 500 : Long.MAX_VALUE);
    }

    private static GroupMachine open(MerkleState state) throws MalformedException {
        return open(state, EpochStart.PLAIN);
    }

    private static GroupMachine open(MerkleState state, EpochStart settings) throws MalformedException {
        return open(state, settings, List.of("counter", "lock"));
    }

    private static GroupMachine open(MerkleState state, EpochStart settings, List<String> services)
            throws MalformedException {
        ServiceCatalog catalog = ServiceCatalog.onClassPath();
        return new GroupMachine(
                OldEpochRules.terms(CONTEXT, LIMITS, settings), () -> catalog.mount(services, LIMITS), state);
    }

    private static GroupMachine restored(GroupMachine machine) throws MalformedException {
        MerkleState copy = new MerkleState();
        machine.freeze().view().scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
            copy.put(key, value);
            return true;
        });
        return open(copy);
    }

    private static List<Step> steps(String release) throws IOException, MalformedException {
        List<Step> steps = new ArrayList<>();
        try (InputStream file =
                new GZIPInputStream(Files.newInputStream(Sample.STORED.resolve(release + "/executed.bin.gz")))) {
            ByteReader in = new ByteReader(Bytes.wrap(file.readAllBytes()));
            Hash previous = Hash.ZERO;
            while (in.remaining() > 0) {
                LogEntry entry = LogChain.append(previous, 0, Batch.decode(in.sized(in.remaining()), LIMITS), CONTEXT);
                steps.add(new Step(entry, new Hash(in.raw(Hash.LENGTH))));
                previous = entry.hash();
            }
        }
        assertThat(steps).hasSizeGreaterThanOrEqualTo(600);
        return steps;
    }
}
