package io.concordat.engine.internal.execution.readers;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.runtime.internal.ThreadRuntime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LocalReadsTest {
    private final ThreadRuntime runtime = new ThreadRuntime("member");
    private final LocalReads reads =
            new LocalReads(runtime.newPooledLoop("apply"), runtime.newLoop("timers"), runtime.clock(), Limits.DEFAULTS);

    private record NamesItsThread(boolean toleratesInterrupts) implements LocalReads.State {
        @Override
        public Outcome answer(Bytes query) {
            return thisThread();
        }
    }

    private static Outcome thisThread() {
        return new Outcome.Reply(Bytes.utf8(Thread.currentThread().getName()));
    }

    private CompletableFuture<Outcome> read(long position) {
        return reads.query(Bytes.EMPTY, position, TimeUnit.MINUTES.toNanos(1), Runnable::run);
    }

    @AfterEach
    void close() {
        runtime.close();
    }

    @Test
    void theCallerReadsAnIdleMemberItself() {
        reads.attach(new NamesItsThread(true), 5, Limits.DEFAULTS);
        assertThat(read(5)).isCompletedWithValue(thisThread());
        assertThat(read(6)).isNotDone();
    }

    @Test
    void aStateWithFilesIsNeverReadOnTheCallersThread() {
        reads.attach(new NamesItsThread(false), 5, Limits.DEFAULTS);
        assertThat(read(5).join()).isInstanceOf(Outcome.Reply.class).isNotEqualTo(thisThread());
    }

    @Test
    void aReadBetweenEpochsWaitsForTheNextState() {
        reads.attach(new NamesItsThread(true), 5, Limits.DEFAULTS);
        reads.detach();
        CompletableFuture<Outcome> read = read(0);
        assertThat(read).isNotDone();
        reads.attach(new NamesItsThread(true), 5, Limits.DEFAULTS);
        assertThat(read.join()).isInstanceOf(Outcome.Reply.class);
    }

    @Test
    void aQueryThatCanNeverFitIsMalformed() {
        Bytes query = Bytes.wrap(new byte[Math.toIntExact(Limits.DEFAULTS.pendingBytes() + 1L)]);
        assertThat(reads.query(query, 0, 1, Runnable::run))
                .isCompletedWithValueMatching(outcome -> outcome instanceof Outcome.Refused refused
                        && refused.code().equals("MALFORMED"));
    }

    @Test
    void waitingReadsAreLimitedAndACancelledOneMakesRoom() {
        CompletableFuture<Outcome> first = read(1);
        for (int i = 1; i < Limits.DEFAULTS.pendingReads(); i++) {
            assertThat(read(1)).isNotDone();
        }
        assertThat(read(1))
                .isCompletedWithValueMatching(outcome -> outcome instanceof Outcome.Refused refused
                        && refused.code().equals("BUSY"));
        first.cancel(false);
        assertThat(read(1)).isNotDone();
    }
}
