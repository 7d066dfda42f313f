package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.engine.internal.legacy.OldEpochRules;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fingerprints of data whose length and CRC32C are equal. Earlier revisions must keep their rule. */
class FingerprintRulesTest {
    private static final Bytes VALUE = Bytes.utf8("edknxurb");
    private static final Bytes TWIN = Bytes.utf8("vrsvxkqp");

    @ParameterizedTest
    @CsvSource({"3, false", "4, false", "5, true"})
    void fromRevisionFiveValuesAndStructuresWithOneCrcDiffer(int revision, boolean differ) {
        GroupMachine one = enter(revision, holding(VALUE));
        GroupMachine other = enter(revision, holding(TWIN));

        assertThat(one.fingerprint() != other.fingerprint()).isEqualTo(differ);
        assertThat(ofStructure(one, VALUE) != ofStructure(one, TWIN)).isEqualTo(differ);
    }

    @Test
    void aMemberThatKeepsItsStateInAnUpgradeAgreesWithOneThatLoadsIt() {
        GroupMachine kept = enter(5, enter(4, holding(VALUE)).freeze());

        assertThat(kept.fingerprint()).isEqualTo(enter(5, holding(VALUE)).fingerprint());
    }

    private static long ofStructure(GroupMachine machine, Bytes content) {
        return new FrozenGroup(1, 0, machine.keyed(), out -> out.write(content.backingArray()))
                .ownFingerprint(machine.fingerprintRule());
    }

    private static FrozenGroup holding(Bytes value) {
        InitialState state = new InitialState();
        state.ofMachine().put(Bytes.utf8("balance"), value);
        return state.freeze();
    }

    private static GroupMachine enter(int revision, FrozenGroup state) {
        EpochStart settings = EpochStart.PLAIN.withRevision(revision);
        return GroupMachine.continuing(
                state,
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, settings),
                new MachineSource(Journal::new));
    }
}
