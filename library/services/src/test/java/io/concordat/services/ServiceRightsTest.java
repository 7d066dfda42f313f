package io.concordat.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.services.counter.CounterMessages;
import io.concordat.services.counter.CounterMessages.CounterCommand;
import io.concordat.services.counter.CounterMessages.CounterList;
import io.concordat.services.internal.ExpiringAdd;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.internal.Hits;
import io.concordat.services.limiter.internal.Lease;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockNeed;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockQuery;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The names for which each request to the services needs a right. */
class ServiceRightsTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");
    private static final String NOTHING = "reads [], writes []";

    private final Services services =
            ServiceCatalog.onClassPath().mount(List.of("counter", "lock", "limiter"), Limits.DEFAULTS);

    private String command(String service, Bytes command) {
        return services.accessOfCommand(Bytes.concat(Services.prefix(service), command))
                .toString();
    }

    private String query(String service, Bytes query) {
        return services.accessOfQuery(Bytes.concat(Services.prefix(service), query))
                .toString();
    }

    private static String reads(String names) {
        return "reads [" + names + "], writes []";
    }

    private static String writes(String names) {
        return "reads [], writes [" + names + "]";
    }

    @Test
    void countersAreReadAndWrittenByNameAndListedByPrefix() {
        assertThat(List.of(
                        command("counter", CounterMessages.encode(new CounterCommand.Delete(A), B)),
                        command("counter", new ExpiringAdd(A, 1, 1, false).encode())))
                .containsOnly(writes("counter/a"));
        assertThat(List.of(
                        query("counter", CounterMessages.encodeGet(A)),
                        query("counter", CounterMessages.encode(new CounterList.Request(A, B)))))
                .containsOnly(reads("counter/a"));
        assertThat(command("counter", Bytes.EMPTY)).isEqualTo(writes("counter/"));
        assertThat(query("absent", A)).isEqualTo(NOTHING);
    }

    private String lock(LockCommand command) {
        return command("lock", LockMessages.encode(command, Bytes.EMPTY));
    }

    @Test
    void aLockIsTakenAndKeptWithARightAndGivenUpWithout() {
        LockOwner owner = LockOwner.self("");
        assertThat(List.of(
                        lock(new LockCommand.Acquire(A, owner, LockNeed.SHARED, 1, 0, 1)),
                        lock(new LockCommand.Renew(A, owner, 1, 1))))
                .containsOnly(writes("lock/a"));
        assertThat(List.of(
                        lock(new LockCommand.Release(A, owner, 1, 1)),
                        lock(new LockCommand.Cancel(A, 1)),
                        services.accessOfEvent(Bytes.concat(Services.prefix("lock"), A))
                                .toString()))
                .containsOnly(NOTHING);
        assertThat(query("lock", LockMessages.encode(new LockQuery.Info(A, 0)))).isEqualTo(reads("lock/a"));
        assertThat(List.of(
                        query("lock", LockMessages.encode(new LockQuery.Listing(A))),
                        query("lock", LockMessages.encode(new LockQuery.Waiting(0)))))
                .containsOnly(reads("lock/"));
    }

    @Test
    void aLeaseOfTokensNeedsEachOfItsNamesAndAPatternItsWholePrefix() {
        LimiterRequest.Renew renew = new LimiterRequest.Renew(
                Bytes.wrap(new byte[16]),
                1,
                List.of(
                        new LimiterRequest.Renew.Share(A, 0, 0, 1, null),
                        new LimiterRequest.Renew.Share(B, 0, 0, 1, null)));
        assertThat(List.of(command("limiter", renew.encode()), command("limiter", Lease.encode(renew))))
                .containsOnly(writes("limiter/a, limiter/b"));
        assertThat(List.of(
                        command("limiter", new LimiterRequest.Take(A, 1, null).encode()),
                        command("limiter", new Hits(Hits.Kind.REFUND, A, 1, null).encode()),
                        command("limiter", new LimiterRequest.Store(Bytes.utf8("a*"), null).encode())))
                .containsOnly(writes("limiter/a"));
        assertThat(List.of(
                        command("limiter", new LimiterRequest.Peek(A, 1, null).encode()),
                        query("limiter", new LimiterRequest.ListLimits(A, Bytes.EMPTY).encode())))
                .containsOnly(reads("limiter/a"));
    }
}
