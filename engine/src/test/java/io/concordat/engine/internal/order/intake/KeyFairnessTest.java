package io.concordat.engine.internal.order.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.batch.internal.Work;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Limits;
import io.concordat.engine.internal.health.GroupCounters;
import io.concordat.engine.internal.order.intake.WaitingClients.Entry;
import io.concordat.pacing.internal.Budget;
import io.concordat.transport.wire.ClientWire;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Before its first measurement, the window has a capacity of 40 commands, of which the log holds 20. */
class KeyFairnessTest {
    private final Budget budget = new Budget(Limits.DEFAULTS.pendingBytes());
    private final Backpressure backpressure = new Backpressure(Limits.DEFAULTS, budget, new GroupCounters());
    private final ClientFrames frames = new ClientFrames(0, 0);
    private final WaitingClients pending = new WaitingClients(frames, Limits.DEFAULTS, backpressure);
    private final Forwards forwards = new Forwards(pending);
    private final FairQueue queue = new FairQueue(backpressure.window, forwards::leftQueue);
    private int sessions;

    @Test
    void oldBundlesThatABackupForwardsTakeNoTurnsFromTheirClient() {
        for (int i = 0; i < 60; i++) {
            queue.add(forwards.admit(4, bundle("victim", 1), 0));
            send("victim", 1);
            send("other", 1);
        }

        List<Entry> taken = Stream.generate(queue::take).limit(60).toList();

        assertThat(taken)
                .filteredOn(entry -> !entry.forwarded && entry.sender().equals(key("victim")))
                .hasSizeBetween(19, 21);
    }

    @Test
    void afterAHugeBundleItsKeyWaitsWhileOthersKeepTheMachineBusy() {
        send("flood", 100);
        queue.take();
        Entry second = send("flood", 100);

        assertThat(queue.peek(new Work(10, 0))).isNull();
        assertThat(queue.peek(Work.NONE)).isSameAs(second);
    }

    @Test
    void thatWaitEndsWhenAnotherKeyHasHadAsMuch() {
        send("flood", 100);
        queue.take();
        Entry second = send("flood", 100);

        int commands = 0;
        send("other", 5);
        while (commands < 200 && queue.peek(new Work(10, 0)) != second) {
            commands += queue.take().bundle().count();
            send("other", 5);
        }

        assertThat(commands).isBetween(90, 110);
    }

    @Test
    void aKeyWithABacklogOfInventedSessionsOvertakesNobody() {
        for (int i = 0; i < 50; i++) {
            send("flood", 1);
        }
        for (int i = 0; i < 20; i++) {
            // The flood has a turn, which leaves it some credit.
            queue.take();
            queue.take();
            send("flood", 1);
            send("flood", 1);
            Entry correct = send("correct", 1);

            assertThat(queue.take()).isSameAs(correct);
        }
    }

    @Test
    void inventedSessionsShrinkNoShareOfAnotherKey() throws IOException {
        for (int i = 0; i < 300; i++) {
            send("flood", 1);
        }
        Bundle correct = send("correct", 1).bundle();
        pending.divideCapacity();

        Bytes answer = frames.refused(correct, backpressure.busy("")).header();

        assertThat(ClientWire.Replies.parseFrom(answer.toArray()).getShare()).isEqualTo(20);
    }

    @Test
    void aMembersForwardsFillOnlyItsOwnSpaceUntilTheQueueIsDrained() {
        Bundle first = bundle("client", 1);
        budget.resize(20L * first.encoded().length());
        queue.add(forwards.admit(4, first, 0));
        assertThat(forwards.admit(4, first, 0)).as("a repeat").isNull();
        for (int i = 1; i < 10; i++) {
            queue.add(forwards.admit(4, bundle("client", 1), 0));
        }
        assertThat(forwards.admit(4, bundle("client", 1), 0)).isNull();
        queue.add(forwards.admit(3, first, 0));

        queue.drain();

        assertThat(budget.taken()).isZero();
        assertThat(forwards.admit(4, first, 0)).isNotNull();
    }

    private Entry send(String client, int commands) {
        Bundle bundle = bundle(client, commands);
        Entry entry = pending.admit(
                new Arrival(new OwnConnection(key(client)), bundle, budget, RequestDeadlines.NEVER, () -> {}), 0);
        queue.add(entry);
        return entry;
    }

    /** A bundle of a new session. */
    private Bundle bundle(String client, int commands) {
        Bundle.Identity from =
                new Bundle.Identity(Bytes.wrap(new byte[16]), 0, Bundle.nonce(0, ++sessions), key(client));
        return Bundle.commands(from, 1, Collections.nCopies(commands, Bytes.EMPTY), 0, 0, text -> Bytes.EMPTY);
    }

    private static Bytes key(String client) {
        return Hash.of(Bytes.utf8(client)).bytes();
    }
}
