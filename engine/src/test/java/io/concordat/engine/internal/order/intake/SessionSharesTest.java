package io.concordat.engine.internal.order.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.order.intake.SessionShares.Demand;
import org.junit.jupiter.api.Test;

class SessionSharesTest {
    private static final Bytes ALONE = Bytes.utf8("a key with one session");
    private static final Bytes CROWD = Bytes.utf8("a key with many sessions");

    @Test
    void theSessionsOfAKeyDivideOnlyItsOwnPart() {
        SessionShares shares = of(new Demand(10, 1, 1), new Demand(5_000, 100, 100));

        assertThat(shares.after(ALONE, 10)).isEqualTo(500);
        assertThat(shares.after(CROWD, 10)).isEqualTo(5);
    }

    @Test
    void aSessionGetsWhatTheOthersOfItsKeyLeaveWhileAnotherKeyFloods() {
        SessionShares shares = of(new Demand(100_000, 1, 1), new Demand(125, 26, 26));

        assertThat(shares.after(CROWD, 100)).isEqualTo(400);
    }

    @Test
    void aKeyGetsWhatOtherKeysLeave() {
        SessionShares shares = of(new Demand(90, 1, 1), new Demand(10, 10, 10));

        assertThat(shares.after(ALONE, 90)).isEqualTo(900);
    }

    private static SessionShares of(Demand alone, Demand crowd) {
        Demand keys = new Demand(alone.pending() + crowd.pending(), 2, 2);
        return new SessionShares(1_000, keys, key -> key.equals(ALONE) ? alone : crowd);
    }
}
