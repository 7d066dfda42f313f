package io.concordat.change.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.config.Settings;
import io.concordat.protocol.ProtocolStart;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EpochSettingsTest {
    private static final Settings AGREED = Settings.of(Map.of("raft.lease", "true"));
    private static final EpochStart START = new EpochStart(
            3,
            77,
            new TreeMap<>(Map.of(2, 5L << 30)),
            4_096,
            10,
            2,
            RightsTable.NONE,
            new LeaderPriorities(new TreeMap<>(Map.of(1, -5, 3, 10))),
            new StateOwners(true, List.of(0, 4), List.of(Bytes.wrap(new byte[32]))),
            List.of(Bytes.utf8("one key"), Bytes.utf8("another")),
            new ClientNames(new TreeMap<>(Map.of(Bytes.utf8("one key"), "a name, with é"))));

    @Test
    void aStartTravelsWithTheAgreedSettingsAndReplacesTheOneBefore() {
        Settings carrying = EpochSettings.encode(START, AGREED);

        assertThat(EpochSettings.decode(carrying)).isEqualTo(START);
        assertThat(carrying.values()).containsAllEntriesOf(AGREED.values());
        assertThat(EpochSettings.decode(EpochSettings.encode(EpochStart.PLAIN, carrying)))
                .isEqualTo(EpochSettings.decode(AGREED))
                .isEqualTo(EpochStart.PLAIN);
    }

    @Test
    void aProtocolsFirstIndexLeavesTheRestOfTheStartAsItIs() {
        Settings later = ProtocolStart.ofEpoch(EpochSettings.encode(START, AGREED), 20, 0);

        assertThat(ProtocolStart.firstIndex(later)).isEqualTo(20);
        assertThat(EpochSettings.decode(later).beginningAt(10, 2)).isEqualTo(START);
    }
}
