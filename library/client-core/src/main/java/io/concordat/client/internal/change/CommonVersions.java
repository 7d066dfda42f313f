package io.concordat.client.internal.change;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.parts.Abilities;
import io.concordat.client.ClientException;
import io.concordat.client.UpgradePlan;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses the newest code that all voters report. A voter without a report checks the choice when it is asked. */
public final class CommonVersions {
    private final SortedMap<Integer, Abilities> voters = new TreeMap<>();
    private final Survey survey;

    public CommonVersions(Survey survey) {
        this.survey = survey;
        for (NodeReport report : survey.reports().values()) {
            if (survey.roster().voter(report.node()).isPresent()) {
                voters.put(report.node(), report.abilities());
            }
        }
    }

    /** Throws unless every voter has reported, because a silent one may have any versions. */
    public static UpgradePlan plan(Survey survey, boolean force) {
        SortedMap<Integer, ClientException> missing = new TreeMap<>(survey.failures());
        missing.keySet().removeIf(node -> survey.roster().voter(node).isEmpty());
        CommonVersions common = new CommonVersions(survey);
        if (common.voters.size() < survey.roster().voters().size()) {
            boolean old = missing.values().stream().anyMatch(failure -> failure.code() == ErrorCode.WRONG_VERSION);
            throw new ClientException(
                    old ? ErrorCode.WRONG_VERSION : ErrorCode.NO_QUORUM,
                    "an upgrade needs the reports of all voters" + Survey.listed(missing, survey.history()));
        }
        Configuration present = survey.configuration();
        return common.plan(present, force);
    }

    /** By the voters that have reported. With {@code force}, {@link Objections} do not count. */
    public UpgradePlan plan(Configuration present, boolean force) {
        Configuration newest = newest(present);
        if (force) {
            return new UpgradePlan(present, newest, lacking(present));
        }
        Objections objections = new Objections(survey, present.revision());
        return new UpgradePlan(
                present,
                newest.withRevision(objections.permitted(newest)),
                Stream.concat(lacking(present).stream(), objections.against(newest).stream())
                        .toList());
    }

    /** No version goes back. */
    private Configuration newest(Configuration present) {
        int revision =
                voters.values().stream().mapToInt(Abilities::revision).min().orElse(0);
        Configuration next = present.withRevision(Math.max(revision, present.revision()));
        for (Map.Entry<String, String> type : present.types().entrySet()) {
            next = next.withType(type.getKey(), ofType(type.getKey(), type.getValue()));
        }
        for (GroupDefinition group : withoutType(present)) {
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

    private static List<GroupDefinition> withoutType(Configuration present) {
        return present.groups().stream()
                .filter(group -> present.typeOf(group).isEmpty())
                .toList();
    }

    /** A sentence for each revision and version that is newer than the active one, and that only some voters have. */
    private List<String> lacking(Configuration present) {
        SortedSet<String> sentences = new TreeSet<>();
        for (Abilities voter : voters.values()) {
            List<Integer> without = without(other -> other.revision() >= voter.revision());
            if (voter.revision() > present.revision() && !without.isEmpty()) {
                sentences.add(sentence("engine revision " + voter.revision(), without));
            }
        }
        present.types()
                .forEach((type, version) -> sentences.addAll(
                        heldBack(type, each -> each.machines().getOrDefault(type, List.of()), version)));
        for (GroupDefinition group : withoutType(present)) {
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
            List<Integer> without = without(voter -> versions.apply(voter).contains(version));
            if (!without.isEmpty()) {
                sentences.add(sentence("version " + version + " of '" + name + "'", without));
            }
        }
        return sentences;
    }

    private List<Integer> without(Predicate<Abilities> has) {
        return voters.entrySet().stream()
                .filter(voter -> !has.test(voter.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private String sentence(String what, List<Integer> without) {
        List<String> shown = without.stream()
                .map(node -> MemberNames.shown(survey.history(), node))
                .toList();
        return what + " is not active: the nodes " + shown + " do not have it";
    }

    /** {@code present} is null for a service that does not run yet. */
    public String ofService(String name, @Nullable String present) {
        return newest("the service '" + name + "'", each -> each.services().getOrDefault(name, List.of()), present);
    }

    public String ofMachine(String group, @Nullable String present) {
        return newest(
                "a state machine for the group '" + group + "'",
                each -> each.machines().getOrDefault(group, List.of()),
                present);
    }

    public String ofType(String type, @Nullable String present) {
        return newest("the type '" + type + "'", each -> each.machines().getOrDefault(type, List.of()), present);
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
