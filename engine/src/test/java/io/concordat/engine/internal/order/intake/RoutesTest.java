package io.concordat.engine.internal.order.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.engine.internal.replica.ContractNode;
import io.concordat.engine.internal.replica.FakeClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** There is room for eight routes, and for four of one key. */
class RoutesTest {
    private final Routes routes = new Routes(Limits.DEFAULTS.with(Map.of("sessions", 4, "sessionsPerClient", 4)));
    private final Set<SessionKey> waiting = new HashSet<>();
    private int sessions;

    @Test
    void theEndedSessionsOfOtherKeysDoNotLockAKeyOut() {
        List<SessionKey> few = open(connect(1), 1);
        List<SessionKey> most = open(connect(2), 4);
        List<SessionKey> some = open(connect(3), 3);

        open(connect(4), 1);

        assertThat(most).filteredOn(this::lost).containsExactly(most.get(0));
        assertThat(few).noneMatch(this::lost);
        assertThat(some).noneMatch(this::lost);
    }

    @Test
    void aKeyAtItsLimitLosesTheRouteThatNoneOfItsConnectionsHasUsedForTheLongestTime() {
        List<SessionKey> foreign = open(connect(2), 4);
        FakeClient busy = connect(1);
        List<SessionKey> living = open(busy, 3);
        List<SessionKey> ended = open(connect(1), 1);
        living.forEach(session -> use(busy, session));

        open(connect(1), 1);

        assertThat(ended).allMatch(this::lost);
        assertThat(living).noneMatch(this::lost);
        assertThat(foreign).noneMatch(this::lost);
    }

    @Test
    void aSessionThatWaitsForAReplyKeepsItsRoute() {
        FakeClient client = connect(1);
        waiting.addAll(open(client, 4));

        assertThat(routes.roomFor(newSession(client), waiting::contains)).isFalse();
        assertThat(waiting).noneMatch(this::lost);
    }

    private static FakeClient connect(int key) {
        return new FakeClient(ContractNode.signer(key));
    }

    private SessionKey newSession(FakeClient client) {
        return new SessionKey(Bundle.nonce(0, ++sessions), client.clientKey());
    }

    private List<SessionKey> open(FakeClient client, int count) {
        List<SessionKey> opened = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            opened.add(newSession(client));
            use(client, opened.get(i));
        }
        return opened;
    }

    private void use(FakeClient client, SessionKey session) {
        assertThat(routes.roomFor(session, waiting::contains))
                .as("there is room")
                .isTrue();
        Bundle.Identity from =
                new Bundle.Identity(Bytes.wrap(new byte[16]), 0, Bundle.nonce(0, 1), session.clientKey());
        routes.put(session, new Arrival(client, Bundle.close(from, text -> Bytes.EMPTY), null, 0, () -> {}));
    }

    private boolean lost(SessionKey session) {
        return routes.of(session) == null;
    }
}
