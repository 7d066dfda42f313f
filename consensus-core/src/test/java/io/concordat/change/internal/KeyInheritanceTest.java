package io.concordat.change.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.approval.internal.ConfigurationDifference;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import io.concordat.change.Roster;
import io.concordat.config.Settings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyInheritanceTest {
    private static final List<Right> READING = List.of(Right.read("*", ""));
    private static final ClusterMember OLD = new ClusterMember(1, key("1"), true, "h1", 1, 2, "d");
    private static final ClusterMember LEARNER = new ClusterMember(2, key("2"), false, "h2", 1, 2, "");
    private static final Invitation TOKEN = new Invitation(2, 1_000, true);
    private static final Bytes HEIR = key("heir");

    private static Bytes key(String name) {
        return Hash.of(Bytes.utf8(name)).bytes();
    }

    private static Configuration cluster(int revision, String nameOfOldKey, EnrolledClient ofLearner) {
        return Configuration.first(
                        new Roster("raft", List.of(OLD, LEARNER)),
                        List.of(new EnrolledClient(nameOfOldKey, key("old"), false), ofLearner),
                        List.of(),
                        Settings.NONE,
                        revision)
                .withRights(key("old"), READING);
    }

    private static Configuration invited(int revision) {
        return Invitation.tidied(Succession.begun(cluster(revision, "member-d", TOKEN.enrolled(key("token"))), OLD, 2));
    }

    private static Configuration joined(Configuration invited) {
        return Invitation.tidied(TOKEN.joined(invited.next(), key("node"), HEIR));
    }

    private static Optional<String> identity(Configuration configuration) {
        return EpochStart.of(configuration).names().nameOf(HEIR);
    }

    @Test
    void aSuccessorIsRestrictedBeforeItsPromotionAndCannotLeaveThatOut() {
        Configuration joined = joined(invited(6));

        assertThat(joined.rights(HEIR)).contains(READING);
        assertThat(TOKEN.violation(invited(6), joined, 0)).isNull();
        assertThat(TOKEN.violation(invited(6), joined.withoutRestriction(HEIR), 0))
                .contains("may only");
    }

    @Test
    void aLearnerThatReplacesAMemberInheritsUnlessItHasRightsOfItsOwn() {
        Configuration present = cluster(7, "member-d", Invitation.ofNode(2, HEIR));
        List<Right> own = List.of(Right.write("*", "e/"));

        assertThat(Succession.replaced(present, OLD, LEARNER).rights(HEIR)).contains(READING);
        assertThat(Succession.replaced(present.withRights(HEIR, own), OLD, LEARNER)
                        .rights(HEIR))
                .contains(own);
        assertThat(Succession.replaced(present.withRights(key("old"), List.of()), OLD, LEARNER)
                        .rights(HEIR))
                .contains(List.of());
    }

    @Test
    void theRightsOfATokenPassToTheNextTokenAndToTheNewMember() {
        Configuration invited =
                cluster(7, "member-d", TOKEN.enrolled(key("token"))).withRights(key("token"), READING);

        assertThat(joined(Invitation.withClientKey(invited, TOKEN.enrolled(key("second"))))
                        .rights(HEIR))
                .contains(READING);
    }

    @Test
    void anUnnamedKeyPassesItsRightsOnIfItsNodeIsKnownAndIsAskedForOtherwise() {
        Configuration present = cluster(7, "", Invitation.ofNode(2, HEIR));
        FounderKeys known = FounderKeys.NONE.with(Map.of(1, key("old")));
        Configuration next = Succession.replaced(known.named(present, OLD), OLD, LEARNER);

        assertThat(next.rights(HEIR)).contains(READING);
        Roster founders = new Roster("raft", List.of(new ClusterMember(1, OLD.key(), true, "h1", 1, 2, "")));
        known.requireKnown(present, next, founders);
        assertThatThrownBy(() ->
                        FounderKeys.NONE.requireKnown(present, Succession.replaced(present, OLD, LEARNER), founders))
                .hasMessageContaining("does not know the client key of node 1");
    }

    @Test
    void theIdentityPassesWithThePromotionFromRevisionSevenOn() {
        Invitation right = new Invitation(2, 0, true);

        assertThat(identity(joined(invited(7)))).isEmpty();
        assertThat(ConfigurationDifference.between(invited(7), joined(invited(7))))
                .anyMatch(line -> line.contains("then takes the name 'member-d'"));
        assertThat(identity(right.promoted(joined(invited(7)).next()))).contains("member-d");
        assertThat(right.promoted(joined(invited(6)).next()).clients()).containsExactly(Invitation.ofNode(2, HEIR));
    }
}
