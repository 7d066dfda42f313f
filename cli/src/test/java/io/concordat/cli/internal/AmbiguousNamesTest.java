package io.concordat.cli.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.NamesInSettings;
import io.concordat.change.internal.settings.ReplaySettings;
import io.concordat.config.Settings;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The members 1, 2 and 3 have the names 0, 1 and 2. */
class AmbiguousNamesTest {
    private final List<ClusterMember> members = IntStream.rangeClosed(1, 3)
            .mapToObj(node -> new ClusterMember(
                    node, Bytes.fromHex(("0" + node).repeat(32)), true, "h" + node, 10, 11, Integer.toString(node - 1)))
            .toList();
    private final EpochHistory history = new EpochHistory(Bytes.wrap(new byte[16]), new Roster("raft", members));

    @Test
    void anArgumentThatFitsTwoMembersChangesNeither() {
        assertThatThrownBy(() -> MemberArgument.number("2", history))
                .hasMessageContainingAll("node 2 (1)", "node 3 (2)");
        assertThat(MemberArgument.numberToRead("2", history)).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"node:2, 2", "name:2, 3", "0, 1", "3, 3"})
    void everyMemberCanBeNamed(String argument, int node) {
        assertThat(MemberArgument.number(argument, history)).isEqualTo(node);
    }

    @Test
    void anExplicitNameIsNeverANumber() {
        assertThatThrownBy(() -> MemberArgument.number("name:3", history)).hasMessageContaining("is called '3'");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            leader.priorities    | 3=1, 2 = 10           | the name '2', write 3
            etcd.advertise       | 3=http://a,4=http://b | lists 4
            pbft.rotation-exempt | main,tenant-*,mian    | 'mian'
            limiter.keys         | cafe                  | not a public key
            """)
    void aSettingThatNamesSomethingElseGivesAWarning(String key, String value, String warning) {
        assertThat(NamesInSettings.warnings(Settings.of(Map.of(key, value)), members, List.of("main")))
                .singleElement()
                .asString()
                .contains(key, warning);
    }

    @ParameterizedTest
    @CsvSource({
        "all, false",
        "'main@7, main@9', false",
        "true, true",
        "main, true",
        "mian@7, true",
        "'main@1,200', true"
    })
    void aConsentNeedsAGroupAndAnIndex(String value, boolean mistaken) {
        assertThat(ReplaySettings.mistake(Settings.of(Map.of("replay.accept", value)), "main"::equals)
                        .isPresent())
                .isEqualTo(mistaken);
    }
}
