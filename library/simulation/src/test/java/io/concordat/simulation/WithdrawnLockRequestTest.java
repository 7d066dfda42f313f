package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.StateMachine;
import io.concordat.config.Limits;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WithdrawnLockRequestTest {
    private final CrowdedCluster cluster = new CrowdedCluster("raft", 1, Map.of(), new CrowdedCluster.Hosting() {
        @Override
        public StateMachine machine(int node, int group, StateMachine usual) {
            return ServiceCatalog.onClassPath().mount(List.of("lock"), Limits.DEFAULTS);
        }
    });

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRequestThatIsCancelledAtAnyStepOfItsGrantLeavesTheLockFree(boolean queued) {
        cluster.millisUntilReady();
        LockClient locks = new LockClient(cluster.client(0), LockOptions.DEFAULTS);
        LockRequest request = LockRequest.exclusive("x");
        int tooLate = 0;
        // The number of steps varies from grant to grant, so the loop stays around the last step for a while.
        for (int steps = 0; tooLate < 30; ) {
            Optional<HeldLock> free = cluster.await(locks.tryAcquireAsync(request));
            assertThat(free).as("after a cancellation near step %d", steps).isPresent();
            if (!queued) {
                cluster.await(free.get().releaseAsync());
            }
            CompletableFuture<HeldLock> waiting = locks.acquireAsync(request);
            CompletableFuture<?> unused = free.get().releaseAsync();
            long last = cluster.world.time.events() + steps;
            while (cluster.world.time.events() < last && !waiting.isDone()) {
                // Less than the microsecond that a callback waits for its thread.
                cluster.world.time.runUntil(cluster.now() + 500);
            }
            if (waiting.cancel(false)) {
                steps++;
            } else {
                steps--;
                tooLate++;
                cluster.await(waiting.join().releaseAsync());
            }
            cluster.pass(100);
        }
    }

    @Test
    void aGrantThatCrossesTheWithdrawalDoesNotAffectTheOwnersNextRequest() {
        cluster.millisUntilReady();
        LockClient locks = new LockClient(cluster.client(0), LockOptions.DEFAULTS);
        HeldLock first = cluster.await(locks.acquireAsync(LockRequest.exclusive("x")));
        CompletableFuture<HeldLock> shared =
                locks.acquireAsync(LockRequest.shared("x").as("me"));
        cluster.pass(200);

        CompletableFuture<?> unused = first.releaseAsync();
        shared.cancel(false);
        HeldLock next =
                cluster.await(locks.acquireAsync(LockRequest.exclusive("x").as("me")));
        cluster.pass(200);

        assertThat(next.isHeld()).isTrue();
        cluster.await(next.releaseAsync());
        assertThat(cluster.await(locks.tryAcquireAsync(LockRequest.exclusive("x"))))
                .isPresent();
    }
}
