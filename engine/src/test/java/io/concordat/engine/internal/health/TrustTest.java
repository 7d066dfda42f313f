package io.concordat.engine.internal.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.engine.internal.health.Trust.Agreement;
import io.concordat.engine.internal.health.Trust.Replay;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.runtime.internal.Invariant;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrustTest {
    @ParameterizedTest
    @CsvSource({
        "DONE, AGREED, ANSWER SIGN REPORT SNAPSHOT LEAD SHARE ACT_ALONE SAVE",
        "PENDING, AGREED, ANSWER SIGN REPORT SNAPSHOT LEAD SHARE ACT_ALONE",
        "RUNNING, AGREED, LEAD SHARE ACT_ALONE",
        "REWRITTEN, AGREED, REPORT",
        "DONE, SUSPECTED, ANSWER SIGN REPORT SNAPSHOT LEAD SHARE",
        "DONE, DISPUTED, ANSWER SIGN REPORT SNAPSHOT LEAD",
        "DONE, OUTVOTED, SIGN REPORT SNAPSHOT",
        "RUNNING, OUTVOTED, ''"
    })
    void eachStateAllowsOnlyItsUses(Replay replay, Agreement agreement, String uses) {
        Stream<Use> allowed = Stream.of(Use.values()).filter(new Trust(replay, agreement)::allows);

        assertThat(allowed.map(Use::name).collect(Collectors.joining(" "))).isEqualTo(uses);
    }

    @Test
    void aRewrittenStateServesOnlyAfterItWasReplacedAndThenConfirmed() {
        Trust rewritten = new Trust(Replay.RUNNING, Agreement.AGREED).with(Replay.REWRITTEN);
        for (Replay next : Replay.values()) {
            assertThatThrownBy(() -> rewritten.with(next)).isInstanceOf(Invariant.Violation.class);
        }
        Trust outvoted = rewritten.with(Agreement.OUTVOTED);
        assertThatThrownBy(() -> outvoted.with(Agreement.AGREED)).isInstanceOf(Invariant.Violation.class);
        Trust replaced = outvoted.with(Replay.DONE);
        assertThatThrownBy(() -> replaced.with(Agreement.DISPUTED)).isInstanceOf(Invariant.Violation.class);

        assertThat(replaced.with(Agreement.AGREED).allows(Use.ANSWER)).isTrue();
    }
}
