package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.LogEntry;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.raft.RaftMessage.AppendEntries;
import io.concordat.raft.RaftMessage.AppendReply;
import io.concordat.raft.RaftMessage.Heartbeat;
import io.concordat.raft.RaftMessage.PreVote;
import io.concordat.raft.RaftMessage.RequestVote;
import io.concordat.raft.RaftMessage.VoteReply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** One nested class per section of the paper, then of the thesis: its claims, shown with a whole group. */
class RaftPaperTest {
    private static final Recovery INTACT = new Recovery.Intact();

    @Nested
    class Section5_2_LeaderElection {
        @Test
        void aGroupElectsOneLeaderAndFollowsIt() {
            TestCluster c = TestCluster.started(3, 7);
            c.run(300);
            TestReplica leader = c.leader().orElseThrow();
            assertThat(c.replicas.values()).allSatisfy(r -> {
                assertThat(r.protocol().status().leader()).isEqualTo(leader.node);
                assertThat(r.term()).isEqualTo(leader.term());
            });
        }
    }

    @Nested
    class Section5_3_LogReplication {
        @Test
        void aProposalIsExecutedEverywhere() {
            TestCluster c = TestCluster.led(3, 1);
            c.propose(1);
            c.run(15);
            assertThat(c.replicas.values())
                    .allSatisfy(r -> assertThat(r.applied).hasSize(3));
        }

        @Test
        void aGroupOfOneCommitsByItself() {
            TestCluster c = TestCluster.led(1, 1);
            c.propose(1);
            assertThat(c.at(1).applied).hasSize(3);
        }
    }

    @Nested
    class Section5_4_1_ElectionRestriction {
        @Test
        void onlyACandidateWithAllCommittedEntriesIsElected() {
            TestCluster c = TestCluster.led(3, 1);
            c.isolate(3);
            c.propose(1);
            c.run(5);
            assertThat(c.at(2).last()).isGreaterThan(c.at(3).last());
            c.at(1).crash();
            c.heal();
            // Time passes only at 3, which asks for votes. 2 has no leader either, but its log is more complete.
            for (int i = 0; i < 400; i++) {
                c.now += TestCluster.TICK;
                c.at(3).step(new Event.Tick());
                c.settle();
                assertThat(c.at(3).leads()).isFalse();
            }
            c.elect(2);
            assertThat(c.at(3).applied).hasSizeGreaterThanOrEqualTo(3);
        }
    }

    @Nested
    class Section5_4_2_EntriesOfEarlierTerms {
        @Test
        void entriesOfEarlierTermsAreCommittedOnlyTogetherWithOneOfTheOwnTerm() {
            Bench b = new Bench(3, INTACT, 4, 1, 2);
            b.becomeLeader();
            assertThat(b.replica.term()).isEqualTo(5);
            b.acknowledge(2, 3);
            b.acknowledge(3, 3);
            assertThat(b.replica.commit())
                    .as("on all three, and yet figure 8 (d)")
                    .isEqualTo(1);
            b.acknowledge(2, 4);
            assertThat(b.replica.commit())
                    .as("the entry of term 5 carries them, figure 8 (e)")
                    .isEqualTo(4);
        }
    }

    @Nested
    class Section5_5_FollowerCrashes {
        @Test
        void theLeaderRetriesUntilTheFollowerIsBack() {
            TestCluster c = TestCluster.led(3, 1);
            c.at(3).crash();
            for (int i = 0; i < 5; i++) {
                c.propose(1);
                c.run(40);
            }
            assertThat(c.at(2).applied).hasSize(7);
            c.restart(3, INTACT);
            c.run(15);
            assertThat(c.at(3).applied).hasSize(7);
        }

        @Test
        void aDuplicateRequestChangesNothing() {
            TestCluster c = TestCluster.led(3, 1);
            c.propose(1);
            c.propose(1);
            List<TestCluster.InFlight> twice = new ArrayList<>(c.network);
            assertThat(twice).anyMatch(f -> f.message() instanceof AppendEntries);
            c.settle();
            List<LogEntry> held = List.copyOf(c.at(2).disk.log.values());
            c.network.addAll(twice);
            c.settle();
            assertThat(c.at(2).disk.log.values()).containsExactlyElementsOf(held);
            c.run(15);
            assertThat(c.at(2).applied).hasSize(4);
        }
    }

    @Nested
    class Section8_ClientInteraction {
        @Test
        void aReadIsAnsweredWithoutAnEntryAndOnlyByAMajority() {
            TestCluster c = TestCluster.led(3, 1);
            long last = c.at(1).last();
            long read = c.read(1);
            c.settle();
            assertThat(c.at(1).reads.get(read)).isEqualTo("index " + last);
            assertThat(c.at(1).last()).isEqualTo(last);
            c.isolate(1);
            long lonely = c.read(1);
            c.run(10);
            assertThat(c.at(1).reads).doesNotContainKey(lonely);
        }

        @Test
        void aNewLeaderCommitsEarlierEntriesWithAnEntryOfItsOwn() {
            TestCluster c = TestCluster.led(3, 1);
            c.drop(f -> true);
            c.cut(1, 3);
            c.propose(1);
            c.settle();
            assertThat(c.at(2).last()).isEqualTo(3);
            c.at(1).crash();
            // There are no further proposals.
            c.elect(2);
            assertThat(c.at(2).commit()).isEqualTo(4);
            assertThat(c.at(3).applied).hasSize(4);
        }
    }

    @Nested
    class Thesis3_8_PersistedState {
        @Test
        void termVoteAndLogSurviveARestart() {
            Bench b = new Bench(3);
            b.receive(2, Bench.append(3, Bench.chain(1, 3), 2, 3, 0));
            b.receive(2, new RequestVote(4, 3, 3));
            b.tick(Bench.TIMEOUT_TICKS);
            b.receive(2, new RequestVote(4, 3, 3));
            assertThat(b.replica.disk.hardState).isEqualTo(new HardState(4, 2));
            b.replica.crash();
            b.silence();
            b.replica.start(INTACT);
            assertThat(b.replica.term()).isEqualTo(4);
            assertThat(b.replica.last()).isEqualTo(3);
            b.receive(3, new RequestVote(4, 9, 9));
            assertThat(b.lastSent(VoteReply.class).granted())
                    .as("it has voted already")
                    .isFalse();
            b.receive(2, new RequestVote(4, 3, 3));
            assertThat(b.lastSent(VoteReply.class).granted()).isTrue();
        }

        @Test
        void committedEntriesSurviveARestartOfAllMembers() {
            TestCluster c = TestCluster.led(3, 1);
            c.propose(1);
            c.run(15);
            c.replicas.keySet().forEach(n -> c.at(n).crash());
            c.replicas.keySet().forEach(n -> c.restart(n, INTACT));
            assertThat(c.at(1).commit()).as("the commit index is volatile").isEqualTo(1);
            c.run(300);
            assertThat(c.replicas.values())
                    .allSatisfy(r -> assertThat(r.applied).hasSize(4));
        }
    }

    @Nested
    class Thesis4_2_3_DisruptiveServers {
        @Test
        void aVoteRequestIsIgnoredWhileTheLeaderIsAlive() {
            TestCluster c = TestCluster.led(3, 1);
            long term = c.at(1).term();
            c.at(2).step(new Event.Received(3, new RequestVote(term + 7, term, 99)));
            c.run(15);
            assertThat(c.at(1).leads()).isTrue();
            assertThat(c.at(2).term()).isEqualTo(term);
        }
    }

    @Nested
    class Thesis6_2_CheckQuorum {
        @Test
        void anIsolatedLeaderStepsDownAndRefusesRequests() {
            TestCluster c = TestCluster.led(3, 1);
            c.isolate(1);
            long read = c.read(1);
            c.run(101);
            assertThat(c.at(1).leads()).isFalse();
            assertThat(c.at(1).reads).containsEntry(read, "refused");
            assertThat(c.at(1).proposals).containsEntry(c.propose(1), "refused");
        }

        @Test
        void aLeaderInContactWithOneOfTwoFollowersContinues() {
            TestCluster c = TestCluster.led(3, 1);
            c.cut(1, 3);
            c.cut(2, 3);
            c.run(300);
            assertThat(c.at(1).leads()).isTrue();
        }
    }

    @Nested
    class Thesis6_4_ReadIndex {
        @Test
        void aReadSeesEveryWriteCommittedBeforeIt() {
            TestCluster c = TestCluster.led(3, 1);
            c.propose(1);
            c.settle();
            long committed = c.at(1).commit();
            assertThat(committed).isEqualTo(3);
            long read = c.read(1);
            c.propose(1);
            c.settle();
            assertThat(c.at(1).reads.get(read)).isEqualTo("index " + committed);
        }

        @Test
        void X02_aDeposedLeaderServesNoReads() {
            TestCluster c = TestCluster.led(3, 1);
            c.isolate(1);
            // Time passes only at 2; a reset connection shows 3 that the leader has ended.
            c.at(3).step(new Event.PeerUnreachable(1, true));
            c.at(2).step(new Event.PeerUnreachable(1, true));
            long began = c.now;
            while (!c.at(2).leads()) {
                c.now += TestCluster.TICK;
                c.at(2).step(new Event.Tick());
                c.settle();
                assertThat(c.now - began).isLessThan(400_000_000L);
            }
            c.propose(2);
            c.settle();
            assertThat(c.at(2).commit()).isEqualTo(4);
            assertThat(c.at(1).leads()).as("it has not detected that yet").isTrue();
            long stale = c.read(1);
            c.settle();
            assertThat(c.at(1).reads).doesNotContainKey(stale);
            c.heal();
            c.run(30);
            assertThat(c.at(1).reads).containsEntry(stale, "refused");
        }
    }

    @Nested
    class Thesis9_6_PreVote {
        @Test
        void anIsolatedMemberReturnsWithoutANewTerm() {
            TestCluster c = TestCluster.led(3, 1);
            long term = c.at(1).term();
            c.isolate(3);
            c.run(500);
            assertThat(c.at(3).role()).isEqualTo(Role.CANDIDATE);
            assertThat(c.at(3).term()).isEqualTo(term);
            c.heal();
            c.run(30);
            assertThat(c.at(1).leads()).isTrue();
            assertThat(c.at(1).term()).isEqualTo(term);
            assertThat(c.at(3).protocol().status().leader()).isEqualTo(1);
        }

        @Test
        void aPreVoteComesBeforeANewTerm() {
            Bench b = new Bench(3);
            b.tick(Bench.TIMEOUT_TICKS);
            assertThat(b.sent(PreVote.class)).isNotEmpty();
            assertThat(b.sent(RequestVote.class)).isEmpty();
            assertThat(b.replica.term()).isZero();
            b.becomeCandidate();
            assertThat(b.sent(RequestVote.class)).isNotEmpty();
            assertThat(b.replica.term()).isEqualTo(1);
        }
    }

    @Nested
    class Thesis10_2_1_WritingToTheLeadersDiskInParallel {
        @Test
        void entriesAreSentBeforeTheLeadersOwnSyncAndMayCommitWithoutIt() {
            TestCluster c = TestCluster.led(3, 1);
            c.at(1).autoSync = false;
            c.propose(1);
            c.settle();
            assertThat(c.at(1).disk.tail().index()).as("nothing synced here").isEqualTo(2);
            assertThat(c.at(1).commit()).as("two others have").isEqualTo(3);
            assertThat(c.at(1).applied)
                    .as("but nothing is executed that a crash would lose")
                    .hasSize(2);
        }
    }

    /** Heartbeats carry no entries, but prevent elections (§5.2). */
    @Test
    void heartbeatsPreventElections() {
        Bench b = new Bench(3);
        for (int i = 0; i < 30; i++) {
            b.receive(2, new Heartbeat(1, 0, 0, 0));
            b.tick(10);
        }
        assertThat(b.sent(PreVote.class)).isEmpty();
        assertThat(b.sent(AppendReply.class)).isEmpty();
    }
}
