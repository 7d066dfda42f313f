package io.concordat.client.internal.survey;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.MemoryReport;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.client.ClientException;
import io.concordat.client.MemberProgress;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.RequestFailures;
import io.concordat.error.ErrorCode;
import io.concordat.memory.internal.ClusterMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the members report at one moment.
 *
 * @param history the epochs that were known when they were asked
 * @param failures the failures of the members without a report; WRONG_VERSION for one that cannot change
 */
public record Survey(
        EpochHistory history, SortedMap<Integer, NodeReport> reports, SortedMap<Integer, ClientException> failures) {
    /**
     * Asks all members, and again if they prove a later epoch. Runs and completes on the loop.
     *
     * @param learners the learners that are awaited like voters
     */
    public static CompletableFuture<Survey> take(ClientCore client, long graceNanos, IntPredicate learners) {
        EpochHistory history = client.history();
        return new Survey(history, new TreeMap<>(), new TreeMap<>())
                .ask(client, numbers(history.roster().members()), graceNanos, learners);
    }

    /** New reports of those members that have given one. */
    public CompletableFuture<Survey> again(ClientCore client, long graceNanos, IntPredicate learners) {
        return ask(client, reports.keySet(), graceNanos, learners);
    }

    private CompletableFuture<Survey> ask(
            ClientCore client, Collection<Integer> nodes, long graceNanos, IntPredicate learners) {
        Predicate<SortedMap<Integer, NodeReport>> enough =
                answers -> client.history() != history || isQuorum(roster(), answers.keySet());
        return new Poll<NodeReport>(client.context.loop, nodes)
                .awaiting(learners.or(votersOf(roster())))
                .ask(node -> report(client, node), enough, graceNanos)
                .thenCompose(poll -> {
                    if (client.history() != history) {
                        return take(client, graceNanos, learners);
                    }
                    SortedMap<Integer, ClientException> all = new TreeMap<>(failures);
                    all.putAll(poll.failures);
                    return CompletableFuture.completedFuture(new Survey(history, poll.answers, all));
                });
    }

    /** Also learns the epochs that {@code node} can prove. Runs and completes on the loop. */
    public static CompletableFuture<NodeReport> report(ClientCore client, int node) {
        CompletableFuture<Boolean> changes = client.epoch() > 0
                ? CompletableFuture.completedFuture(true)
                : client.follower().refresh(node).thenApply(status -> status.getChanges());
        return changes.thenCompose(can -> {
                    if (!can) {
                        throw new ClientException(
                                ErrorCode.WRONG_VERSION,
                                "its configuration cannot change, because it runs a protocol that is not built in");
                    }
                    return client.operation(node, NodeOperations.REPORT, Bytes.EMPTY);
                })
                .thenCompose(answer -> {
                    answer.failure().orThrow();
                    NodeReport report = decode(node, answer.payload());
                    return client.follower()
                            .catchUp(node, report.configuration().epoch())
                            .thenApply(done -> report);
                });
    }

    private static NodeReport decode(int node, Bytes payload) {
        try {
            NodeReport report = NodeReport.decode(new ByteReader(payload));
            if (report.node() != node) {
                throw new MalformedException("the report belongs to node " + report.node());
            }
            return report;
        } catch (MalformedException e) {
            throw new ClientException(ErrorCode.MALFORMED, "its report cannot be read: " + e.getMessage());
        }
    }

    public static List<Integer> numbers(List<ClusterMember> members) {
        return members.stream().map(ClusterMember::node).toList();
    }

    public static IntPredicate votersOf(Roster roster) {
        return node -> roster.voter(node).isPresent();
    }

    public static boolean isQuorum(Roster roster, Collection<Integer> nodes) {
        return nodes.stream().filter(node -> roster.voter(node).isPresent()).count() >= roster.quorum();
    }

    public Roster roster() {
        return history.roster();
    }

    /** The certified configuration. Epoch 0 has none, so there it is what the most voters have in their files. */
    public Configuration configuration() {
        Configuration certified = history.configuration();
        if (certified != null) {
            return certified;
        }
        List<Configuration> first = reports.values().stream()
                .map(NodeReport::configuration)
                .filter(each -> history.epoch() == 0 && each.epoch() == 0)
                .toList();
        Configuration common = first.stream()
                .max(Comparator.comparingLong(each -> alike(first, each)))
                .filter(each -> alike(first, each) >= roster().oneCorrect())
                .orElseThrow(this::tooFewReports);
        if (!common.roster().membership(0).equals(roster().membership(0))
                || !common.roster().protocol().equals(roster().protocol())) {
            throw new ClientException(
                    ErrorCode.WRONG_CONFIGURATION,
                    "the members that the nodes report differ from those in this client's cluster.toml");
        }
        return common.withRoster(new Roster(
                roster().protocol(),
                common.roster().members().stream().map(this::addressed).toList()));
    }

    private static long alike(List<Configuration> all, Configuration one) {
        return all.stream().filter(other -> difference(one, other) == null).count();
    }

    /** In epoch 0, two nodes may use different addresses for a third one. The most common one counts, else its own. */
    private ClusterMember addressed(ClusterMember member) {
        List<ClusterMember> seen = reports.values().stream()
                .sorted(Comparator.comparing(report -> report.node() != member.node()))
                .flatMap(report -> report.configuration().roster().voter(member.node()).stream())
                .filter(each -> each.key().equals(member.key()))
                .toList();
        return seen.stream()
                .max(Comparator.comparingLong(
                        each -> seen.stream().filter(each::equals).count()))
                .orElse(member);
    }

    /** What differs between the files of two nodes, apart from addresses; null if nothing does. */
    public static @Nullable String difference(Configuration one, Configuration other) {
        if (!one.clients().equals(other.clients())) {
            return "other client keys";
        }
        if (!one.settings().equals(other.settings())) {
            return "other settings";
        }
        if (!one.groups().equals(other.groups()) || one.revision() != other.revision()) {
            return "other groups or versions";
        }
        boolean same = one.roster().membership(0).equals(other.roster().membership(0))
                && one.roster().protocol().equals(other.roster().protocol());
        // The first change builds on this configuration, so a part that one node adds would be in no difference.
        if (!same
                || !numbers(one.roster().members())
                        .equals(numbers(other.roster().members()))) {
            return "other members";
        }
        return one.withRoster(other.roster()).equals(other.withRoster(other.roster()))
                ? null
                : "other rights, types or numbers";
    }

    /** With the code of a refusal that a correct member has given, else NO_QUORUM. */
    public ClientException tooFewReports() {
        return new ClientException(
                agreedRefusal(failures, roster(), ErrorCode.NO_QUORUM),
                "too few members have reported their state" + listed(failures, history));
    }

    public static ErrorCode agreedRefusal(Map<Integer, ClientException> failures, Roster roster, ErrorCode otherwise) {
        // At the address of a learner that has not joined, its predecessor may answer with another key.
        List<ErrorCode> refusals = failures.entrySet().stream()
                .filter(each -> roster.voter(each.getKey()).isPresent())
                .map(Map.Entry::getValue)
                .filter(RequestFailures::isFinal)
                .map(ClientException::code)
                .toList();
        return refusals.size() >= roster.oneCorrect() ? refusals.get(0) : otherwise;
    }

    /** Each reason once, with its nodes. */
    public static String listed(Map<Integer, ClientException> failures, EpochHistory history) {
        Map<String, List<String>> byReason = new LinkedHashMap<>();
        failures.forEach((node, failure) -> byReason.computeIfAbsent(
                        RequestFailures.reason(failure), reason -> new ArrayList<>())
                .add(MemberNames.shown(history, node)));
        StringBuilder text = new StringBuilder();
        byReason.forEach(
                (reason, nodes) -> text.append(nodes.size() == 1 ? "; node " + nodes.get(0) : "; nodes " + nodes)
                        .append(": ")
                        .append(reason));
        return text.toString();
    }

    public ClusterMemory memory() {
        Map<Integer, MemoryReport> answers = new TreeMap<>();
        reports.forEach((node, report) -> answers.put(node, report.memory()));
        return new ClusterMemory(roster(), answers);
    }

    /** The highest value that a correct voter has reached. */
    public long reached(ToLongFunction<NodeReport> value) {
        List<Long> values = reports.values().stream()
                .filter(report -> roster().voter(report.node()).isPresent())
                .map(value::applyAsLong)
                .sorted(Comparator.reverseOrder())
                .toList();
        return values.isEmpty() ? 0 : values.get(Math.min(values.size(), roster().oneCorrect()) - 1);
    }

    public static long applied(NodeReport report, int group) {
        NodeReport.Progress progress = report.groups().get(group);
        return progress == null ? 0 : Math.max(0, progress.appliedIndex());
    }

    /** A log that continues above its floor has no batches below it. Early releases did not raise the indexes. */
    private long lag(NodeReport report, int group, long floor) {
        long newest = reached(each -> applied(each, group));
        return Math.max(0, newest - Math.max(applied(report, group), newest > floor ? floor : 0));
    }

    public MemberProgress progress(ClusterMember member) {
        NodeReport report = reports.get(member.node());
        if (report == null) {
            ClientException failure = failures.get(member.node());
            boolean old = failure != null && failure.code() == ErrorCode.WRONG_VERSION;
            return new MemberProgress(
                    member, old ? 0 : -1, -1, failure == null ? "not asked" : RequestFailures.reason(failure));
        }
        Configuration certified = history.configuration();
        Configuration known = certified == null ? report.configuration() : certified;
        long lag = known.groups().stream()
                .mapToLong(group ->
                        lag(report, group.id(), Math.max(RestoreFloor.of(known.settings()), known.floorOf(group))))
                .sum();
        String waiting = report.groups().values().stream()
                .map(NodeReport.Progress::waiting)
                .filter(why -> !why.isEmpty())
                .findFirst()
                .orElse("");
        return new MemberProgress(member, report.configuration().epoch(), lag, RequestFailures.shortened(waiting));
    }
}
