package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.pbft.PbftMessage.Complaints;
import io.concordat.protocol.Event;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Node 1 is a Byzantine primary that never orders the request of a victim. Its accomplice, a client, has sent each
 * backup other requests before. The primary orders them as late as it can, and fills slots so as not to look idle.
 */
class LongestDelayTest {
    private static final long MILLI = 1_000_000;

    private final TestGroup group = new TestGroup(4);
    private int number;
    /** When the last complaint of a served backup expires. */
    private long quietAt;

    /** With {@code tickMillis} of 200 the backups are so busy that their clocks run at their slowest. */
    @ParameterizedTest
    @CsvSource({"0, 10", "4, 10", "1, 200"})
    void P75_aByzantinePrimaryDelaysARequestNoLongerThanStated(int roundsAhead, long tickMillis) {
        long timer = tickMillis == 10 ? TestSignatures.CONFIG.requestNanos() : TestSignatures.CONFIG.longestNanos();
        group.pass(600);
        group.lose(f -> f.isForward() || (f.to() == 1 && f.message() instanceof Complaints));
        Bundle victim = bundle(250_000);
        List<Backup> backups = Stream.of(2, 3, 4)
                .map(node -> new Backup(node, roundsAhead, victim))
                .toList();
        long start = group.now;
        long bound = PrimaryMonitor.longestDelayNanos(roundsAhead, timer);

        for (int tick = 0; group.member(2).view() == 0 && group.now - start <= bound; tick++) {
            if (tick * tickMillis % 400 == 0) {
                propose(List.of());
            }
            backups.forEach(backup -> backup.serveIfNecessary(backups, timer - 3 * tickMillis * MILLI));
            group.now += (tickMillis - 10) * MILLI;
            group.pass(10);
        }

        assertThat(group.now - start).isBetween((roundsAhead + 1) * timer * 9 / 10, bound);
        assertThat(group.member(2).view()).isOne();
    }

    /** What the primary knows about one backup. */
    private final class Backup {
        private final Deque<List<Bundle>> rounds = new ArrayDeque<>();
        private long since = group.now;
        private boolean complains;

        Backup(int node, int roundsAhead, Bundle victim) {
            for (int round = 0; round < roundsAhead; round++) {
                rounds.add(List.of(bundle(250_000), bundle(250_000)));
            }
            Stream.concat(rounds.stream().flatMap(List::stream), Stream.of(victim))
                    .forEach(bundle -> group.member(node).step(new Event.BundlePending(bundle)));
        }

        /** One backup at a time may complain in vain. It is served so early that its complaint expires in time. */
        void serveIfNecessary(List<Backup> all, long safeNanos) {
            long life = TestSignatures.CONFIG.complaintNanos() + 100 * MILLI;
            List<Backup> others = all.stream().filter(each -> each != this).toList();
            boolean due = complains
                    ? others.stream().anyMatch(each -> group.now - each.since >= safeNanos - life)
                    : group.now - since >= safeNanos;
            if (due && !complains && group.now >= quietAt && others.stream().noneMatch(each -> each.complains)) {
                complains = true;
            } else if (due && !rounds.isEmpty()) {
                propose(rounds.removeFirst());
                since = group.now;
                quietAt = complains ? group.now + life : quietAt;
                complains = false;
            }
        }
    }

    private void propose(List<Bundle> bundles) {
        group.member(1).step(new Event.Proposed(++number, TestMember.DATE, bundles));
        group.settle();
    }

    /** All have one client key, so they queue behind each other. */
    private Bundle bundle(int bytes) {
        Bytes session = new ByteWriter(16).u64(0).u64(++number).toBytes();
        Bundle.Identity identity = new Bundle.Identity(TestSignatures.CONTEXT.cluster(), 0, session, Hash.ZERO.bytes());
        return Bundle.commands(identity, 1, List.of(Bytes.wrap(new byte[bytes])), 0, 0, text -> Bytes.EMPTY);
    }
}
