package io.concordat.node.internal.forming;

import io.concordat.bytes.Bytes;
import io.concordat.remote.internal.forming.FormingAnswer;
import io.concordat.remote.internal.forming.Peer;
import io.concordat.remote.internal.forming.Question;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node with an empty directory forms a cluster, adopts one, or waits. It has no clock and no I/O. The
 * node asks all other founders in rounds. Not thread-safe.
 *
 * <p>No founder has one cluster while another founder has a second one, whichever disks are lost:
 *
 * <ol>
 *   <li>Only the first founder forms, and only after all founders were empty in two rounds in a row, with the same
 *       keys. A key is lost with its directory, so there was a moment between the rounds at which no founder had a
 *       cluster.
 *   <li>A founder that answers the second round discards the answers to its own open round. They may come from a disk
 *       that was lost before that moment.
 *   <li>A node names a cluster only after it has stored it, and is never empty again under that key.
 * </ol>
 *
 * <p>Members that joined later are in no list. One that has sent a {@link Reminder} is asked too, and nothing is formed
 * until it answers that it is empty itself.
 */
final class FormingRules {

    private static final int MOST_WITNESSES = 16;

    private final List<String> founders;
    private final String self;
    private final FormingAnswer.Empty own;
    private final @Nullable Bytes cluster;

    /** All founders in their order, if they were empty in the previous round. */
    private @Nullable List<FormingAnswer.Empty> emptyBefore;

    /** The senders of reminders that are no founders, by name. */
    private final SortedMap<String, Peer> witnesses = new TreeMap<>();

    private boolean outdated;
    private boolean decided;

    /** The result of a round. */
    sealed interface Decision {}

    /** Ask again; at once if there is no reason. */
    record Wait(List<String> reasons) implements Decision {}

    /** Store a new cluster of these founders, which are in the order of the list. */
    record Form(List<FormingAnswer.Empty> founders) implements Decision {}

    /** Store this cluster, after joining it if it lacks this node's key. */
    record Adopt(FormingAnswer.Formed cluster) implements Decision {}

    /** {@code cluster} is the only one that this node may adopt; null also allows forming. */
    FormingRules(List<String> founders, String self, FormingAnswer.Empty own, @Nullable Bytes cluster) {
        this.founders = List.copyOf(founders);
        this.self = self;
        this.own = own;
        this.cluster = cluster;
    }

    /** Begins a round, and returns its questions. A decision that has not been stored is dropped. */
    List<Question> beginRound() {
        outdated = false;
        decided = false;
        return Stream.concat(others().stream(), witnesses.keySet().stream())
                .map(name -> new Question(self, name, emptyBefore != null))
                .toList();
    }

    /** The decision of the last round is not stored, so this node counts as empty again. */
    void dropDecision() {
        decided = false;
    }

    void remind(Reminder reminder) {
        String name = reminder.from().name();
        if (reminder.to().equals(self)
                && !name.equals(self)
                && !founders.contains(name)
                && (cluster == null || cluster.equals(reminder.cluster()))
                && (witnesses.size() < MOST_WITNESSES || witnesses.containsKey(name))) {
            outdated |= witnesses.put(name, reminder.from()) == null;
        }
    }

    /** Empty for a founder. */
    Optional<Peer> witness(String name) {
        return Optional.ofNullable(witnesses.get(name));
    }

    FormingAnswer answer(Question question) {
        if (!question.from().isEmpty() && !question.to().equals(self)) {
            return new FormingAnswer.None("the node at this address is called " + self, false);
        }
        if (decided) {
            return new FormingAnswer.None("it is about to start", false);
        }
        if (cluster != null) {
            return FormingAnswer.None.waitingFor(cluster);
        }
        outdated |= question.last();
        return own;
    }

    /** Ends the round. {@code answers} has one for each of its questions, by the name of the receiver. */
    Decision endRound(Map<String, FormingAnswer> answers) {
        List<FormingAnswer.Empty> before = emptyBefore;
        emptyBefore = null;
        Decision decision = outdated ? new Wait(List.of()) : decide(answers, before);
        decided = !(decision instanceof Wait);
        return decision;
    }

    private Decision decide(Map<String, FormingAnswer> answers, @Nullable List<FormingAnswer.Empty> before) {
        List<FormingAnswer.Formed> formed = new ArrayList<>();
        List<FormingAnswer.Empty> empty = new ArrayList<>(List.of(own));
        List<String> reasons = new ArrayList<>();
        for (String name : others()) {
            FormingAnswer answer = Objects.requireNonNull(answers.get(name));
            String obstacle = obstacle(answer);
            if (obstacle != null) {
                reasons.add(name + ": " + obstacle);
            } else if (answer instanceof FormingAnswer.Formed found) {
                formed.add(found);
            } else {
                empty.add((FormingAnswer.Empty) answer);
            }
        }
        for (String name : List.copyOf(witnesses.keySet())) {
            FormingAnswer answer = Objects.requireNonNull(answers.get(name));
            String obstacle = answer instanceof FormingAnswer.Empty ? null : obstacle(answer);
            if (obstacle != null) {
                reasons.add(name + ", which has had this node as a member: " + obstacle);
            } else if (answer instanceof FormingAnswer.Formed found) {
                formed.add(found);
            } else {
                witnesses.remove(name);
            }
        }
        if (!formed.isEmpty()) {
            return adopt(formed);
        }
        if (cluster != null) {
            reasons.add("no peer has cluster " + cluster.toHex());
        } else if (reasons.isEmpty() && !self.equals(founders.get(0))) {
            reasons.add("the first founder, " + founders.get(0) + ", has not formed the cluster yet");
        } else if (empty.stream().map(FormingAnswer.Empty::key).distinct().count() < empty.size()) {
            reasons.add("two founders have the same key; empty the directory that is a copy");
        } else if (reasons.isEmpty() && empty.equals(before)) {
            return new Form(List.copyOf(empty));
        } else if (reasons.isEmpty()) {
            emptyBefore = empty;
        }
        return new Wait(List.copyOf(reasons));
    }

    private static Decision adopt(List<FormingAnswer.Formed> formed) {
        List<String> ids = formed.stream()
                .map(each -> each.first().id().toHex())
                .distinct()
                .toList();
        return ids.size() > 1
                ? new Wait(List.of("the peers belong to the clusters " + ids + "; choose one with form.cluster-id"))
                : new Adopt(formed.stream()
                        .max(Comparator.comparingLong(each -> each.history().epoch()))
                        .orElseThrow());
    }

    private @Nullable String obstacle(FormingAnswer answer) {
        if (answer instanceof FormingAnswer.None none) {
            return none.reason();
        } else if (answer instanceof FormingAnswer.Formed formed) {
            return cluster == null || cluster.equals(formed.first().id())
                    ? null
                    : "it belongs to cluster " + formed.first().id().toHex();
        }
        Map<String, String> theirs = ((FormingAnswer.Empty) answer).terms();
        SortedSet<String> keys = new TreeSet<>(theirs.keySet());
        keys.addAll(own.terms().keySet());
        List<String> differences = keys.stream()
                .filter(key -> !Objects.equals(theirs.get(key), own.terms().get(key)))
                .map(key -> key + " is " + shown(theirs.get(key)) + " there and "
                        + shown(own.terms().get(key)) + " here")
                .toList();
        return differences.isEmpty() ? null : String.join(", ", differences);
    }

    private static String shown(@Nullable String value) {
        return value == null ? "the default" : "'" + value + "'";
    }

    private List<String> others() {
        return founders.stream().filter(name -> !name.equals(self)).toList();
    }
}
