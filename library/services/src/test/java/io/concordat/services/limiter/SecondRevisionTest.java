package io.concordat.services.limiter;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.services.TestMachine;
import io.concordat.services.internal.legacy.SecondRevisionLimiter;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Store;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Take;
import io.concordat.services.limiter.state.Limiters;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Stored logs hold commands of engine revision 2. They must give the replies and the state of that release. */
class SecondRevisionTest {
    /** Recorded with the limiter of release 0.2. */
    private static final String RELEASED = "f00d507ce97298889be7be91b37582fab31a63b8ef7bbedd303616fc2fec4f18";

    private final TestMachine group =
            new TestMachine(new Limiters(100, Collections.emptySortedSet(), SecondRevisionLimiter::orPresent));
    private final Random random = new Random(2);
    private Hash seen = Hash.ZERO;

    @Test
    void randomCommandsGiveTheRepliesAndEntriesOfTheRelease() {
        group.revision = 2;
        for (int step = 0; step < 20_000; step++) {
            group.advance(Duration.ofMillis(random.nextInt(random.nextInt(50) == 0 ? 15_000 : 100)));
            seen = Hash.of(seen.bytes(), group.apply(command()));
            if (step % 20 == 0) {
                group.state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
                    seen = Hash.of(seen.bytes(), key, value);
                    return true;
                });
            }
        }
        assertThat(seen.toHex()).isEqualTo(RELEASED);
    }

    private Bytes command() {
        String name = List.of("a", "a1", "a2", "b").get(random.nextInt(4));
        int kind = random.nextInt(20);
        if (kind == 0) {
            return new Store(Bytes.utf8(random.nextBoolean() ? name : name + "*"), limit(8)).encode();
        }
        if (kind < 10) {
            return new Take(Bytes.utf8(name), random.nextInt(30), limit(2)).encode();
        }
        byte[] holder = new byte[16];
        holder[0] = (byte) random.nextInt(3);
        Renew.Share share =
                new Renew.Share(Bytes.utf8(name), random.nextInt(40), random.nextInt(5), random.nextInt(40), limit(1));
        byte[] renew = new Renew(Bytes.wrap(holder), 2_000_000_000L, List.of(share))
                .encode()
                .toArray();
        if (kind == 19) {
            renew[0] = 6; // a request of revision 3
        }
        return Bytes.wrap(renew);
    }

    /** A limit in so many of ten cases. */
    private @Nullable RateLimit limit(int ofTen) {
        return random.nextInt(10) >= ofTen
                ? null
                : new RateLimit(1 + random.nextInt(50), 1_000_000_000L << random.nextInt(8), 1 + random.nextInt(900));
    }
}
