package io.concordat.pbft;

import io.concordat.batch.Bundle;
import io.concordat.config.Settings;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** A group with one client that keeps sending requests to all members, over wires that can delay messages. */
final class BusyGroup {
    static final long NEVER = 1_000_000;
    private static final long MILLI = 1_000_000;

    final TestGroup group;
    /** The last member, which must be correct. */
    final TestMember witness;

    long thinkMillis = 200;
    /** If not, the primary gets a request only when a backup forwards it. */
    boolean reachesPrimary = true;

    int answers;
    private final SortedMap<Long, List<Flight>> delayed = new TreeMap<>();
    private final SortedMap<Long, Long> millisByView = new TreeMap<>();
    private Bundle waiting;
    private long proposedIn;
    private long nextAt;
    private int seen;

    BusyGroup(TestGroup group, Map<String, String> settings) {
        this.group = group;
        this.witness = group.member(group.all.size());
        group.settle();
        for (TestMember member : group.all) {
            member.settings = Settings.of(settings);
            member.crash();
            member.start();
        }
        group.settle();
    }

    static boolean isProposal(Flight flight) {
        return flight.message() instanceof PrePrepare;
    }

    void delay(ToLongFunction<Flight> millis) {
        group.lose(flight -> millis.applyAsLong(flight) > 0
                && delayed.computeIfAbsent(group.now + millis.applyAsLong(flight) * MILLI, at -> new ArrayList<>())
                        .add(flight));
    }

    void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            while (!delayed.isEmpty() && delayed.firstKey() <= group.now) {
                delayed.remove(delayed.firstKey()).forEach(group::deliver);
            }
            request();
            group.settle();
            group.pass(10);
            millisByView.merge(witness.view(), 10L, Long::sum);
        }
    }

    /** Meanwhile {@code node}, which must be down, tells each primary that it has lost its state and waits alone. */
    void passWithPretendedLosses(int node, long millis) {
        for (long passed = 0; passed < millis; passed += 100) {
            int primary = witness.protocol.status().leader();
            if (primary != 0) {
                group.deliver(new Flight(node, primary, new Beat(0, 1, 1, false, false, false, true, 0)));
                group.deliver(new Flight(node, primary, TestSignatures.change(witness.view() + 1, node, null)));
            }
            pass(100);
        }
    }

    private void request() {
        for (; seen < witness.applied.size(); seen++) {
            if (waiting != null
                    && witness.applied.get(seen).bundles().stream()
                            .anyMatch(bundle -> bundle.digest().equals(waiting.digest()))) {
                answers++;
                waiting = null;
                nextAt = group.now + thinkMillis * MILLI;
            }
        }
        if (waiting == null && group.now >= nextAt) {
            waiting = TestMember.request(answers);
            proposedIn = -1;
            group.all.forEach(member -> member.step(new Event.BundlePending(waiting)));
        }
        for (TestMember member : group.all) {
            if (waiting != null && reachesPrimary && member.view() > proposedIn && member.protocol.proposable()) {
                proposedIn = member.view();
                group.propose(member.node, answers);
            }
        }
    }

    /** From when the witness left the view before until it left this one. */
    long millisOf(long view) {
        return millisByView.getOrDefault(view, 0L);
    }

    /** Why {@code node} has left its views. */
    List<String> reasons(int node) {
        return group.member(node).roles.stream()
                .map(Effect.RoleChanged::reason)
                .filter(reason -> !reason.isEmpty())
                .toList();
    }
}
