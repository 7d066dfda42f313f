package io.concordat.node.internal.http;

import io.concordat.api.internal.StatusConditions;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.CertificateWarnings;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.Redundancy;
import io.concordat.node.internal.json.Json;
import io.concordat.node.internal.meters.DiskSpace;
import io.concordat.transport.wire.CertificateWire.CertificateStatus;
import io.concordat.transport.wire.ClientWire.StatusReply;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What the status page shows, as JSON. A Byzantine member may report anything, so its texts are cut, and no single
 * report decides the lag of others.
 */
record Overview(
        int self,
        Configuration configuration,
        List<MemberReport> reports,
        Map<String, LoadHistory> histories,
        DiskSpace disk) {
    private static final int LONGEST_TEXT = 300;
    private static final int LONGEST_WORD = 24;
    private static final int MOST_CONDITIONS = 8;

    /** {@code nanos}: the present time of the clock of the histories. */
    Map<String, Object> toJson(long nanos) {
        List<Map<String, Object>> groups = new ArrayList<>();
        for (MemberReport report : reports) {
            if (report.node() == self && report.status() != null) {
                groups.add(group(report.group(), report.status(), nanos));
            }
        }
        Roster roster = configuration.roster();
        Map<String, Object> json = Json.object("node", self, "epoch", configuration.epoch());
        json.put("protocol", roster.protocol());
        Redundancy.quorum(roster).ifPresent(quorum -> json.put("quorum", quorum));
        json.put("warnings", warnings());
        json.put("disk", Json.object("free", disk.free(), "total", disk.total(), "reserve", disk.reserve()));
        json.put("groups", groups);
        return json;
    }

    private Map<String, Object> group(String name, StatusReply own, long nanos) {
        List<MemberReport> ofGroup =
                reports.stream().filter(report -> report.group().equals(name)).toList();
        long committed = ofGroup.stream()
                .map(MemberReport::status)
                .filter(Objects::nonNull)
                .map(StatusReply::getCommitIndex)
                .sorted(Comparator.reverseOrder())
                .skip(configuration.roster().oneCorrect() - 1L)
                .findFirst()
                .orElse(own.getCommitIndex());
        Map<String, Object> group = Json.object("name", name, "leader", own.getLeader(), "term", own.getTerm());
        redundancy(ofGroup).spareVoters().ifPresent(spare -> group.put("spareVoters", spare));
        group.put("stateBytes", own.getStateBytes());
        group.put("stateLimitBytes", own.getStateLimitBytes());
        group.put("storeBytes", own.getStoreBytes());
        group.put("firstIndex", own.getFirstIndex());
        group.put("lastIndex", own.getLastIndex());
        group.put("snapshotIndex", own.getSnapshotIndex());
        group.put(
                "members",
                configuration.roster().members().stream()
                        .map(member -> member(member, ofGroup, committed))
                        .toList());
        LoadHistory history = histories.get(name);
        group.put("samples", history == null ? List.of() : samples(history, nanos));
        return group;
    }

    private Redundancy redundancy(List<MemberReport> ofGroup) {
        Map<Integer, Set<String>> conditions = new TreeMap<>();
        for (MemberReport report : ofGroup) {
            StatusReply status = report.status();
            if (status != null) {
                conditions.put(report.node(), StatusConditions.againstItsVote(status));
            }
        }
        return new Redundancy(configuration.roster(), conditions);
    }

    /** Seconds before now, commands per second, milliseconds of a request and of a synced write. */
    private static List<List<Double>> samples(LoadHistory history, long nanos) {
        return history.samples().stream()
                .map(at -> List.of((nanos - at.nanos()) / 1e9, at.commands(), at.requestMillis(), at.syncMillis()))
                .toList();
    }

    private static Map<String, Object> member(ClusterMember member, List<MemberReport> ofGroup, long committed) {
        Map<String, Object> json = Json.object("node", member.node(), "name", member.name(), "voter", member.voter());
        json.put("address", NetUtil.toSocketAddressString(member.host(), member.peerPort()));
        MemberReport report = ofGroup.stream()
                .filter(each -> each.node() == member.node())
                .findFirst()
                .orElse(null);
        StatusReply status = report == null ? null : report.status();
        if (status == null) {
            json.put("state", report == null ? "asking" : "unreachable");
            return json;
        }
        long applied = Math.max(0, status.getAppliedIndex());
        json.put("state", status.getConditionsCount() == 0 ? "ready" : "not ready");
        json.put("role", cut(status.getRole(), LONGEST_WORD));
        json.put("epoch", status.getEpoch());
        json.put("appliedIndex", applied);
        json.put("lag", Math.max(applied, committed) - applied);
        return json;
    }

    private List<String> warnings() {
        Set<String> warnings = new LinkedHashSet<>();
        Map<Integer, String> unreachable = new TreeMap<>();
        SortedMap<Integer, CertificateStatus> certificates = new TreeMap<>();
        for (MemberReport report : reports) {
            StatusReply status = report.status();
            if (status == null) {
                unreachable.putIfAbsent(report.node(), cut(report.error(), LONGEST_TEXT));
            } else {
                addWarnings(report, status, warnings);
                if (status.hasCertificates()) {
                    certificates.putIfAbsent(report.node(), status.getCertificates());
                }
            }
        }
        for (int node : certificates.keySet()) {
            CertificateWarnings.of(node, certificates)
                    .forEach(text -> warnings.add("Node " + shown(node) + ": " + text));
        }
        if (disk.low()) {
            warnings.add("Node " + shown(self) + " has less than twice disk.reserve free. Free space on its disk.");
        }
        if (!configuration.settings().flag("tls", true)) {
            warnings.add(
                    "The cluster is insecure: every process that reaches its ports can act as any node or client.");
        }
        List<String> all = new ArrayList<>();
        unreachable.forEach((node, why) -> all.add("Node " + shown(node) + " does not answer: " + why));
        reports.stream()
                .collect(Collectors.groupingBy(MemberReport::group, TreeMap::new, Collectors.toList()))
                .forEach((group, ofGroup) -> {
                    // Members that have not been asked yet are not missing.
                    if (ofGroup.size() >= configuration.roster().voters().size()) {
                        redundancy(ofGroup).warning(group).ifPresent(all::add);
                    }
                });
        all.addAll(warnings);
        return all;
    }

    private String shown(int node) {
        return configuration.roster().member(node).map(MemberNames::shown).orElse(Integer.toString(node));
    }

    private void addWarnings(MemberReport report, StatusReply status, Set<String> warnings) {
        String where = "Node " + shown(report.node()) + ", group " + report.group() + ": ";
        StatusConditions.of(status).entrySet().stream()
                .limit(MOST_CONDITIONS)
                .map(each -> cut(each.getKey(), LONGEST_WORD) + ": " + cut(each.getValue(), LONGEST_TEXT))
                .forEach(condition -> warnings.add(where + condition));
        if (report.node() == self && !status.getStateWarning().isEmpty()) {
            warnings.add(status.getStateWarning());
        }
        if (status.getTimersOverdueMillis() > 0) {
            warnings.add(where + "a failure of the state machine holds up all its timers. Read the node's log.");
        }
        if (status.getByzantineReports() > 0) {
            warnings.add(where + "it has received contradictory messages from a member. Run concordat evidence ls.");
        }
        if (!status.getSync()) {
            warnings.add("Node " + shown(report.node()) + " runs with log.sync=false: a power cut may lose commands.");
        }
    }

    private static String cut(String text, int longest) {
        return text.length() <= longest ? text : text.substring(0, longest) + "...";
    }
}
