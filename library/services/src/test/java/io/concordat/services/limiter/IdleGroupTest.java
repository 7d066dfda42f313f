package io.concordat.services.limiter;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.bytes.Bytes;
import io.concordat.services.ServiceLink;
import io.concordat.services.TestMachine;
import io.concordat.services.internal.legacy.SecondRevisionLimiter;
import io.concordat.services.limiter.state.Limiters;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** Queries get the time of the last write, as in a group. */
class IdleGroupTest {
    private final TestMachine group =
            new TestMachine(new Limiters(64, Collections.emptySortedSet(), SecondRevisionLimiter::orPresent));
    private final LimiterClient client = new LimiterClient(ServiceLink.of(
            command -> completedFuture(write(command)), query -> completedFuture(new Outcome.Reply(read(query)))));
    private long lastWrite;
    private int writes;
    private boolean diskFull;

    private Outcome write(Bytes command) {
        if (diskFull) {
            return new Outcome.Refused("NO_SPACE", "the disk is full");
        }
        writes++;
        lastWrite = group.command(command).clusterNanos();
        return new Outcome.Reply(group.apply(command));
    }

    private Bytes read(Bytes query) {
        return group.machine.query(new Query(query, lastWrite, 1));
    }

    @Test
    void peekAndListSeeTheTokensThatHaveFlowedBackSinceTheLastWrite() {
        client.store("a", RateLimit.of(5, Duration.ofSeconds(5))).join();
        assertThat(client.peek("a", 1, null).join().remaining()).isEqualTo(5);
        assertThat(writes).as("a full bucket needs no write").isEqualTo(1);

        client.take("a", 5).join();
        group.advance(Duration.ofSeconds(1));
        assertThat(client.peek("a", 1, null).join().allowed()).isTrue();
        group.advance(Duration.ofSeconds(1));
        assertThat(client.list("", Bytes.EMPTY).join().entries().get(1).remaining())
                .isEqualTo(2);

        diskFull = true;
        group.advance(Duration.ofSeconds(1));
        assertThat(client.peek("a", 1, null).join().remaining()).isEqualTo(2);
    }
}
