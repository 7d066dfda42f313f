package io.concordat.client.internal.routing;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.TransferTime;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends commands to the primary alone, and to all members when it is lost, refuses or does not answer in time
 * (OSDI'99 §4.1). The primary is the member that f+1 members name, so that one Byzantine member cannot attract all
 * commands. Confined to the client's loop.
 */
final class PrimaryFirst {
    private static final int NOBODY = 0;

    final int equal;
    private final Clock clock;
    final Supplier<Collection<GroupConnection>> members;
    private final WakeUp wakeUp;
    private final SortedMap<Integer, Integer> primaryNamedBy = new TreeMap<>();
    private final Map<Sending, Withheld> withheld = new LinkedHashMap<>();

    private record Sending(Bytes session, long first) {}

    /** A bundle that only {@code primary} has received so far, which may be {@link #NOBODY}. */
    private record Withheld(Frame frame, int primary, long until) {}

    /**
     * @param equal how many members must send the same answer, or name the same primary
     * @param members all connections, open or not
     */
    PrimaryFirst(int equal, Loop loop, Clock clock, Supplier<Collection<GroupConnection>> members) {
        this.equal = equal;
        this.clock = clock;
        this.members = members;
        this.wakeUp = new WakeUp(loop, clock, this::checkDeadlines);
    }

    /** A copy does not prolong the wait. Otherwise the backups might never learn that the primary ignores a bundle. */
    void send(Frame frame, Bytes session, long first, long aloneUntil) {
        Optional<GroupConnection> primary = primary();
        if (primary.isEmpty() || aloneUntil <= clock.monotonicNanos()) {
            toAllBut(0, frame);
            return;
        }
        Sending sending = new Sending(session, first);
        Withheld earlier = withheld.get(sending);
        long until = earlier == null ? aloneUntil : Math.min(earlier.until(), aloneUntil);
        withheld.put(sending, sentUnlessItOvertakes(sending, new Withheld(frame, NOBODY, until), primary.get()));
        wakeUp.by(until);
    }

    /**
     * The former primary passes its bundles on, which takes a while if they are large. The next one would refuse a
     * later bundle of their session that arrived first, and that bundle would then go to all members.
     */
    private Withheld sentUnlessItOvertakes(Sending sending, Withheld unsent, GroupConnection primary) {
        for (Map.Entry<Sending, Withheld> other : withheld.entrySet()) {
            Withheld kept = other.getValue();
            if (kept.primary() != primary.node()
                    && (kept.primary() == NOBODY || kept.frame().length() >= TransferTime.LEAST_MEASURED_BYTES)
                    && other.getKey().first() < sending.first()
                    && other.getKey().session().equals(sending.session())) {
                return unsent;
            }
        }
        primary.send(unsent.frame());
        return new Withheld(unsent.frame(), primary.node(), unsent.until());
    }

    private void sendWaiting() {
        primary()
                .ifPresent(present -> withheld.replaceAll((sending, kept) ->
                        kept.primary() == NOBODY ? sentUnlessItOvertakes(sending, kept, present) : kept));
    }

    /**
     * The answer to OPEN names the primary too, so that a large first bundle needs no copies. That to a keep-alive may
     * show that a withheld bundle waits at a former primary.
     */
    void received(int member, Answer.Control reply) {
        primaryNamedBy.put(member, reply.failure().leader());
        primary().ifPresent(present -> sendToOthers((sending, kept) -> kept.primary() != present.node()));
    }

    /** One member's answer names its primary. A refusal by the primary makes the bundle go to all members. */
    void received(int member, Answer.Results results) {
        primaryNamedBy.put(member, results.failure().leader());
        if (!results.failure().none()) {
            sendToOthers((sending, kept) -> kept.primary() == member
                    && sending.first() == results.first()
                    && sending.session().equals(results.session()));
        }
    }

    /** The commands have their results, so the other members need not receive them. */
    void decided(Answer.Results results) {
        if (results.failure().none()) {
            withheld.keySet()
                    .removeIf(sending -> sending.session().equals(results.session())
                            && sending.first() >= results.first()
                            && sending.first() - results.first()
                                    < results.outcomes().size());
            sendWaiting();
        }
    }

    void lost(int member) {
        primaryNamedBy.remove(member);
        sendToOthers((sending, kept) -> kept.primary() == member);
    }

    void discardWithheld() {
        withheld.clear();
    }

    private void checkDeadlines() {
        long now = clock.monotonicNanos();
        if (sendToOthers((sending, kept) -> kept.until() <= now)) {
            // The primary is used again when enough members name it in later answers.
            primaryNamedBy.clear();
        }
        withheld.values().forEach(kept -> wakeUp.by(kept.until()));
    }

    private boolean sendToOthers(BiPredicate<Sending, Withheld> which) {
        List<Withheld> due = new ArrayList<>();
        withheld.entrySet().removeIf(e -> which.test(e.getKey(), e.getValue()) && due.add(e.getValue()));
        due.forEach(kept -> toAllBut(kept.primary(), kept.frame()));
        sendWaiting();
        return !due.isEmpty();
    }

    void toAllBut(int node, Frame frame) {
        Predicate<GroupConnection> others = member -> member.open() && member.node() != node;
        members.get().stream().filter(others).forEach(member -> member.send(frame));
    }

    Optional<GroupConnection> primary() {
        return members.get().stream()
                .filter(member -> member.open() && votes(member.node()) >= equal)
                .findFirst();
    }

    private long votes(int node) {
        return primaryNamedBy.values().stream().filter(leader -> leader == node).count();
    }
}
