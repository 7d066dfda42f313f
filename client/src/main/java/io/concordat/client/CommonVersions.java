package io.concordat.client;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.Abilities;
import io.concordat.change.internal.NodeReport;
import io.concordat.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Chooses the newest code that all voters report. A voter without a report checks the choice when it is asked. */
final class CommonVersions {
    private final SortedMap<Integer, Abilities> voters = new TreeMap<>();

    CommonVersions(Survey survey) {
        for (NodeReport report : survey.reports().values()) {
            if (survey.roster().voter(report.node()).isPresent()) {
                voters.put(report.node(), report.abilities());
            }
        }
    }

    /** No version goes back. */
    Configuration upgraded(Configuration present) {
        int revision =
                voters.values().stream().mapToInt(Abilities::revision).min().orElse(0);
        Configuration next = present.withRevision(Math.max(revision, present.revision()));
        for (GroupDefinition group : present.groups()) {
            List<String> versions = new ArrayList<>();
            for (int i = 0; i < group.versions().size(); i++) {
                String now = group.versions().get(i);
                versions.add(
                        group.services().isEmpty()
                                ? ofMachine(group.name(), now)
                                : ofService(group.services().get(i), now));
            }
            next = next.withGroup(group.with(group.services(), versions));
        }
        return next;
    }

    /** A sentence for each version that is newer than the active one, and that only some voters have. */
    List<String> heldBack(Configuration present) {
        SortedSet<String> sentences = new TreeSet<>();
        for (GroupDefinition group : present.groups()) {
            for (int i = 0; i < group.versions().size(); i++) {
                boolean machine = group.services().isEmpty();
                String name = machine ? group.name() : group.services().get(i);
                sentences.addAll(heldBack(
                        name,
                        each -> (machine ? each.machines() : each.services()).getOrDefault(name, List.of()),
                        group.versions().get(i)));
            }
        }
        return List.copyOf(sentences);
    }

    private List<String> heldBack(String name, Function<Abilities, List<String>> versions, String present) {
        List<String> newer = voters.values().stream()
                .map(versions)
                .flatMap(own -> own.stream().skip(own.indexOf(present) + 1L))
                .toList();
        List<String> sentences = new ArrayList<>();
        for (String version : newer) {
            List<Integer> without = voters.entrySet().stream()
                    .filter(voter -> !versions.apply(voter.getValue()).contains(version))
                    .map(Map.Entry::getKey)
                    .toList();
            if (!without.isEmpty()) {
                sentences.add("version " + version + " of '" + name + "' is not active: the nodes " + without
                        + " do not have it");
            }
        }
        return sentences;
    }

    /** {@code present} is null for a service that does not run yet. */
    String ofService(String name, @Nullable String present) {
        return newest("the service '" + name + "'", each -> each.services().getOrDefault(name, List.of()), present);
    }

    String ofMachine(String group, @Nullable String present) {
        return newest(
                "a state machine for the group '" + group + "'",
                each -> each.machines().getOrDefault(group, List.of()),
                present);
    }

    private String newest(String what, Function<Abilities, List<String>> versions, @Nullable String present) {
        SortedMap<Integer, List<String>> byNode = new TreeMap<>();
        voters.forEach((node, abilities) -> byNode.put(node, versions.apply(abilities)));
        List<String> candidates = byNode.values().stream().findFirst().orElse(List.of());
        for (int i = candidates.size() - 1; i >= 0; i--) {
            String candidate = candidates.get(i);
            if (byNode.values().stream()
                    .allMatch(own -> own.indexOf(candidate) > (present == null ? -1 : own.indexOf(present)))) {
                return candidate;
            }
        }
        if (present != null) {
            return present;
        }
        List<Integer> without = byNode.keySet().stream()
                .filter(node -> byNode.getOrDefault(node, List.of()).isEmpty())
                .toList();
        throw new ClientException(
                ErrorCode.WRONG_VERSION,
                without.isEmpty()
                        ? "the voters have no common version of " + what + "; by node: " + byNode
                        : "the nodes " + without + " do not have " + what + "; restart them with its code first");
    }
}
