package io.concordat.client.internal.change;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.change.internal.parts.GroupRegistry;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.internal.survey.Survey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The edits that add and remove groups. Each gets the present configuration with the number of the next epoch. */
public final class GroupEdits {
    /** A group runs on until its removal is decided. It executes far fewer batches than this meanwhile. */
    private static final long BATCHES_UNTIL_REMOVED = 100_000;

    private GroupEdits() {}

    /** A group of services, or without any that of the machine with its name. */
    public static Configuration added(Configuration next, String name, List<String> services, CommonVersions versions) {
        GroupDefinition known = next.group(name).orElse(null);
        if (known != null) {
            if (!known.services().containsAll(services)) {
                throw new IllegalArgumentException(
                        "the group '" + name + "' already exists, but lacks some of the services " + services);
            }
            return next;
        }
        requireName(name);
        List<String> mounted = services.stream().distinct().toList();
        List<String> chosen = mounted.isEmpty()
                ? List.of(versions.ofMachine(name, null))
                : mounted.stream().map(each -> versions.ofService(each, null)).toList();
        return next.withGroup(new GroupDefinition(next.lastGroup() + 1, name, mounted, chosen, next.epoch()));
    }

    /** Groups of a type, which is registered if it is not yet. */
    public static Configuration created(Configuration next, String type, List<String> names, CommonVersions versions) {
        if (!GroupRegistry.isName(type)) {
            throw new IllegalArgumentException(
                    "'" + type + "' cannot be the name of a type; " + GroupRegistry.NAME_RULE);
        }
        String version = next.types().containsKey(type) ? next.types().get(type) : versions.ofType(type, null);
        List<GroupDefinition> added = new ArrayList<>();
        for (String name : new LinkedHashSet<>(names)) {
            requireName(name);
            GroupDefinition known = next.group(name).orElse(null);
            if (known == null) {
                int id = next.lastGroup() + 1 + added.size();
                added.add(new GroupDefinition(id, name, List.of(), List.of(version), next.epoch()));
            } else if (next.typeOf(known).filter(type::equals).isEmpty()) {
                throw new IllegalArgumentException(
                        "the group '" + name + "' already exists, and is not of the type '" + type + "'");
            }
        }
        return next.withType(type, version).withGroups(added, type, 0);
    }

    private static void requireName(String name) {
        if (!GroupRegistry.isName(name)) {
            throw new IllegalArgumentException(
                    "'" + name + "' cannot be the name of a group; " + GroupRegistry.NAME_RULE);
        }
    }

    /** For one change. It removes the groups that it first finds, and no later ones with the same names. */
    public static BiFunction<Configuration, Survey, Configuration> removal(List<String> names) {
        return new BiFunction<>() {
            private @Nullable List<Integer> meant;

            @Override
            public Configuration apply(Configuration next, Survey survey) {
                if (meant == null) {
                    meant = names.stream()
                            .flatMap(name -> next.group(name).stream())
                            .map(GroupDefinition::id)
                            .toList();
                }
                return without(next, meant, survey);
            }
        };
    }

    private static Configuration without(Configuration next, List<Integer> numbers, Survey survey) {
        List<GroupDefinition> groups =
                numbers.stream().flatMap(id -> next.group(id).stream()).toList();
        long reached = groups.stream()
                .mapToLong(group ->
                        Math.max(next.floorOf(group), survey.reached(report -> Survey.applied(report, group.id()))))
                .max()
                .orElse(0);
        return next.withoutGroups(groups, reached + BATCHES_UNTIL_REMOVED);
    }

    /**
     * Gives the new groups of {@code next} their floor, if an earlier group may have had the name of one. As in a
     * restore it is the clock, which runs faster than any index or fence.
     */
    public static Configuration withFloors(Configuration next, Survey survey, long nowMillis) {
        long ofCopy = Math.min(RestoreFloor.MOST, survey.reached(NodeReport::copyFloor));
        long least = Math.max(Math.max(next.groupFloor(), RestoreFloor.of(next.settings())), ofCopy);
        if (least == 0 || next.revision() < Revisions.GROUP_TYPES) {
            return next;
        }
        Map<String, List<GroupDefinition>> byType = next.groups().stream()
                .filter(group -> group.since() == next.epoch() && next.floorOf(group) == 0)
                .collect(Collectors.groupingBy(
                        group -> next.typeOf(group).orElse(""), TreeMap::new, Collectors.toList()));
        Configuration result = next;
        for (Map.Entry<String, List<GroupDefinition>> each : byType.entrySet()) {
            result = result.withGroups(each.getValue(), each.getKey(), Math.max(least, nowMillis * 1_000));
        }
        return result;
    }
}
