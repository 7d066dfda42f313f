package io.concordat.services.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.services.internal.legacy.OldLockRules;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockLimits;
import io.concordat.services.lock.LockMessages.LockNeed;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.state.Locks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A session that has let a lease expire gets no lock from a queue until it is heard again. */
class SilentSessionTest {
    private static final Bytes ALICE = Schedule.session(0);
    private static final Bytes BOB = Schedule.session(1);
    private static final long LEASE = 10;

    private final MerkleState state = new MerkleState();
    private final Map<Bytes, Long> sessionDeadlines = new TreeMap<>();
    private final List<String> events = new ArrayList<>();
    private Locks locks;
    private int revision = Revisions.NEWEST;
    private long now = 100;

    SilentSessionTest() {
        reopen();
    }

    @Test
    void itsWaitersArePassedOver() {
        aliceHoldsAndWaitsBeforeBob();
        pass(LEASE);
        assertThat(events).containsExactly("alice Lost", "alice GaveUp", "alice GaveUp", "bob Granted");
    }

    @Test
    void beforeRevisionFiveEachWaiterGetsALease() {
        revision = 4;
        aliceHoldsAndWaitsBeforeBob();
        pass(LEASE);
        assertThat(events).containsExactly("alice Lost", "alice Granted");
        assertThat(keys()).noneMatch(key -> key.startsWith("s"));
    }

    @Test
    void aKeepAliveBeforeItsTurnKeepsItsPlace() {
        aliceLosesOneLockAndWaitsForAnother();
        heard(ALICE);
        send(BOB, new LockCommand.Release(Bytes.utf8("y"), LockOwner.self(""), 0, 0));
        assertThat(events).containsExactly("alice Granted");
    }

    @Test
    void aReplicaThatStartsFromASnapshotPassesItOverToo() {
        aliceLosesOneLockAndWaitsForAnother();
        reopen();
        send(BOB, new LockCommand.Release(Bytes.utf8("y"), LockOwner.self(""), 0, 0));
        assertThat(events).containsExactly("alice GaveUp");
        assertThat(keys()).as("only the counter is left").containsExactly("c");
    }

    private void aliceHoldsAndWaitsBeforeBob() {
        for (String owner : List.of("1", "2", "3")) {
            acquire(ALICE, "x", owner, LEASE);
        }
        acquire(BOB, "x", "", LEASE);
    }

    private void aliceLosesOneLockAndWaitsForAnother() {
        acquire(ALICE, "x", "", LEASE);
        acquire(BOB, "y", "", 0);
        acquire(ALICE, "y", "", LEASE);
        pass(LEASE);
        assertThat(events).containsExactly("alice Lost");
        events.clear();
    }

    private void reopen() {
        locks = new Locks(LockLimits.DEFAULTS, OldLockRules::orPresent);
        locks.open(state);
    }

    private List<String> keys() {
        List<String> keys = new ArrayList<>();
        state.scan(
                Bytes.EMPTY,
                Bytes.EMPTY,
                (key, value) -> keys.add(key.slice(0, 1).toUtf8()));
        return keys;
    }

    private void pass(long nanos) {
        now += nanos;
        while (locks.nextDeadline() <= now) {
            locks.expire(moment(Bytes.EMPTY, Bytes.EMPTY));
        }
    }

    private void heard(Bytes session) {
        sessionDeadlines.put(session, now + 3 * LEASE);
    }

    private void acquire(Bytes session, String name, String owner, long lease) {
        send(
                session,
                new LockCommand.Acquire(
                        Bytes.utf8(name), LockOwner.self(owner), LockNeed.EXCLUSIVE, lease, LockCommand.FOR_EVER));
    }

    private void send(Bytes session, LockCommand command) {
        heard(session);
        locks.apply(moment(session, LockMessages.encode(command, Bytes.EMPTY)));
    }

    private Moment moment(Bytes session, Bytes command) {
        return new Moment(command, session, now, this::emitted, revision, sessionDeadlines::get);
    }

    private void emitted(Bytes to, Bytes event) {
        try {
            String kind = LockMessages.decodeEvent(event).getClass().getSimpleName();
            events.add((to.equals(ALICE) ? "alice " : "bob ") + kind);
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }
}
