package io.concordat.change.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.pacing.internal.Budget;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CommandLimitsTest {
    private static final int MIB = 1 << 20;
    private static final Limits ACCEPTED_EARLIER = Limits.DEFAULTS.with(
            Map.of("bundleBytes", 9 * MIB, "clientFrameBytes", 10 * MIB, "receivingBytes", 12 * MIB));

    private static Settings withCommand(Settings present, String size) {
        TreeMap<String, String> values = new TreeMap<>(present.values());
        values.putAll(CommandLimits.expanded(Map.of(CommandLimits.KEY, size), present));
        return Settings.of(values);
    }

    @Test
    void onlyTheLimitsThatAreTooLowAreStored() {
        assertThat(withCommand(Settings.NONE, "1536KiB").values())
                .isEqualTo(Map.of(
                        "limits.bundle-bytes",
                        "1540KiB",
                        "limits.client-frame-bytes",
                        "2MiB",
                        "limits.session-pending-bytes",
                        "2MiB"));
    }

    @Test
    void aChosenLimitIsNeverReplaced() {
        assertThat(CommandLimits.expanded(
                        Map.of(CommandLimits.BUNDLE, "20MiB", "limits.pending-bytes", "61MiB"), Settings.NONE))
                .containsEntry("limits.pending-bytes", "61MiB")
                .containsEntry("limits.receiving-bytes", "51MiB");
        assertThatThrownBy(() -> CommandLimits.expanded(
                        Map.of(CommandLimits.BUNDLE, "2MiB", CommandLimits.KEY, "1MiB"), Settings.NONE))
                .hasMessageContaining("only one");
    }

    @Test
    void aSmallerCommandGivesBackOnlyWhatTheLargerOneHasRaised() {
        Settings raised = withCommand(Settings.of(Map.of("limits.outbound-bytes", "500MiB")), "32MiB");

        assertThat(withCommand(raised, "1MiB").values())
                .containsEntry("limits.pending-bytes", "32MiB")
                .containsEntry("limits.client-frame-bytes", "2MiB")
                .containsEntry("limits.outbound-bytes", "500MiB");
    }

    @Test
    void aCommandBelowABundleThatNeverFittedGetsItsRoom() {
        Settings acceptedEarlier = Settings.of(Map.of(CommandLimits.BUNDLE, "32MiB"));

        assertThat(withCommand(acceptedEarlier, "20MiB").values())
                .containsEntry("limits.receiving-bytes", "51MiB")
                .containsEntry("limits.outbound-bytes", "81MiB");
    }

    @Test
    void aClusterMayKeepABundleThatItCannotReceiveButIsNotGivenOne() {
        assertThat(CommandLimits.violationAfter(ACCEPTED_EARLIER, ACCEPTED_EARLIER))
                .isNull();
        assertThat(CommandLimits.violationAfter(Limits.DEFAULTS, ACCEPTED_EARLIER))
                .contains("limits.receiving-bytes", "18433KiB");
    }

    @Test
    void clientsSendOnlyWhatCanBeReceivedAndReplicated() {
        assertThat(CommandLimits.forClients(ACCEPTED_EARLIER, 1).bundleBytes()).isBetween(5 * MIB, 6 * MIB - 1);
        assertThat(CommandLimits.forClients(ACCEPTED_EARLIER, 3).bundleBytes()).isBetween(3 * MIB, 4 * MIB - 1);
        assertThat(CommandLimits.forClients(Limits.DEFAULTS, 3)).isEqualTo(Limits.DEFAULTS);
    }

    @Test
    void theLargestReplyFitsTheShareOfAConnection() {
        Limits small = Limits.DEFAULTS.with(Map.of("outboundBytes", 4 * MIB));

        assertThat(new Budget(small.outboundBytes()).part().part().mostAtOnce())
                .isGreaterThan(CommandLimits.mostReplyBytes(small));
    }
}
