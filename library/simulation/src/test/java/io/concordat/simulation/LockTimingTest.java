package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.StateMachine;
import io.concordat.config.Limits;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import io.concordat.simulation.internal.time.Incarnation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The lock client's promises about time, on the simulator's clock. */
class LockTimingTest {
    private static final Duration TTL = Duration.ofSeconds(1);

    private final CrowdedCluster cluster = new CrowdedCluster("raft", 1, Map.of(), new CrowdedCluster.Hosting() {
        @Override
        public StateMachine machine(int node, int group, StateMachine usual) {
            return ServiceCatalog.onClassPath().mount(List.of("lock"), Limits.DEFAULTS);
        }
    });
    private final CompletableFuture<Long> lostAt = new CompletableFuture<>();
    private final LockClient locks;
    private final HeldLock held;

    LockTimingTest() {
        cluster.millisUntilReady();
        locks = new LockClient(cluster.client(0), LockOptions.ofTtl(TTL));
        held = cluster.await(locks.acquireAsync(LockRequest.exclusive("x")));
        held.onLost(() -> lostAt.complete(cluster.now()));
    }

    @Test
    void aGrantIsSafeForMostOfItsTimeToLive() {
        assertThat(held.remaining()).isBetween(TTL.minusMillis(300), TTL.minusMillis(170));
    }

    @Test
    void renewalKeepsALockBeyondItsTimeToLive() {
        cluster.pass(5 * TTL.toMillis());

        assertThat(lostAt).isNotDone();
        assertThat(held.isHeld()).isTrue();
        assertThat(cluster.await(
                        locks.tryAcquireAsync(LockRequest.exclusive("x").within(Duration.ZERO))))
                .isEmpty();
    }

    @Test
    void aTimedWaitEndsAtItsLimit() {
        var attempt = locks.tryAcquireAsync(LockRequest.exclusive("x").within(Duration.ofMillis(300)));

        assertThat(cluster.millisUntil("the wait ends", attempt::isDone)).isBetween(300L, 500L);
        assertThat(attempt.join()).isEmpty();
    }

    @Test
    void answersThatTakeLongerThanAPeriodStillRenewTheLock() {
        delayAnswers(400);

        cluster.pass(10 * TTL.toMillis());

        assertThat(lostAt).isNotDone();
        assertThat(held.isHeld()).isTrue();
    }

    @Test
    void aLateAnswerGivesTheHolderNoMoreTimeThanTheMembersGrant() {
        delayAnswers(400);
        cluster.pass(3 * TTL.toMillis());
        int other = cluster.world.machines.client(1);
        LockClient rival = new LockClient(
                cluster.world.newClient(
                        new Incarnation(other, 1, "rival"),
                        cluster.world.plan.signatures.signer(other),
                        0,
                        cluster.world.random.split()),
                LockOptions.ofTtl(TTL));
        CompletableFuture<Boolean> heldByBoth =
                rival.acquireAsync(LockRequest.exclusive("x")).thenApply(granted -> held.isHeld());
        cluster.pass(TTL.toMillis());
        assertThat(held.isHeld()).isTrue();

        cluster.members.forEach(member -> cluster.world
                .network
                .link(cluster.clientMachine(), member.number)
                .faults()
                .cut = true);

        assertThat(cluster.await(heldByBoth)).isFalse();
    }

    private void delayAnswers(long millis) {
        cluster.members.forEach(member -> cluster.world
                .network
                .link(member.number, cluster.clientMachine())
                .distance(Duration.ofMillis(millis).toNanos(), 0));
    }

    @Test
    void lossIsReportedBeforeTheLeaseIsOver() {
        long crashedAt = cluster.now();
        cluster.members.forEach(CrowdedCluster.Member::crash);

        assertThat(cluster.await(lostAt)).isBetween(crashedAt, crashedAt + TTL.toNanos());
        assertThat(held.isHeld()).isFalse();
        assertThat(held.remaining()).isZero();
    }
}
