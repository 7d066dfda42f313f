package io.concordat.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.config.Settings;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupRunTest {
    @ParameterizedTest
    @CsvSource({"4, etcd, true", "5, etcd, false", "3, etcd, false", "4, lock, false"})
    void aBackupWarnsIfTokensCanBeMadeFromIt(int revision, String service, boolean warns) {
        Roster roster = new Roster("raft", List.of(new ClusterMember(1, Bytes.wrap(new byte[32]), true, "", 0, 0, "")));
        Configuration saved = Configuration.first(
                roster,
                List.of(),
                List.of(new GroupDefinition(0, "main", List.of(service), List.of("1"), 0)),
                Settings.NONE,
                revision);
        assertThat(BackupRun.warning(saved).isPresent()).isEqualTo(warns);
    }
}
