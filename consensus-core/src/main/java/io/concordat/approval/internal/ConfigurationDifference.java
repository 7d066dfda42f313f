package io.concordat.approval.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.ApprovalRules;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.KeyEndings;
import io.concordat.change.internal.UpgradeRisks;
import io.concordat.change.internal.parts.ConfigurationEntries;
import io.concordat.change.internal.parts.EndedKeys;
import io.concordat.change.internal.parts.GroupEpochs;
import io.concordat.change.internal.parts.Threshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a change does, in words, as approvers and the members' audit lines show it. */
public final class ConfigurationDifference {
    private ConfigurationDifference() {}

    /**
     * One line of printable ASCII for each part that is added, changed or removed, and then warnings. Nothing that the
     * digest covers is left out: two successors of {@code present} with the same lines are equal. The wording is for
     * people, and may change.
     */
    public static List<String> between(Configuration present, Configuration next) {
        Map<String, String> before = ConfigurationFacts.of(present);
        Map<String, String> after = ConfigurationFacts.of(next);
        List<String> lines = new ArrayList<>();
        after.forEach((subject, fact) -> {
            String was = before.get(subject);
            if (!fact.equals(was)) {
                lines.add(
                        was == null
                                ? "add " + subject + ": " + fact
                                : "change " + subject + ": " + was + " -> " + fact);
            }
        });
        before.forEach((subject, fact) -> {
            if (!after.containsKey(subject)) {
                lines.add("remove " + subject + ": " + fact);
            }
        });
        EndedKeys ended = ConfigurationEntries.decode(next.texts()).ended();
        if (!ended.equals(
                ConfigurationEntries.decode(KeyEndings.recorded(present, next).texts())
                        .ended())) {
            lines.add("list the ended keys as " + ConfigurationFacts.quoted(ended.encode()));
        }
        if (!next.equals(next.after(present))) {
            GroupEpochs listed = ConfigurationEntries.decode(next.texts()).epochs();
            lines.add(
                    listed.equals(GroupEpochs.NONE) ? "hand over every group" : "hand over the groups as in " + listed);
        }
        Stream.of(
                        passedNames(present, next),
                        deletedData(present, next),
                        UpgradeRisks.between(present, next),
                        ofThreshold(present, next))
                .flatMap(List::stream)
                .forEach(warning -> lines.add("WARNING: " + warning));
        return List.copyOf(lines);
    }

    /** State machines identify their callers by name. A name that is free now may have had a key in the past. */
    private static List<String> passedNames(Configuration present, Configuration next) {
        Map<String, Bytes> holders = new TreeMap<>();
        present.clients().forEach(client -> holders.put(client.name(), client.key()));
        return next.clients().stream()
                .filter(client -> !client.name().isEmpty()
                        && Invitation.of(client).isEmpty()
                        && !client.key().equals(holders.get(client.name())))
                .map(client -> "the name " + ConfigurationFacts.quoted(client.name())
                        + (holders.containsKey(client.name()) ? " passes to another key, " : " goes to the key ")
                        + client.key().toHex() + ", with whatever state machines keep under that name")
                .toList();
    }

    private static List<String> deletedData(Configuration present, Configuration next) {
        return present.groups().stream()
                .filter(group -> next.group(group.id()).isEmpty())
                .map(group -> "all members delete the data of the group " + ConfigurationFacts.quoted(group.name()))
                .toList();
    }

    private static List<String> ofThreshold(Configuration present, Configuration next) {
        List<String> earlier = ApprovalRules.weaknesses(present);
        return Threshold.isJoint(present.settings()) && !Threshold.isJoint(next.settings())
                ? List.of("each administrator can then change the cluster alone")
                : ApprovalRules.weaknesses(next).stream()
                        .filter(weakness -> !earlier.contains(weakness))
                        .toList();
    }
}
