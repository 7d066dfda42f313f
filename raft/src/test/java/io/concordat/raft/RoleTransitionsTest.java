package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.protocol.Effect;
import io.concordat.protocol.EpochTerms;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.protocol.StepOutput;
import io.concordat.protocol.internal.GroupAccounts;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The table in the comment of {@link Roles}, and determinism. */
class RoleTransitionsTest {
    @Test
    void theLegalTransitionsAreExactlyThese() {
        List<String> legal = new ArrayList<>();
        List<Transition> toLeader = List.of(Transition.PRE_VOTE, Transition.ELECTION, Transition.LEAD);
        for (int steps = 0; steps <= toLeader.size(); steps++) {
            for (Transition transition : EnumSet.complementOf(EnumSet.of(Transition.NONE))) {
                Roles roles = new Roles(new RaftCore(start(), new StepOutput(List.of(), 1)));
                toLeader.subList(0, steps).forEach(roles::change);
                String from = roles.current().getClass().getSimpleName();
                if (roles.allows(transition)) {
                    roles.change(transition);
                    legal.add(from + "->" + roles.current().getClass().getSimpleName());
                } else {
                    assertThatThrownBy(() -> roles.change(transition)).isInstanceOf(Invariant.Violation.class);
                }
            }
        }
        assertThat(legal)
                .containsExactlyInAnyOrder(
                        "Follower->Follower",
                        "Follower->PreCandidate",
                        "Follower->Candidate",
                        "PreCandidate->Follower",
                        "PreCandidate->PreCandidate",
                        "PreCandidate->Candidate",
                        "Candidate->Follower",
                        "Candidate->PreCandidate",
                        "Candidate->Leader",
                        "Leader->Follower");
    }

    @Test
    void theSameEventsGiveTheSameEffectsByteForByte() {
        assertThat(story(4)).isEqualTo(story(4)).isNotEqualTo(story(5));
    }

    private static List<String> story(long seed) {
        TestCluster c = TestCluster.started(3, seed);
        c.run(250);
        TestReplica leader = c.leader().orElseThrow();
        for (int i = 0; i < 20; i++) {
            c.propose(leader.node);
            c.read(leader.node);
            c.run(2);
        }
        c.restart(leader.node, new Recovery.Intact());
        c.run(250);
        List<String> lines = new ArrayList<>();
        c.replicas.values().forEach(r -> r.trace.forEach(e -> lines.add(r.node + " " + bytes(e))));
        assertThat(lines).hasSizeGreaterThan(200);
        return lines;
    }

    private static String bytes(Effect effect) {
        if (effect instanceof Effect.Send s) {
            return s.to() + " after " + s.afterSeq() + " " + s.message().kind() + " "
                    + s.message().term() + " "
                    + s.message().index() + " " + s.message().body().toHex() + " "
                    + s.message().payload().stream().map(b -> b.toHex()).toList();
        }
        if (effect instanceof Effect.Apply a) {
            return "apply " + a.entries().stream().map(e -> e.hash().toHex()).toList();
        }
        return effect.toString();
    }

    @Test
    void aReplicaReportsItsRoleAtItsFirstStepAndAtEveryChange() {
        RaftProtocol protocol = new RaftProtocol(start());
        Effects effects = new Effects();
        protocol.step(0, new Event.Tick(), effects);
        assertThat(effects.list()).anyMatch(Effect.RoleChanged.class::isInstance);
        effects.clear();
        protocol.step(1, new Event.Tick(), effects);
        assertThat(effects.list()).noneMatch(Effect.RoleChanged.class::isInstance);
    }

    private static ProtocolStart start() {
        TestCluster cluster = new TestCluster(3, 1);
        TestDisk disk = cluster.at(1).disk;
        return new ProtocolStart(
                1,
                Fixtures.CONTEXT,
                HardState.INITIAL,
                new Recovery.Intact(),
                LogTail.EMPTY,
                null,
                disk.tail(),
                disk.terms(),
                disk.configurations(),
                0,
                1,
                1,
                io.concordat.config.Settings.of(new TreeMap<>()),
                cluster.limits,
                new SeededRandom(1),
                null,
                List.of(),
                new EpochTerms(Revisions.OLDEST, 1, List.of()),
                0,
                GroupAccounts.alone(Limits.DEFAULTS));
    }
}
