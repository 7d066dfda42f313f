package io.concordat.change.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.approval.internal.ConfigurationDifference;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.parts.EndedKeys;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyEndingsTest {
    private static final EnrolledClient ADMIN = new EnrolledClient("ops", key("ops"), true);
    private static final EnrolledClient SHOP = new EnrolledClient("shop", key("shop"), false);
    private static final ClusterMember VOTER = new ClusterMember(1, key("1"), true, "h1", 1, 2, "");
    private static final ClusterMember LEARNER = new ClusterMember(2, key("2"), false, "h2", 1, 2, "");

    private static Bytes key(String name) {
        return Hash.of(Bytes.utf8(name)).bytes();
    }

    private static Configuration cluster(int revision) {
        List<GroupDefinition> groups = List.of(
                new GroupDefinition(0, "main", List.of(), List.of("1"), 0),
                new GroupDefinition(1, "other", List.of(), List.of("1"), 0));
        return Configuration.first(
                        new Roster("raft", List.of(VOTER, LEARNER)),
                        List.of(ADMIN, SHOP),
                        groups,
                        Settings.NONE,
                        revision)
                .next();
    }

    private static Configuration withoutShopAndLearner(Configuration present) {
        return KeyEndings.recorded(
                present, present.next().withClients(List.of(ADMIN)).withoutMember(2));
    }

    @Test
    void membersRefuseAnEndedKeyUnderEveryNameAndRole() throws Exception {
        Configuration present = Configuration.decode(
                withoutShopAndLearner(cluster(Revisions.NEWEST)).next().encode());
        Configuration next = present.next();

        for (Bytes ended : List.of(SHOP.key(), LEARNER.key())) {
            List<Configuration> revivals = List.of(
                    next.withClients(List.of(ADMIN, new EnrolledClient("shop", ended, false))),
                    next.withClients(List.of(ADMIN, new EnrolledClient("", ended, true))),
                    next.withMember(new ClusterMember(3, ended, false, "h3", 1, 2, "")),
                    next.withMember(VOTER.withKey(ended)));
            assertThat(revivals).allSatisfy(revival -> assertThat(
                            ChangeRules.violation(present, KeyEndings.recorded(present, revival)))
                    .contains(ended.toHex(), "cannot be enrolled again"));
        }
        Configuration fresh = next.withClients(List.of(ADMIN, new EnrolledClient("shop", key("new"), false)));
        assertThat(ChangeRules.violation(present, fresh)).isNull();
    }

    @Test
    void membersRefuseAChangeThatOmitsOrForgetsAnEndedKey() {
        Configuration first = cluster(Revisions.NEWEST);
        Configuration second = withoutShopAndLearner(first);
        Configuration forgetting = second.next().withEndedKeys(first, List.of());

        assertThat(ChangeRules.violation(first, second)).isNull();
        assertThat(ChangeRules.violation(first, first.next().withClients(List.of(ADMIN))))
                .contains("does not record");
        assertThat(ChangeRules.violation(second, forgetting)).contains("does not record");
        assertThat(ConfigurationDifference.between(second, forgetting)).contains("list the ended keys as ''");
    }

    @Test
    void anEarlierRevisionAndTheChartersOfOtherGroupsHaveNoList() {
        Configuration old = cluster(Revisions.ENDED_KEYS - 1);

        assertThat(withoutShopAndLearner(old))
                .isEqualTo(old.next().withClients(List.of(ADMIN)).withoutMember(2));
        assertThat(withoutShopAndLearner(cluster(Revisions.NEWEST)).charterOf(1).texts())
                .isEmpty();
    }

    @Test
    void aFullListStillTakesARevocationAndDropsOnlyItsOldestKey() {
        Configuration full = cluster(Revisions.NEWEST);
        full = full.withEndedKeys(full, List.of(key("oldest")));
        List<Bytes> later = IntStream.range(1, EndedKeys.MOST)
                .mapToObj(i -> key("key " + i))
                .toList();
        full = full.withEndedKeys(full, later);
        Configuration next = KeyEndings.recorded(full, full.next().withClients(List.of(ADMIN)));

        assertThat(ChangeRules.violation(full, next)).isNull();
        assertThat(next.encode().length()).isLessThan(full.encode().length());
        assertThat(next.hasEnded(SHOP.key())).isTrue();
        assertThat(next.hasEnded(key("oldest"))).isFalse();
        assertThat(later).allMatch(next::hasEnded);
    }
}
