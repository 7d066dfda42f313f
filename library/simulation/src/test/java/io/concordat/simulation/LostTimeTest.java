package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.StateMachine;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.config.Limits;
import io.concordat.crypto.Signer;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.SimulatedRuntime;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks with the default options, on hosts that are suspended and on clocks that NTP slews. */
class LostTimeTest {
    private static final long CHRONY_PPM = 83_333;
    private static final LockRequest JOB = LockRequest.exclusive("job");

    private CrowdedCluster cluster;
    private Host first;
    private Host rival;

    private final class Host {
        final int machine;
        final Incarnation process;
        final NodeClock clock;
        final LockClient locks;

        Host(int number) {
            SimulatedCluster world = cluster.world;
            machine = world.machines.client(number);
            process = new Incarnation(machine, 1, "client-" + number);
            clock = new NodeClock(world.time, 0);
            Signer key = world.plan.signatures.signer(machine);
            ClientCore client = world.newClient(
                    world.network.dialer(machine, process, key.publicKey()),
                    key,
                    0,
                    new SimulatedRuntime(world.time, process, clock, world.random.split()),
                    Runnable::run);
            locks = new LockClient(client, LockOptions.DEFAULTS);
        }

        HeldLock acquire() {
            return cluster.await(locks.acquireAsync(JOB));
        }

        void suspend(long millis) {
            clock.suspend(process, Duration.ofMillis(millis).toNanos());
            cluster.pass(millis);
        }

        /** As in a paused virtual machine, neither clock shows it. */
        void loseUnnoticed(long millis) {
            process.freezeUntil(cluster.now() + Duration.ofMillis(millis).toNanos());
            clock.slew(-1_000_000 + 1);
            cluster.pass(millis - 1);
            clock.slew(0);
        }

        void cutOff() {
            for (CrowdedCluster.Member member : cluster.members) {
                cluster.world.network.link(machine, member.number).faults().cut = true;
                cluster.world.network.link(member.number, machine).faults().cut = true;
            }
        }
    }

    private void start(String protocol) {
        cluster = new CrowdedCluster(protocol, 1, Map.of(), new CrowdedCluster.Hosting() {
            @Override
            public StateMachine machine(int node, int group, StateMachine usual) {
                return ServiceCatalog.onClassPath().mount(List.of("lock"), Limits.DEFAULTS);
            }
        });
        cluster.millisUntilReady();
        first = new Host(0);
        rival = new Host(1);
    }

    private void assertLostBeforeTheRivalGetsIt(HeldLock held) {
        CompletableFuture<Void> lost = new CompletableFuture<>();
        held.onLost(() -> lost.complete(null));
        first.cutOff();
        boolean lostFirst =
                cluster.await(rival.locks.acquireAsync(JOB).thenApply(granted -> lost.isDone() && !held.isHeld()));
        assertThat(lostFirst).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void timeThatWasLostBeforeLengthensNoLock(String protocol) {
        start(protocol);
        cluster.await(first.acquire().releaseAsync());
        first.loseUnnoticed(8_000);

        assertLostBeforeTheRivalGetsIt(first.acquire());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void timeThatWasLostInTheQueueLengthensNoLock(String protocol) {
        start(protocol);
        HeldLock before = rival.acquire();
        CompletableFuture<HeldLock> waiting = first.locks.acquireAsync(JOB);
        cluster.pass(500);
        first.loseUnnoticed(8_000);
        cluster.await(before.releaseAsync());

        assertLostBeforeTheRivalGetsIt(cluster.await(waiting));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aLeaseRunsOnDuringASuspension(String protocol) {
        start(protocol);
        HeldLock held = first.acquire();
        first.cutOff();
        first.suspend(5_000);

        assertLostBeforeTheRivalGetsIt(held);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aLockSurvivesAShortSuspensionAndIsLostAtOnceAfterALongOne(String protocol) {
        start(protocol);
        HeldLock held = first.acquire();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        held.onLost(() -> lost.complete(null));
        first.suspend(7_000);
        cluster.pass(12_000);
        assertThat(held.isHeld()).isTrue();

        first.cutOff();
        first.suspend(11_000);
        assertThat(held.isHeld()).isFalse();
        assertThat(cluster.millisUntil("the listener runs", lost::isDone)).isLessThanOrEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aLeaseAllowsForClocksThatAreSlewedApart(String protocol) {
        start(protocol);
        first.clock.slew(-CHRONY_PPM);
        cluster.members.forEach(member -> member.clock.slew(CHRONY_PPM));

        assertLostBeforeTheRivalGetsIt(first.acquire());
    }
}
