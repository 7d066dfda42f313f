package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.ClusterTime;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The correct members of a group against f liars, who vote for everything and choose what arrives when. */
class TimeBoundsTest {
    private static final long SECOND = 1_000_000_000;
    private static final List<Bundle> COMMANDS = List.of(TestMember.request(1));

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void lyingMembersGainAtMostOneSurplus(int liars) {
        long most = 0;
        for (int seed = 0; seed < 1_000; seed++) {
            long gain = new Race(liars, new Random(seed)).largestGain();
            assertThat(gain).as("seed %d", seed).isLessThanOrEqualTo(ClusterTime.SURPLUS_NANOS);
            most = Math.max(most, gain);
        }
        assertThat(most).as("the liars reach the bound").isEqualTo(ClusterTime.SURPLUS_NANOS);
    }

    @Test
    void aMemberThatWasAwayAdoptsTheLimitOfAQuorum() {
        TimeBounds time = new TimeBounds(SECOND, 3, SECOND);
        time.restarted(true, List.of(), 0);
        for (int sender = 1; sender <= 3; sender++) {
            assertThat(time.limit(0)).isEqualTo(SECOND);
            time.beatReceived(sender, beat(5, 100 * SECOND * sender), 0);
            time.beatDue(5, 0);
        }
        assertThat(time.limit(0)).isEqualTo(100 * SECOND);
    }

    @Test
    void aVoteBeyondTheLimitStopsTheReplica() {
        TimeBounds time = new TimeBounds(SECOND, 3, SECOND);
        assertThatThrownBy(() -> time.accepted(time.limit(0) + 1, 0)).isInstanceOf(Invariant.Violation.class);
    }

    @Test
    void aPrimaryThatKeepsTheTimeAtZeroGainsNothingFromARestart() {
        TestGroup fresh = new TestGroup(4);
        fresh.settle();
        fresh.member(1).down = true;
        for (Batch batch : List.of(
                Batch.of(2, 0, TestMember.DATE, List.of(TestMember.request(1))),
                Batch.of(3, 30 * SECOND, TestMember.DATE, List.of()))) {
            Statement statement =
                    TestSignatures.signed(Phase.PRE_PREPARE, 0, batch.index(), batch.digest(TestSignatures.CONTEXT), 1);
            for (int backup = 2; backup <= 4; backup++) {
                fresh.deliver(new Flight(1, backup, new PrePrepare(statement, batch)));
            }
            fresh.pass(50);
            assertThat(fresh.executed()).containsOnly(2L);
            for (TestMember backup : fresh.all.subList(1, 4)) {
                backup.crash();
                backup.start();
            }
            fresh.pass(10);
        }
    }

    private static Beat beat(long executed, long limit) {
        return new Beat(0, executed, 0, true, false, false, false, limit);
    }

    /** A decided time, and the real times of the first and the last correct vote for it. */
    private record Decision(long nanos, long firstVote, long lastVote) {}

    private static final class Member {
        final List<Batch> voted = new ArrayList<>();
        final List<Beat> sent = new ArrayList<>();
        TimeBounds time;
        long clock;
        int executed;

        long lastVoted() {
            return voted.stream().mapToLong(Batch::index).reduce(executed, Math::max);
        }
    }

    private static final class Race {
        private final int liars;
        private final Random random;
        private final List<Member> correct = new ArrayList<>();
        private final List<Decision> log = new ArrayList<>();
        private long now;

        Race(int liars, Random random) {
            this.liars = liars;
            this.random = random;
            for (int i = 0; i < 2 * liars + 1; i++) {
                correct.add(new Member());
            }
            correct.forEach(this::restart);
        }

        /** How far cluster time has run ahead of real time and its drift (rounded up), between any two decisions. */
        long largestGain() {
            for (int step = 0; step < 150; step++) {
                Member member = correct.get(random.nextInt(correct.size()));
                switch (random.nextInt(10)) {
                    case 0 -> restart(member);
                    case 1 -> sleep();
                    case 2 -> member.time.viewBegan(member.clock);
                    case 3 -> execute(member, random.nextInt(log.size() + 1));
                    case 4 -> correct.forEach(each -> execute(each, log.size()));
                    case 5, 6 -> exchangeBeats(member);
                    default -> decide();
                }
            }
            long gain = 0;
            for (int i = 0; i < log.size(); i++) {
                Decision later = log.get(i);
                for (Decision earlier : log.subList(0, i)) {
                    long passed = later.lastVote - earlier.firstVote;
                    gain = Math.max(gain, later.nanos - earlier.nanos - passed - (passed + 127) / 128);
                }
            }
            return gain;
        }

        private long timeAt(int index) {
            return index == 0 ? 0 : log.get(index - 1).nanos;
        }

        /** A crash may lose the last decisions, but no vote. The new process has another origin of its clock. */
        private void restart(Member member) {
            member.executed = Math.max(0, member.executed - random.nextInt(2));
            member.clock = random.nextLong() >> 8;
            member.time = new TimeBounds(timeAt(member.executed), 2 * liars + 1, SECOND);
            List<Batch> open = member.voted.stream()
                    .filter(batch -> batch.index() > member.executed)
                    .toList();
            member.time.restarted(member.executed > 0, open, member.clock);
        }

        /** Time passes without messages. The clock of a suspended machine stands still. */
        private void sleep() {
            long nanos = random.nextLong(random.nextBoolean() ? SECOND / 10 : 20 * SECOND);
            now += nanos;
            correct.forEach(member -> member.clock += random.nextInt(8) == 0 ? 0 : nanos);
        }

        private void execute(Member member, int upTo) {
            while (member.executed < upTo) {
                member.time.agreed(timeAt(++member.executed), member.clock);
            }
        }

        /** Beats of correct members may be of any age. The liars report any progress and any limit. */
        private void exchangeBeats(Member receiver) {
            for (Member sender : correct) {
                sender.sent.add(beat(sender.executed, sender.time.limit(sender.clock)));
                int which = random.nextBoolean() ? sender.sent.size() - 1 : random.nextInt(sender.sent.size());
                if (sender != receiver) {
                    receiver.time.beatReceived(correct.indexOf(sender), sender.sent.get(which), receiver.clock);
                }
            }
            for (int liar = 0; liar < liars; liar++) {
                receiver.time.beatReceived(
                        correct.size() + liar, beat(Long.MAX_VALUE, random.nextLong() >>> 1), receiver.clock);
            }
            receiver.time.beatDue(receiver.lastVoted(), receiver.clock);
        }

        /** The primary asks only the f+1 correct members that it needs. It stops the time, or takes all they allow. */
        private void decide() {
            List<Member> shuffled = new ArrayList<>(correct);
            Collections.shuffle(shuffled, random);
            List<Member> voters = shuffled.subList(0, liars + 1);
            voters.stream()
                    .filter(voter -> voter.lastVoted() < log.size())
                    .forEach(voter -> execute(voter, log.size()));
            long latest = voters.stream()
                    .mapToLong(voter -> voter.time.limit(voter.clock))
                    .min()
                    .orElseThrow();
            long last = timeAt(log.size());
            if (latest < last) {
                return;
            }
            long nanos = random.nextBoolean() ? last : latest;
            long firstVote = now;
            for (Member voter : voters) {
                if (random.nextInt(8) == 0) {
                    sleep();
                }
                voter.time.accepted(nanos, voter.clock);
                voter.voted.add(Batch.of(log.size() + 1L, nanos, TestMember.DATE, COMMANDS));
            }
            log.add(new Decision(nanos, firstVote, now));
        }
    }
}
