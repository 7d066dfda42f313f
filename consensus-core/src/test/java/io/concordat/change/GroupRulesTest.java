package io.concordat.change;

import static io.concordat.change.Clusters.first;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.change.internal.parts.GroupLimits;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupRulesTest {
    private final Configuration plain = first("raft", 3).withRevision(5);
    private final Configuration registered = plain.next().withType("tenant", "1");
    private final Configuration two = tenants(registered.next(), 0, 1, "acme", "globex");
    private final Configuration one = without(two.next(), "globex");

    private static Configuration tenants(Configuration next, long floor, int firstId, String... names) {
        return next.withGroups(
                IntStream.range(0, names.length)
                        .mapToObj(
                                i -> new GroupDefinition(firstId + i, names[i], List.of(), List.of("1"), next.epoch()))
                        .toList(),
                "tenant",
                floor);
    }

    private static Configuration without(Configuration next, String name) {
        return next.withoutGroups(List.of(next.group(name).orElseThrow()), 500);
    }

    @Test
    void onlyNewCodeNeedsAllVoters() {
        assertThat(ChangeRules.needsAllVoters(plain, registered)).isTrue();
        assertThat(ChangeRules.needsAllVoters(two, two.next().withType("tenant", "2")))
                .isTrue();
        assertThat(ChangeRules.needsAllVoters(
                        two, two.next().withGroup(new GroupDefinition(3, "own", List.of(), List.of("1"), 3))))
                .isTrue();
        assertThat(ChangeRules.needsAllVoters(registered, two)).isFalse();
        assertThat(ChangeRules.needsAllVoters(two, one)).isFalse();
        assertThat(ChangeRules.violation(registered, two)).isNull();
        assertThat(ChangeRules.violation(two, one)).isNull();
    }

    @Test
    void aNameReturnsWithANewNumberAndAboveTheOldIndexes() {
        assertThat(one.hasRemoved(2)).isTrue();
        assertThat(ChangeRules.violation(one, tenants(one.next(), 500, 2, "globex")))
                .contains("not used again");
        assertThat(ChangeRules.violation(one, tenants(one.next(), 499, 3, "globex")))
                .contains("after index 500");
        assertThat(ChangeRules.violation(one, tenants(one.next(), 500, 3, "globex")))
                .isNull();
    }

    @Test
    void theNameOfAGroupOfATypeNeverLeadsToTheDirectoryOfOtherStores() {
        for (String name : List.of(".", "..")) {
            assertThat(ChangeRules.violation(two, tenants(two.next(), 0, 3, name)))
                    .contains("cannot be the name");
        }
        assertThat(ChangeRules.violation(two, tenants(two.next(), 0, 3, "acme.com")))
                .isNull();
    }

    @Test
    void theFirstGroupStaysAndEveryGroupKeepsItsType() {
        assertThat(ChangeRules.violation(two, without(two.next(), "main"))).contains("cannot be removed");
        GroupDefinition acme = two.group("acme").orElseThrow();
        assertThat(ChangeRules.violation(two, two.next().withGroups(List.of(acme), "", 0)))
                .contains("keeps its type");
        assertThat(ChangeRules.violation(two, two.next().withGroup(acme.with(List.of(), List.of("2")))))
                .contains("the version of its type");
        assertThatThrownBy(() -> two.withoutType("tenant")).hasMessageContaining("still has groups");
        assertThat(without(one, "acme").withoutType("tenant").types()).isEmpty();
    }

    @Test
    void membersOfTheReleaseBeforeNeverSeeATypeOrARemoval() {
        Configuration old = plain.withRevision(4).withGroup(new GroupDefinition(1, "own", List.of(), List.of("1"), 0));
        assertThat(ChangeRules.violation(old, old.next().withType("tenant", "1")))
                .contains("engine revision 5");
        assertThat(ChangeRules.violation(old, without(old.next(), "own"))).contains("engine revision 5");
        assertThat(old.encode().toUtf8()).doesNotContain("groups.registry");
    }

    @Test
    void theRightsAndTheLimitOfAGroupEndWithIt() {
        Bytes key = Bytes.wrap(new byte[32]);
        Configuration restricted = two.withClients(
                        Stream.concat(two.clients().stream(), Stream.of(new EnrolledClient("shop", key, false)))
                                .toList())
                .withRights(key, List.of(Right.write("globex", "")))
                .withSetting(GroupLimits.BY_GROUP, "acme=2MiB, globex=3MiB");
        Configuration again = tenants(without(restricted.next(), "globex").next(), 500, 3, "globex");
        assertThat(again.rights(key)).as("restricted to nothing").contains(List.of());
        assertThat(GroupLimits.byGroup(again.settings())).containsOnlyKeys("acme");
    }

    @Test
    void aThousandGroupsWithTheLongestNamesFit() throws Exception {
        String[] names = IntStream.range(0, 1_000)
                .mapToObj(i -> "x".repeat(60) + (1_000 + i))
                .toArray(String[]::new);
        Configuration many = tenants(one.next(), RestoreFloor.MOST, 3, names);
        assertThat(ChangeRules.violation(one, many)).isNull();
        Configuration decoded = Configuration.decode(many.encode());
        GroupDefinition last = decoded.group(1_002).orElseThrow();
        assertThat(decoded.typeOf(last)).contains("tenant");
        assertThat(decoded.floorOf(last)).isEqualTo(RestoreFloor.MOST);
    }
}
