package io.concordat.approval.internal;

import static io.concordat.approval.internal.Council.A;
import static io.concordat.approval.internal.Council.D;
import static io.concordat.approval.internal.Council.PRESENT;
import static io.concordat.approval.internal.Council.enrolling;
import static io.concordat.approval.internal.Council.group;
import static io.concordat.approval.internal.Council.key;
import static io.concordat.approval.internal.Council.revoking;
import static io.concordat.approval.internal.Council.voter;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.Succession;
import io.concordat.change.internal.VersionOrder;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.config.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationDifferenceTest {
    private static final Configuration NEXT = PRESENT.next();

    private static List<String> lines(Configuration next) {
        return ConfigurationDifference.between(PRESENT, next.after(PRESENT));
    }

    @ParameterizedTest
    @CsvSource({"2,1,1", "10,9,1", "1.10,1.9,1", "99999999999999999999,1,1", "9,10,0", "1,1.1,0", "b,a,0", "2,1-fix,0"})
    @CsvSource({"2.0,2,0", "2.0.1,2,1", "2.10,2.1,1"})
    void onlyAPurelyNumericVersionThatFallsGetsAWarning(String from, String to, int warnings) {
        Configuration present = PRESENT.withType("tenant", from);
        assertThat(ConfigurationDifference.between(present, present.next().withType("tenant", to)))
                .filteredOn(line -> line.contains("'tenant' from version " + from + " down to " + to))
                .hasSize(warnings);
        assertThat(VersionOrder.ofHosted("tenant", List.of(from, "between", to)))
                .hasSize(warnings);
    }

    /** Also finds a part that a later release adds to the encoding, once this configuration has it. */
    @Test
    void everyBitThatTheDigestCoversShowsInTheDifference() {
        Configuration present = PRESENT.withType("tenant", "1")
                .withGroups(List.of(group(2, "acme"), group(3, "gone")), "tenant", 7)
                .withoutGroups(List.of(group(3, "gone")), 9)
                .withGroup(group(0, "main").with(List.of("lock"), List.of("2")))
                .withRights(A, List.of(Right.write("ledger", "é/"), Right.read("*", "")));
        Configuration next = present.next()
                .withRights(A, List.of(Right.write("ledger", "ü/"), Right.read("*", "")))
                .after(present);
        Map<Hash, Configuration> byDifference = new HashMap<>();
        List<Configuration> variants = withOneBitFlipped(next);
        variants.add(next);
        for (Configuration variant : variants) {
            String shown = String.join("\n", ConfigurationDifference.between(present, variant));
            assertThat(byDifference.put(Hash.of(Bytes.utf8(shown)), variant))
                    .as(() -> shown)
                    .isNull();
        }
        assertThat(variants).hasSizeGreaterThan(2_000);
    }

    private static List<Configuration> withOneBitFlipped(Configuration original) {
        List<Configuration> valid = new ArrayList<>();
        for (int bit = 0; bit < 8 * original.encode().length(); bit++) {
            byte[] bytes = original.encode().toArray();
            bytes[bit / 8] ^= (byte) (1 << (bit % 8));
            try {
                Configuration variant = Configuration.decode(Bytes.wrap(bytes));
                Threshold.of(variant.settings());
                valid.add(variant);
            } catch (MalformedException | IllegalArgumentException e) {
                // No member would accept it.
            }
        }
        return valid;
    }

    @Test
    void itShowsOnlyWhatChanges() {
        assertThat(lines(NEXT.withSetting("limits.sessions", "9")))
                .containsExactly("change the epoch: 1 -> 2", "add the setting 'limits.sessions': '9'");
    }

    @Test
    void itTellsWhenANamePassesToAnotherKey() {
        assertThat(lines(enrolling(revoking(NEXT, D), new EnrolledClient("d", key(15), true))))
                .anyMatch(line -> line.startsWith("WARNING: the name 'd' passes to another key, " + key(15).toHex()));
    }

    @Test
    void itSpellsOutThePowersInNamesAndHosts() {
        Configuration joining =
                enrolling(NEXT, new Invitation(5, 0, true).enrolled(key(15))).withMember(voter(5).asVoter(false));
        assertThat(String.join("\n", lines(Succession.begun(joining, voter(2), 5))))
                .contains("may make node 5 a voter without further approval", "whose promotion removes node 2");
    }

    @Test
    void itWarnsOfThresholdsAtEitherEnd() {
        assertThat(lines(revoking(NEXT, D))).anyMatch(line -> line.contains("one lost key stops all changes"));
        assertThat(lines(NEXT.withSettings(Settings.NONE))).anyMatch(line -> line.endsWith("change the cluster alone"));
    }

    @Test
    void aTextCannotForgeALine() {
        assertThat(lines(NEXT.withSetting("x", "'\n\u202e"))).contains("add the setting 'x': '%27%0a%e2%80%ae'");
    }
}
