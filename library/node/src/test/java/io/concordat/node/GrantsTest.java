package io.concordat.node;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.ServiceLink;
import io.concordat.services.limiter.InOutage;
import io.concordat.services.limiter.LocalLimiter;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockNeed;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.services.lock.LockOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients count on what the cluster has granted, while an administrator changes its limits. */
@Tag("slow")
class GrantsTest {
    private static final String LIFE = "limits.session-life-seconds";
    private static final Duration PATIENCE = TicketCluster.PATIENCE;
    private static final LockOptions FIVE_MINUTES = LockOptions.ofTtl(ofMinutes(5));

    @TempDir
    static Path home;

    private static TicketCluster cluster;
    private static ConcordatAdmin admin;

    @BeforeAll
    static void start() throws Exception {
        cluster = TicketCluster.init(home.resolve("c"), "raft", 1).startAll();
        admin = cluster.admin();
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    /** With the files of init, which know of no change. */
    private static ConcordatClient connect() throws IOException {
        return ConcordatClient.connectWithText(
                Files.readString(cluster.directory.resolve(ClientFile.NAME)),
                Files.readString(cluster.directory.resolve(ClusterFile.NAME)),
                PATIENCE);
    }

    private static ClientCore ofMain(ConcordatClient client) {
        return ((ClientGroup) client.group("main")).client();
    }

    @Test
    void aLeaseFollowsTheLifeOfItsSession() throws Exception {
        admin.set(LIFE, "3600");
        try (ConcordatClient client = connect()) {
            HeldLock earlier = client.locks(FIVE_MINUTES).acquire("earlier", PATIENCE);
            LockClient idle = client.locks(FIVE_MINUTES);
            admin.set(LIFE, "60");

            HeldLock shortened = idle.acquire("shortened", PATIENCE);
            assertThat(shortened.ttl()).isEqualTo(ofSeconds(30));
            assertThat(shortened.remaining()).isPositive().isLessThan(ofSeconds(60));
            assertThat(earlier.renewAsync().get(60, SECONDS)).isTrue();
            assertThat(earlier.remaining()).isGreaterThan(ofMinutes(4));
            assertThatThrownBy(() -> client.locks(FIVE_MINUTES)).hasMessageContaining(LIFE);

            admin.set(LIFE, "3600");
            assertThat(client.locks(FIVE_MINUTES).acquire("later", PATIENCE).remaining())
                    .isGreaterThan(ofMinutes(4));
        }
    }

    @Test
    void theClientOfAnyGroupFollowsTheLimits() throws Exception {
        admin.set(LIFE, "3600");
        try (ConcordatClient client = connect()) {
            ClientCore tickets = ((ClientGroup) client.group("tickets")).client();
            ClientSession session =
                    tickets.openSession(Duration.ofDays(40), PATIENCE).get(60, SECONDS);
            assertThat(session.timeToLive()).isEqualTo(ofMinutes(60));
            assertThat(session.submit(Bytes.wrap(new byte[3 << 20]), PATIENCE).get(60, SECONDS))
                    .asString()
                    .contains("limits.bundle-bytes");
        }
    }

    /** A lock client of release 0.3 counts on the deadline in the reply. */
    @Test
    void noReplyPromisesALockForLongerThanItsSessionLasts() throws Exception {
        try (ConcordatClient client = connect()) {
            ClientSession session =
                    ofMain(client).openSession(ofSeconds(50), PATIENCE).get(60, SECONDS);
            Function<Bytes, CompletableFuture<Outcome>> submit = command -> session.submit(command, PATIENCE);
            LockCommand acquire = new LockCommand.Acquire(
                    Bytes.utf8("raw"),
                    LockOwner.self("me"),
                    LockNeed.EXCLUSIVE,
                    ofMinutes(5).toNanos(),
                    0);
            Outcome outcome = ServiceLink.of(submit, submit)
                    .service("lock")
                    .submit(LockMessages.encode(acquire, Bytes.EMPTY))
                    .get(60, SECONDS);

            LockReply.Held held = (LockReply.Held) LockMessages.decodeReply(outcome.orThrow());
            assertThat(Duration.ofNanos(held.deadline() - held.clusterNanos())).isEqualTo(ofSeconds(50));
        }
    }

    @Test
    void aSessionThatIsTakenOverHasTheLifeOfItsOpening() throws Exception {
        try (ConcordatClient first = connect();
                ConcordatClient second = connect()) {
            Bytes nonce = ofMain(first)
                    .openSession(ofSeconds(40), PATIENCE)
                    .get(60, SECONDS)
                    .nonce();
            assertThat(ofMain(second)
                            .openSession(nonce, ofMinutes(30), PATIENCE)
                            .get(60, SECONDS)
                            .timeToLive())
                    .isEqualTo(ofSeconds(40));
        }
    }

    @Test
    void aLimiterFollowsTheLimitForNames() throws Exception {
        String name = "n".repeat(300);
        try (ConcordatClient client = connect()) {
            client.limits().store("api/*", RateLimit.of(3, Duration.ofHours(1))).get(60, SECONDS);
            LocalLimiter limiter = client.limiter("api/");
            admin.set("limits.name-bytes", "400");
            assertThat(limiter.decide(name, 1, PATIENCE)).hasToString("ADMITTED");

            admin.set("limits.name-bytes", "256");
            assertThat(limiter.decide("short", 1, PATIENCE)).hasToString("ADMITTED");
            assertThatThrownBy(() -> limiter.tryTake(name, 1, InOutage.ADMIT))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("limits.name-bytes");
        }
    }

    @Test
    void aCommandAboveALoweredLimitCostsNoOtherSessionItsLocks() throws Exception {
        try (ConcordatClient client = connect()) {
            HeldLock held = client.locks(LockOptions.ofTtl(ofSeconds(30))).acquire("kept", PATIENCE);
            TicketCluster.add(client.group("main"), 0);
            admin.set("limits.bundle-bytes", "64KiB");

            assertThat(client.group("main")
                            .submit(Bytes.wrap(new byte[100_000]))
                            .get(60, SECONDS))
                    .isNotInstanceOf(Outcome.Reply.class)
                    .asString()
                    .contains("limits.bundle-bytes");
            assertThat(held.renewAsync().get(60, SECONDS)).isTrue();
            assertThat(TicketCluster.add(client.group("main"), 1)).isEqualTo(1);
        }
    }
}
