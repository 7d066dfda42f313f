package io.concordat.services.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.runtime.internal.ThreadRuntime;
import io.concordat.services.lock.LockMessages.LockEvent;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.transport.Transport.ClientDialer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The end of a session ends its leases and acquisitions, also those that begin afterwards. */
class EndedSessionTest {
    private static final LockOwner OWNER = LockOwner.self("task-1");

    private final ThreadRuntime runtime = new ThreadRuntime("test");
    private final ClientCore cluster = new ClientCore(new ClientSetup(
            Bytes.wrap(new byte[16]),
            0,
            List.of(1),
            Bytes.wrap(new byte[32]),
            null,
            new Silence(),
            runtime,
            Runnable::run,
            Limits.DEFAULTS,
            ClientSetup.Timeouts.DEFAULTS,
            ReplyRule.LEADER));
    private final LockSession session = new LockSession(cluster, LockOptions.DEFAULTS);

    @AfterEach
    void close() {
        runtime.close();
    }

    @Test
    void noAcquisitionBeginsToWaitForAnEvent() {
        session.lost("SESSION_UNKNOWN");
        assertThat(session.await(7, event -> {})).isEqualTo(new LockEvent.GaveUp(7, 0, LockEvent.Why.OWNER_GONE));
    }

    @Test
    void noAcquisitionGetsALease() {
        Bytes name = Bytes.utf8("a");
        assertThat(session.lease(name, OWNER, 1)).isNotNull();
        session.lost("SESSION_UNKNOWN");
        assertThat(session.lease(name, OWNER, 1)).isNull();
        assertThat(session.lease(name, OWNER, 2)).isNull();
    }

    /** Another acquisition of the same owner was given back, or lost, just before this one was taken. */
    @Test
    void F37_aLeaseThatHasEndedIsNotTakenAgain() {
        Bytes name = Bytes.utf8("a");
        HoldLease ended = session.lease(name, OWNER, 1);
        session.lost(ended);
        assertThat(ended.acquired(1, Long.MAX_VALUE)).isFalse();
        HoldLease fresh = session.lease(name, OWNER, 1);
        assertThat(fresh).isNotSameAs(ended);
        assertThat(fresh.acquired(1, Long.MAX_VALUE)).isTrue();
    }

    /** No message is ever delivered. */
    private static final class Silence implements ClientDialer {
        @Override
        public void dial(int node, Listener listener) {}

        @Override
        public void close() {}
    }
}
