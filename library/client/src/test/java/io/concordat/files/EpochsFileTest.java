package io.concordat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ClusterFile.NodeEntry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EpochsFileTest {
    private final Ed25519Signer member = new Ed25519Signer(filled(32, 1));
    private final ClusterFile first = file(filled(16, 7), member.publicKey());
    private final Configuration zero = Configuration.first(
            first.roster(),
            first.enrolled(),
            List.of(new GroupDefinition(0, "main", List.of("lock"), List.of("2"), 0)),
            ConfigKeys.explicit(first.settings()),
            2);

    @TempDir
    Path directory;

    private static Bytes filled(int length, int value) {
        return Bytes.utf8(Character.toString(value).repeat(length));
    }

    private static ClusterFile file(Bytes id, Bytes key) {
        return new ClusterFile(
                id,
                "raft",
                List.of(new NodeEntry(1, "a", 7400, 7401, key)),
                List.of(filled(32, 2)),
                List.of(filled(32, 3)),
                List.of(new GroupEntry(0, "main", List.of("lock"))),
                Settings.of(Map.of("raft.lease", "true")),
                new TreeMap<>(),
                Revisions.OLDEST);
    }

    private EpochHistory after(EpochHistory history, Configuration next) throws MalformedException {
        Handover handover = new Handover(
                history.context(history.epoch()),
                next.epoch(),
                Hash.ZERO,
                0,
                next.roster(),
                next.digest(),
                new TreeMap<>(),
                history.epoch() + 1);
        HandoverCertificate signed =
                new HandoverCertificate(handover, new TreeMap<>(Map.of(1, member.sign(handover.signedBytes()))));
        return history.extend(new EpochUpdate(List.of(signed), next), new Ed25519Verifier());
    }

    @Test
    void theFileNeverGoesBack() throws Exception {
        assertThat(EpochsFile.read(directory, first).epoch()).isZero();
        EpochHistory one = after(first.history(), zero.next());
        EpochsFile.write(directory, after(one, zero.next().next()));
        EpochsFile.write(directory, one);

        assertThat(EpochsFile.read(directory, first).configuration())
                .isEqualTo(zero.next().next());
        assertThat(directory.toFile().list()).containsExactly(EpochsFile.NAME);
    }

    @Test
    void aClientIgnoresTheFileOfTheClusterBeforeARecovery() throws Exception {
        EpochsFile.write(directory, after(first.history(), zero.next()));
        ClusterFile recovered = file(filled(16, 8), member.publicKey());

        assertThat(EpochsFile.readAsClient(directory, recovered).cluster()).isEqualTo(recovered.id());
    }

    @Test
    void aFileThatDoesNotContinueEpochZeroIsRefused() throws Exception {
        String text = EpochsFile.text(after(first.history(), zero.next()));

        assertThatThrownBy(() -> EpochsFile.parse(text, "f", file(filled(16, 8), member.publicKey())))
                .hasMessageContaining("belongs to cluster");
        assertThatThrownBy(() -> EpochsFile.parse(text, "f", file(first.id(), filled(32, 9))))
                .hasMessageContaining("has not signed");
        for (int length = 0; length < text.length() - 4; length += 7) {
            String cut = text.substring(0, length);
            assertThatThrownBy(() -> EpochsFile.parse(cut, "f", first)).isInstanceOf(ConfigRefused.class);
        }
    }

    @Test
    void theViewOfAnEpochHasItsVotersAndNoDefaults() {
        Configuration next = zero.next().withMember(new ClusterMember(2, filled(32, 4), false, "b", 1, 2, ""));

        assertThat(ClusterFile.parse(first.at(next).write(), "f")).isEqualTo(first);
    }
}
