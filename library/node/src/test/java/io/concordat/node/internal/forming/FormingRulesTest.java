package io.concordat.node.internal.forming;

import static io.concordat.node.internal.forming.SimulatedFounders.bytes;
import static io.concordat.node.internal.forming.SimulatedFounders.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.remote.internal.forming.FormingAnswer;
import io.concordat.remote.internal.forming.Peer;
import io.concordat.remote.internal.forming.Question;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FormingRulesTest {
    private static final List<String> NAMES = List.of("a", "b", "c");

    @Tag("seeds")
    @Test
    void foundersNeverHoldTwoClustersAndEndInOne() {
        int formedAgain = 0;
        int seeds = Boolean.getBoolean("concordat.nightly") ? 3_000 : 600;
        for (int seed = 0; seed < seeds; seed++) {
            Random random = new Random(seed);
            int count = 2 + seed % 4;
            SimulatedFounders founders = new SimulatedFounders(count);
            Set<Bytes> seen = new HashSet<>();
            for (int step = 0; step < 400; step++) {
                disturb(founders, count, random);
                if (founders.clusters().size() > 1) {
                    throw new AssertionError("two clusters at step " + step + " of seed " + seed);
                }
                seen.addAll(founders.clusters());
            }
            founders.settle(IntStream.range(0, count).toArray());
            assertThat(IntStream.range(0, count)).as("seed %d", seed).allMatch(founders::hasCluster);
            assertThat(founders.clusters()).as("seed %d", seed).hasSize(1);
            formedAgain += seen.size() > 1 ? 1 : 0;
        }
        assertThat(formedAgain)
                .as("seeds in which every disk with the first cluster was lost")
                .isGreaterThan(seeds / 10);
    }

    private static void disturb(SimulatedFounders founders, int count, Random random) {
        // The first founder acts more often, so that the rounds of the others stay open while it forms.
        int i = random.nextBoolean() ? 0 : random.nextInt(count);
        int kind = random.nextInt(100);
        if (kind < 7) {
            founders.wipe(founders.hasCluster(i) || kind == 0 ? i : random.nextInt(count));
        } else if (kind < 9) {
            founders.restart(i);
        } else if (kind < 40) {
            founders.advanceAndAsk(i);
        } else if (kind < 55) {
            founders.advance(i);
        } else if (kind < 95) {
            founders.deliver(i, random.nextInt(count));
        } else {
            founders.deliverAny(random);
        }
    }

    @Test
    void aWipedFirstFounderWaitsWhileOneFounderIsSilent() {
        SimulatedFounders founders = new SimulatedFounders(3);
        founders.settle(0, 1, 2);
        List<Bytes> first = founders.clusters();
        founders.wipe(0);
        founders.wipe(1);
        founders.settle(0, 1);
        assertThat(founders.hasCluster(0) || founders.hasCluster(1)).isFalse();
        founders.settle(0, 1, 2);
        assertThat(founders.hasCluster(0)).isTrue();
        assertThat(founders.clusters()).hasSize(1).isEqualTo(first);
    }

    @Test
    void aFounderThatWasRemindedFormsNothingUntilTheSenderIsEmptyItself() {
        FormingAnswer.Empty empty = new FormingAnswer.Empty(
                SimulatedFounders.bytes(1, 32), SimulatedFounders.bytes(2, 32), new TreeMap<>());
        FormingAnswer.Formed earlier = SimulatedFounders.cluster(7, List.of(SimulatedFounders.bytes(3, 32)));
        FormingRules rules = new FormingRules(List.of("a"), "a", empty, null);
        rules.remind(new Reminder(earlier.first().id(), Peer.parse("c=h:1"), "another", true));
        assertThat(rules.beginRound()).isEmpty();
        rules.endRound(Map.of());

        rules.beginRound();
        rules.remind(new Reminder(earlier.first().id(), Peer.parse("b=h:1"), "a", false));
        assertThat(rules.endRound(Map.of())).as("during the last round").isInstanceOf(FormingRules.Wait.class);
        for (int round = 0; round < 3; round++) {
            assertThat(round(rules, new FormingAnswer.None("connection refused", false)))
                    .isInstanceOf(FormingRules.Wait.class);
        }
        assertThat(round(rules, earlier)).isEqualTo(new FormingRules.Adopt(earlier));

        round(rules, empty);
        assertThat(round(rules, empty)).isEqualTo(new FormingRules.Form(List.of(empty)));
    }

    private static FormingRules.Decision round(FormingRules rules, FormingAnswer ofB) {
        rules.beginRound();
        return rules.endRound(Map.of("b", ofB));
    }

    @Test
    void aWipedFounderFindsTheClusterWithoutTheFirstFounder() {
        SimulatedFounders founders = new SimulatedFounders(3);
        founders.settle(0, 1, 2);
        founders.wipe(2);
        founders.settle(1, 2);
        assertThat(founders.hasCluster(2)).isTrue();
    }

    @Test
    void aClusterThatMovesBetweenTwoQuestionsIsNotOverlooked() {
        SimulatedFounders founders = new SimulatedFounders(3);
        founders.settle(0, 1, 2);
        founders.wipe(0);
        founders.wipe(1);
        founders.advance(0);
        founders.deliver(0, 1);
        founders.settle(1, 2);
        founders.wipe(2);
        founders.deliver(0, 2);
        founders.settle(0, 2);
        assertThat(founders.clusters()).hasSize(1);
    }

    @Test
    void aLateAnswerFromALostDiskIsDiscarded() {
        SimulatedFounders founders = new SimulatedFounders(2);
        founders.settle(0, 1);
        founders.wipe(1);
        founders.advanceAndAsk(1);
        founders.wipe(0);
        IntStream.range(0, 5).forEach(step -> founders.advanceAndAsk(0));
        assertThat(founders.hasCluster(0)).isTrue();
        founders.settle(0, 1);
        assertThat(founders.clusters()).hasSize(1);
    }

    @Test
    void bothRoundsMustHaveTheSameKeys() {
        FormingRules rules = new FormingRules(List.of("a", "b"), "a", empty(1, Map.of()), null);
        for (int key : List.of(2, 3)) {
            rules.beginRound();
            assertThat(rules.endRound(Map.of("b", empty(key, Map.of())))).isInstanceOf(FormingRules.Wait.class);
        }
        rules.beginRound();
        assertThat(rules.endRound(Map.of("b", empty(3, Map.of()))))
                .isEqualTo(new FormingRules.Form(List.of(empty(1, Map.of()), empty(3, Map.of()))));
    }

    @Test
    void differentTermsAreNamedAndFormNothing() {
        FormingRules rules = new FormingRules(NAMES, "a", empty(1, Map.of("groups", "main,x")), null);
        Map<String, FormingAnswer> answers =
                Map.of("b", empty(2, Map.of("groups", "main,x")), "c", empty(3, Map.of("raft.lease", "true")));
        assertThat(afterRounds(rules, answers))
                .containsExactly("c: groups is the default there and 'main,x' here,"
                        + " raft.lease is 'true' there and the default here");
    }

    @Test
    void copiesOfOneDirectoryFormNothing() {
        FormingRules rules = new FormingRules(NAMES, "a", empty(1, Map.of()), null);
        assertThat(afterRounds(rules, Map.of("b", empty(2, Map.of()), "c", empty(2, Map.of()))))
                .singleElement()
                .asString()
                .contains("the same key");
    }

    @Test
    void aClusterIdForbidsFormingAndOtherClusters() {
        FormingRules rules = new FormingRules(NAMES, "a", empty(1, Map.of()), bytes(7, 16));
        assertThat(rules.answer(new Question("b", "a", true))).isInstanceOf(FormingAnswer.None.class);
        assertThat(afterRounds(rules, Map.of("b", empty(2, Map.of()), "c", empty(3, Map.of()))))
                .containsExactly("no peer has cluster " + bytes(7, 16).toHex());
        FormingAnswer.Formed wanted = cluster(7, List.of(bytes(9, 32)));
        rules.beginRound();
        assertThat(rules.endRound(Map.of("b", cluster(8, List.of(bytes(9, 32))), "c", wanted)))
                .isEqualTo(new FormingRules.Adopt(wanted));
    }

    @Test
    void ofTwoClustersNoneIsChosen() {
        FormingRules rules = new FormingRules(NAMES, "a", empty(1, Map.of()), null);
        List<Bytes> keys = List.of(bytes(9, 32));
        assertThat(afterRounds(rules, Map.of("b", cluster(7, keys), "c", cluster(8, keys))))
                .singleElement()
                .asString()
                .contains("form.cluster-id");
    }

    @Test
    void aNodeDoesNotAnswerForAnotherName() {
        FormingRules rules = new FormingRules(NAMES, "b", empty(2, Map.of()), null);
        assertThat(rules.answer(new Question("a", "c", false)))
                .isEqualTo(new FormingAnswer.None("the node at this address is called b", false));
    }

    private static List<String> afterRounds(FormingRules rules, Map<String, FormingAnswer> answers) {
        List<String> reasons = List.of();
        for (int round = 0; round < 3; round++) {
            rules.beginRound();
            FormingRules.Decision decision = rules.endRound(answers);
            assertThat(decision).isInstanceOf(FormingRules.Wait.class);
            reasons = ((FormingRules.Wait) decision).reasons();
        }
        return reasons;
    }

    private static FormingAnswer.Empty empty(int key, Map<String, String> terms) {
        return new FormingAnswer.Empty(bytes(key, 32), bytes(100 + key, 32), new TreeMap<>(terms));
    }
}
