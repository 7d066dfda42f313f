package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.config.Limits;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.time.Incarnation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients follow the cluster when a host falls silent without a reset, and locks outlast that. */
class SilentHostsTest {
    private static final Duration LONG = CrowdedCluster.LONG;
    private static final LockRequest LOCK = LockRequest.exclusive("x");
    private static final Bytes ANYTHING = Bytes.utf8("any command at all");

    private CrowdedCluster cluster;

    /** Group 0 has the lock service. */
    private void start(String protocol, int groups) {
        cluster = new CrowdedCluster(protocol, groups, Map.of(), new CrowdedCluster.Hosting() {
            @Override
            public StateMachine machine(int node, int group, StateMachine usual) {
                return group == 0 ? ServiceCatalog.onClassPath().mount(List.of("lock"), Limits.DEFAULTS) : usual;
            }
        });
        cluster.millisUntilReady();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void everyKindOfWorkFollowsAtOnce(String protocol) {
        start(protocol, 1);
        ClientSession writer = cluster.await(cluster.client(0).openSession(LONG, LONG));
        ClientSession closing = cluster.await(cluster.client(0).openSession(LONG, LONG));
        ClientCore reader = cluster.client(0);
        cluster.await(reader.query(ANYTHING, LONG));
        cluster.pass(200);
        int old = leader(0);

        cluster.world.network.silence(old);
        List<CompletableFuture<?>> work =
                List.of(writer.submit(ANYTHING, LONG), closing.close(LONG), reader.query(ANYTHING, LONG));
        // Some of the new clients dial the silent host first.
        List<CompletableFuture<ClientSession>> opening = IntStream.range(0, 6)
                .mapToObj(i -> cluster.client(0).openSession(LONG, LONG))
                .toList();

        cluster.millisUntil("another member leads", () -> isReplaced(old));
        cluster.pass(300);
        assertThat(work).allSatisfy(each -> assertThat(each).isCompleted());
        cluster.pass(400);
        assertThat(opening).allSatisfy(each -> assertThat(each).isCompleted());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void anIdleWaiterGetsItsLockFromTheNextLeader(String protocol) {
        start(protocol, 1);
        HeldLock held = cluster.await(locks(0, 10).acquireAsync(LOCK));
        CompletableFuture<HeldLock> waiting = locks(1, 10).acquireAsync(LOCK);
        cluster.pass(1_000);

        cluster.world.network.silence(leader(0));
        CompletableFuture<?> unused = held.releaseAsync();

        assertThat(cluster.millisUntil("the wait ends", waiting::isDone)).isLessThanOrEqualTo(2_200);
        assertThat(waiting.join().isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aListenerDoesNotWaitForTheSilentMember(String protocol) {
        ScriptedChanges script = ScriptedChanges.withGroups(
                ScriptedChanges.plan(protocol).with(plan -> {
                    plan.clients = 1;
                    plan.listeners = true;
                }),
                1);
        SimulatedClient client = script.run.clients.get(0);
        client.rest(true);
        script.pass(200);

        script.cluster.network.silence(script.leader().number);
        CompletableFuture<Outcome> written = new CompletableFuture<>();
        client.write(LONG.toNanos(), written::complete);
        assertThat(script.await(written)).isInstanceOf(Outcome.Reply.class);
        script.pass(200);

        assertThat(client.listenedThrough()).isGreaterThanOrEqualTo(script.cluster.invariants.feed.newestChange());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aFirstRequestWithoutATimeoutOutlastsAFailover(String protocol) {
        start(protocol, 1);
        LockOptions hasty = LockOptions.DEFAULTS.withTimeout(Duration.ofMillis(100));
        LockClient connected = new LockClient(cluster.client(0), hasty);
        cluster.await(connected.acquireAsync(LockRequest.exclusive("earlier")));

        cluster.world.network.silence(leader(0));
        CompletableFuture<HeldLock> first = connected.acquireAsync(LOCK);
        CompletableFuture<HeldLock> withoutSession =
                new LockClient(cluster.client(0), hasty).acquireAsync(LockRequest.exclusive("y"));

        assertThat(cluster.await(first).isHeld()).isTrue();
        assertThat(cluster.await(withoutSession).isHeld()).isTrue();
    }

    @Test
    void aWaiterFollowsAlthoughOtherSessionsKeepItsClientBusy() {
        start("raft", 1);
        HeldLock held = cluster.await(locks(0, 10).acquireAsync(LOCK));
        ClientCore client = cluster.client(0);
        CompletableFuture<HeldLock> waiting = new LockClient(client, LockOptions.DEFAULTS).acquireAsync(LOCK);
        ClientSession busy = cluster.await(client.openSession(LONG, LONG));
        cluster.pass(500);

        cluster.world.network.silence(leader(0));
        CompletableFuture<?> unused = held.releaseAsync();

        assertThat(cluster.millisUntil("the wait ends", () -> {
                    CompletableFuture<?> unusedOutcome = busy.submit(ANYTHING, LONG);
                    return waiting.isDone();
                }))
                .isLessThanOrEqualTo(1_500);
    }

    @Test
    void sleepingGroupsStayAsleepForWaitersAndFailOverForARequest() {
        start("raft", 8);
        for (int group = 1; group < cluster.groups; group++) {
            CompletableFuture<?> unused = cluster.client(group)
                    .openSession(Duration.ofMinutes(10), LONG, new SessionListener() {
                        @Override
                        public void event(long number, Bytes event) {}

                        @Override
                        public void lost(String code) {}
                    });
        }
        ClientSession writer = cluster.await(cluster.client(7).openSession(LONG, LONG));
        cluster.millisUntil("the groups sleep", () -> cluster.groupsAwake() <= 1);
        for (int i = 0; i < 4; i++) {
            assertThat(cluster.groupsAwake()).as("only main").isLessThanOrEqualTo(1);
        }

        cluster.world.network.silence(leader(7));
        CompletableFuture<Outcome> outcome = writer.submit(ANYTHING, LONG);

        assertThat(cluster.millisUntil("the command ends", outcome::isDone)).isLessThanOrEqualTo(1_500);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aGrantThatCameTooLateQueuesAgain(String protocol) {
        start(protocol, 1);
        LockClient holder = locks(0, 10);
        HeldLock first = cluster.await(holder.acquireAsync(LOCK));
        Incarnation process = process(1);
        LockClient late = locks(process, 2);
        // The first gets a grant that expires, and the second is passed over.
        List<CompletableFuture<HeldLock>> waiting = List.of(late.acquireAsync(LOCK), late.acquireAsync(LOCK));
        for (CompletableFuture<HeldLock> each : waiting) {
            CompletableFuture<?> unused = each.thenCompose(HeldLock::releaseAsync);
        }
        cluster.pass(500);

        process.freezeUntil(cluster.now() + Duration.ofSeconds(4).toNanos());
        cluster.await(first.releaseAsync());
        HeldLock second = cluster.await(holder.acquireAsync(LOCK));
        cluster.pass(3_000);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        cluster.await(second.releaseAsync());

        for (CompletableFuture<HeldLock> each : waiting) {
            assertThat(cluster.await(each).fence()).isGreaterThan(second.fence());
        }
    }

    @Test
    void aWaitOutlastsAnOutageThatBeginsWithItsGrant() {
        start("raft", 1);
        HeldLock first = cluster.await(locks(0, 10).acquireAsync(LOCK));
        Incarnation process = process(1);
        CompletableFuture<HeldLock> waiting = locks(process, 4).acquireAsync(LOCK);
        cluster.pass(500);
        process.freezeUntil(cluster.now() + Duration.ofSeconds(3).toNanos());
        cluster.await(first.releaseAsync());

        cluster.members.forEach(member -> cluster.world.network.silence(member.number));
        cluster.pass(9_000);
        cluster.members.forEach(member -> cluster.world.network.endSilence(member.number));

        HeldLock held = cluster.await(waiting);
        cluster.pass(4_000);
        assertThat(held.isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aDeadProcessBlocksALockForOneLease(String protocol) {
        start(protocol, 1);
        Incarnation process = process(1);
        LockClient dead = locks(process, 3);
        for (int i = 0; i < 200; i++) {
            CompletableFuture<?> unused = dead.acquireAsync(LOCK);
        }
        cluster.pass(1_500);

        process.end();
        cluster.world.network.clientGone(process);
        CompletableFuture<HeldLock> next = locks(0, 10).acquireAsync(LOCK);

        assertThat(cluster.millisUntil("the wait ends", next::isDone)).isBetween(2_000L, 3_200L);
        assertThat(next.join().isHeld()).isTrue();
    }

    @Test
    void aClientThatMissesOnlyTheLeaderIsToldSo() {
        start("raft", 1);
        ClientCore client = cluster.client(0);
        ClientSession session = cluster.await(client.openSession(LONG, LONG));
        int leader = leader(0);
        cluster.world.network.link(cluster.clientMachine(), leader).faults().cut = true;

        Duration timeout = Duration.ofSeconds(3);
        List<CompletableFuture<Outcome>> outcomes = List.of(
                session.submit(ANYTHING, timeout),
                client.query(ANYTHING, timeout),
                new ClientGroup("main", cluster.client(0), LONG, timeout).submit(ANYTHING));

        for (CompletableFuture<Outcome> outcome : outcomes) {
            assertThat(cluster.await(outcome).toString())
                    .contains("this client cannot reach the leader, node " + leader + ", which is named by nodes");
        }
    }

    private int leader(int group) {
        return cluster.member(1).host.metrics(group).getLeader();
    }

    private boolean isReplaced(int old) {
        return cluster.members.stream()
                .map(member -> member.host.metrics(0))
                .anyMatch(status ->
                        status.getNode() != old && List.of("leader", "primary").contains(status.getRole()));
    }

    private Incarnation process(int client) {
        return new Incarnation(cluster.world.machines.client(client), 1, "client");
    }

    private LockClient locks(int client, int leaseSeconds) {
        return locks(process(client), leaseSeconds);
    }

    private LockClient locks(Incarnation process, int leaseSeconds) {
        ClientCore client = cluster.world.newClient(
                process, cluster.world.plan.signatures.signer(process.process()), 0, cluster.world.random.split());
        return new LockClient(client, LockOptions.ofTtl(Duration.ofSeconds(leaseSeconds)));
    }
}
