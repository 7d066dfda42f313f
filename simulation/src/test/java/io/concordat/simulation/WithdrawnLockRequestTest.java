package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.StateMachine;
import io.concordat.config.Limits;
import io.concordat.services.ServiceCatalog;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WithdrawnLockRequestTest {
    private final CrowdedCluster cluster = new CrowdedCluster("raft", 1, Map.of(), new CrowdedCluster.Hosting() {
        @Override
        public StateMachine machine(int node, int group, StateMachine usual) {
            return ServiceCatalog.onClassPath().mount(List.of("lock"), Limits.DEFAULTS);
        }
    });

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
