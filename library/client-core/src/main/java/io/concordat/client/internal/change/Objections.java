package io.concordat.client.internal.change;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.Objection;
import io.concordat.client.internal.survey.Survey;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.text.internal.Logs;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The voters' {@link Objection}s that hold an engine revision back. One counts only against the version that has caused
 * it, and only if a correct voter is among those that make it.
 */
final class Objections {
    private static final int LONGEST_CAUSE = 400;

    private final Survey survey;
    private final int active;

    Objections(Survey survey, int activeRevision) {
        this.survey = survey;
        this.active = activeRevision;
    }

    /** The newest revision, up to that of {@code wanted}, under which its versions would keep working. */
    int permitted(Configuration wanted) {
        int revision = wanted.revision();
        while (revision > active && !against(wanted.withRevision(revision)).isEmpty()) {
            revision--;
        }
        return revision;
    }

    /** A sentence for each group that holds the revision of {@code wanted} back. */
    List<String> against(Configuration wanted) {
        SortedMap<Integer, SortedMap<Integer, Objection>> byGroupAndNode = new TreeMap<>();
        for (NodeReport report : survey.reports().values()) {
            for (Objection objection : report.objections()) {
                if (survey.roster().voter(report.node()).isPresent() && concerns(objection, wanted)) {
                    byGroupAndNode
                            .computeIfAbsent(objection.group(), same -> new TreeMap<>())
                            .put(report.node(), objection);
                }
            }
        }
        List<String> sentences = new ArrayList<>();
        byGroupAndNode.forEach((group, byNode) -> {
            if (byNode.size() >= survey.roster().oneCorrect()) {
                sentences.add(sentence(wanted.revision(), wanted.group(group).orElseThrow(), byNode));
            }
        });
        return sentences;
    }

    private boolean concerns(Objection objection, Configuration wanted) {
        // A move to disk runs the same code.
        List<String> same = List.of(objection.version(), objection.version() + MachineOnDisk.SUFFIX);
        return objection.revision() > active
                && objection.revision() <= wanted.revision()
                && wanted.group(objection.group()).stream()
                        .flatMap(group -> group.versions().stream())
                        .anyMatch(same::contains);
    }

    private String sentence(int revision, GroupDefinition group, SortedMap<Integer, Objection> byNode) {
        List<String> nodes = byNode.keySet().stream()
                .map(node -> MemberNames.shown(survey.history(), node))
                .toList();
        List<String> causes = byNode.values().stream()
                .map(objection -> Logs.oneLine(objection.cause(), LONGEST_CAUSE))
                .distinct()
                .toList();
        return "engine revision " + revision + " is not active: it refuses what version "
                + String.join(", ", group.versions()) + " of '" + group.name() + "' has done at the nodes " + nodes
                + " (" + String.join(" ", causes) + ")";
    }
}
