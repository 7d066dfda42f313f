package io.concordat.engine.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.concordat.api.Condition;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.health.Conditions;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** After a pause a replica first reads old messages, which show the group as it was when the pause began. */
class ReadinessAfterPauseTest {
    private static final Set<String> READY = Set.of();
    private static final Set<String> BEHIND = Set.of(Condition.BEHIND);

    private final Conditions conditions = new Conditions();
    private final Readiness readiness = new Readiness(
            conditions, 1, new Protocol.Status(Protocol.Role.BACKUP, 0, 0, 0, 0, Hash.ZERO, 0, "", false));
    private Protocol.Role role = Protocol.Role.BACKUP;

    @Test
    void executingWhatOldMessagesReportIsNotCatchingUp() {
        assertEquals(READY, tick(0, 0, 44, 44));

        assertEquals(BEHIND, tick(10, 8_000, 46, 47));
        assertEquals(BEHIND, tick(8_300, 8_300, 58, 58));
        assertEquals(BEHIND, tick(8_800, 8_800, 90, 210));
        assertEquals(BEHIND, tick(10_000, 10_000, 165, 216));
        assertEquals(READY, tick(11_000, 11_000, 220, 220));
    }

    @Test
    void aMemberThatHasMissedNothingIsReadyAfterASecond() {
        assertEquals(READY, tick(0, 0, 44, 44));

        assertEquals(BEHIND, tick(10, 8_000, 44, 44));
        assertEquals(READY, tick(9_000, 9_000, 44, 44));
    }

    @Test
    void sleepAndShortPausesKeepAMemberReady() {
        assertEquals(READY, tick(0, 0, 44, 44));

        assertEquals(READY, tick(30_000, 30_000, 44, 44));
        assertEquals(READY, tick(30_010, 32_000, 44, 44));
    }

    @Test
    void aMemberThatStillLeadsNeedsNoReports() {
        role = Protocol.Role.LEADER;
        assertEquals(READY, tick(0, 0, 44, 44));

        assertEquals(READY, tick(10, 8_000, 44, 44));
    }

    private Set<String> tick(long dueMillis, long nowMillis, long applied, long reported) {
        Protocol protocol = new Reporting(new Protocol.Status(role, 1, 1, 0, reported, Hash.ZERO, reported, "", false));
        long now = TimeUnit.MILLISECONDS.toNanos(nowMillis);
        readiness.ticked(TimeUnit.MILLISECONDS.toNanos(dueMillis), now);
        readiness.update(protocol, applied, now);
        return conditions.all().keySet();
    }

    private record Reporting(Protocol.Status status) implements Protocol {
        @Override
        public void step(long now, Event event, Effects out) {}

        @Override
        public long proposableTime(long now) {
            return 0;
        }
    }
}
