package io.concordat.simulation.internal.invariants;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Right;
import io.concordat.change.internal.parts.Revisions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A decided change concerns exactly the groups whose rules it alters. That is judged here without their charters. */
record CharterInvariants(Checks checks, Configuration present, Configuration next) {

    /** {@code renewal}: the change alters nothing but the epoch. */
    void check(boolean renewal) {
        boolean concernsAll = renewal || present.epoch() == 0 || present.revision() < Revisions.CHARTERS;
        for (GroupDefinition group : next.groups()) {
            boolean touched =
                    concernsAll || group.id() == 0 || !rules(present, group).equals(rules(next, group));
            long expected = touched ? next.epoch() : present.epochOf(group.id());
            checks.require(
                    next.epochOf(group.id()) == expected,
                    touched ? "touched-groups-hand-over" : "untouched-groups-keep-their-epoch",
                    () -> next + " lists epoch " + next.epochOf(group.id()) + " for group " + group.id() + ", and not "
                            + expected);
        }
    }

    private static List<Object> rules(Configuration of, GroupDefinition group) {
        List<String> names = List.of(Right.EVERY_GROUP, group.name());
        List<?> keys = of.clients().stream()
                .flatMap(client -> {
                    Optional<List<Right>> own = of.rights(client.key()).map(all -> all.stream()
                            .filter(right -> names.contains(right.group()))
                            .toList());
                    return own.filter(List::isEmpty).isPresent() ? Stream.empty() : Stream.of(client, own);
                })
                .toList();
        return List.of(of.revision(), of.roster(), of.settings(), of.group(group.id()), keys);
    }
}
