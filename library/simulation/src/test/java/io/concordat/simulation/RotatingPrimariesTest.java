package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.StateMachine;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.config.Limits;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import io.concordat.simulation.internal.world.Configurations;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What programs and operators see of the rotation of PBFT primaries. */
class RotatingPrimariesTest {
    @Test
    void aLeaseOutlastsManyTurnsAndStillEndsInTimeWhenItsHolderVanishes() {
        CrowdedCluster cluster =
                new CrowdedCluster("pbft", 1, Map.of(Rotation.KEY, "1s"), new CrowdedCluster.Hosting() {
                    @Override
                    public StateMachine machine(int node, int group, StateMachine usual) {
                        return ServiceCatalog.onClassPath().mount(List.of("lock"), Limits.DEFAULTS);
                    }
                });
        cluster.millisUntilReady();
        LockOptions options = LockOptions.ofTtl(Duration.ofSeconds(3));
        var holder = cluster.client(0);
        HeldLock held = cluster.await(new LockClient(holder, options).acquireAsync(LockRequest.exclusive("x")));
        var next = new LockClient(cluster.client(0), options).acquireAsync(LockRequest.exclusive("x"));

        cluster.millisUntil("two cycles", () -> {
            assertThat(cluster.members)
                    .allMatch(member -> member.host.conditions().isEmpty(), "is ready");
            return cluster.member(1).term(0) >= 8;
        });
        assertThat(held.isHeld()).isTrue();
        assertThat(next).isNotDone();

        holder.close();
        assertThat(cluster.millisUntil("the lease ends", next::isDone)).isBetween(1_500L, 3_500L);
        assertThat(next.join().isHeld()).isTrue();
    }

    @Test
    void anExemptGroupKeepsItsPrimaryAndTheStatusOfAnotherSaysWhyItsViewEnded() {
        CrowdedCluster cluster =
                new CrowdedCluster("pbft", 2, Map.of(Rotation.KEY, "1s", Rotation.EXEMPT, Configurations.name(1)));
        cluster.millisUntilReady();
        cluster.pass(3_000);

        cluster.await(cluster.submit(0, "x"));
        cluster.await(cluster.submit(1, "x"));
        cluster.pass(300);

        for (CrowdedCluster.Member member : cluster.members) {
            StatusReply rotating = member.host.metrics(0);
            assertThat(rotating.getRotationMillis()).isEqualTo(1_000);
            assertThat(rotating.getLastViewChange())
                    .isEqualTo("left view 0 of epoch 0: its primary, node 1, has had its turn");
            assertThat(member.host.metrics(1).getRotationMillis()).isZero();
            assertThat(member.term(1)).isZero();
        }
    }
}
