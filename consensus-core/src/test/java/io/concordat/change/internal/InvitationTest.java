package io.concordat.change.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.config.Settings;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class InvitationTest {
    private static final EnrolledClient ADMIN = new EnrolledClient("ops", key("admin"), true);
    private static final Invitation TOKEN = new Invitation(2, 1_000, true);
    private static final Configuration INVITED = Configuration.first(
            new Roster("raft", List.of(member(1, true), member(2, false), member(3, false))),
            List.of(ADMIN, TOKEN.enrolled(key("token"))),
            List.of(),
            Settings.NONE,
            2);
    private static final Configuration JOINED = TOKEN.joined(INVITED.next(), key("node"), key("own"));

    private static Bytes key(String name) {
        return Hash.of(Bytes.utf8(name)).bytes();
    }

    private static ClusterMember member(int node, boolean voter) {
        return new ClusterMember(node, key("" + node), voter, "h" + node, 1, 2, "");
    }

    private static Configuration with(Configuration configuration, EnrolledClient client) {
        return configuration.withClients(Stream.concat(configuration.clients().stream(), Stream.of(client))
                .toList());
    }

    @Test
    void aTokenAllowsJoiningUntilItExpires() {
        assertThat(Invitation.of(INVITED, key("token"))).contains(TOKEN);
        assertThat(TOKEN.violation(INVITED, JOINED, 999)).isNull();
        assertThat(TOKEN.violation(INVITED, JOINED, 1_000)).contains("has expired");
        assertThat(Invitation.of(JOINED, key("token"))).isEmpty();
    }

    @Test
    void aTokenAllowsNothingBesideJoining() {
        assertThat(List.of(
                        INVITED.next(),
                        JOINED.withSetting("raft.lease", "true"),
                        JOINED.withoutMember(3),
                        JOINED.withoutMember(2),
                        JOINED.withMember(member(2, true)),
                        JOINED.withMember(member(2, false).at("elsewhere", 1, 2)),
                        with(JOINED, TOKEN.enrolled(key("token"))),
                        with(JOINED, new EnrolledClient("", key("mine"), true)),
                        JOINED.withClients(List.of(ADMIN, new EnrolledClient("promote node-2", key("own"), true)))))
                .allSatisfy(
                        next -> assertThat(TOKEN.violation(INVITED, next, 0)).contains("may only"));
    }

    @Test
    void aJoinedNodePromotesOnlyItselfAndOnce() {
        Invitation right = Invitation.of(JOINED, key("own")).orElseThrow();
        Configuration promoted = right.promoted(JOINED.next());

        assertThat(right.violation(JOINED, promoted, 5_000)).isNull();
        assertThat(right.violation(JOINED, promoted.withMember(member(3, true)), 0))
                .contains("may only promote node 2");
        assertThat(Invitation.of(promoted, key("own"))).isEmpty();
        assertThat(promoted.membership().clientKeys()).contains(key("own"));
    }

    @Test
    void aSuccessorRemovesItsPredecessorAndNoOtherVoter() {
        ClusterMember lost = new ClusterMember(1, key("1"), true, "h1", 1, 2, "a");
        Configuration present = with(
                Succession.begun(JOINED.withMember(member(4, true)), lost, 2),
                new EnrolledClient("member-a", key("program"), false));
        Invitation right = Invitation.of(present, key("own")).orElseThrow();
        Configuration promoted = right.promoted(present.next());

        assertThat(promoted.roster().voters()).extracting(ClusterMember::node).containsExactly(2, 4);
        assertThat(promoted.membership().clientKeys()).doesNotContain(key("program"));
        assertThat(right.violation(present, promoted, 0)).isNull();
        assertThat(right.violation(present, promoted.withoutMember(4), 0)).contains("may only promote");
        assertThat(new Invitation(3, 0, true).promoted(present.next()).roster().voters())
                .extracting(ClusterMember::node)
                .containsExactly(1, 3, 4);
    }

    @Test
    void theKeysOfARemovedNodeGoWithIt() {
        Configuration promoted = new Invitation(2, 0, true).promoted(JOINED.next());
        assertThat(List.of(INVITED, JOINED, promoted)).allSatisfy(each -> assertThat(
                        Invitation.tidied(each.withoutMember(2)).clients())
                .containsExactly(ADMIN));
    }
}
