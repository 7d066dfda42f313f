package io.concordat.net.internal.peer;

import io.concordat.change.internal.EpochHistory;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.handshake.Connector;
import io.concordat.net.internal.handshake.EpochHandshake;
import io.concordat.net.internal.handshake.EpochHandshake.Outcome;
import io.concordat.net.internal.socket.HostNames;
import io.concordat.net.internal.trust.Enrolment;
import io.concordat.net.internal.trust.Enrolment.LastListing;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a node opens an {@link EpochHandshake}. Of two members only the lower number dials, and only to a known
 * key. So a member that has missed epochs, or was removed, would otherwise wait for ever. A visit also tells the
 * address of a member whose name the others may have cached. Thread-safe.
 */
public final class PeerVisits {
    public static final long CHECK_MILLIS = 250;

    /** Longer than the longest pause of a peer that dials this node. */
    private static final long MEMBER_PAUSE = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** A removed node whose known peers are all gone learns it only from a visit. Its address may have a new owner. */
    private static final int MOST_REMOVED = 8;

    private static final long REMOVED_PAUSE = TimeUnit.MINUTES.toNanos(1);
    private static final long REMOVED_PATIENCE = TimeUnit.DAYS.toNanos(1);

    private final Connector connector;
    private final EpochHandshake exchange;
    private final Map<Integer, Schedule> schedules = new HashMap<>();
    private boolean started;

    /** Exists while a node needs visits. Times are those of {@link System#nanoTime}. */
    private static final class Schedule {
        private final long since;
        private long due;
        private boolean visiting;
        private boolean informed;

        Schedule(long since, long due) {
            this.since = since;
            this.due = due;
        }
    }

    public PeerVisits(Connector connector, EpochHandshake exchange) {
        this.connector = connector;
        this.exchange = exchange;
    }

    public synchronized void check(Collection<PeerLink> links) {
        Enrolment enrolment = connector.endpoint().enrolment();
        EpochHistory history = enrolment.history();
        if (history == null) {
            return;
        }
        long now = System.nanoTime();
        boolean member = !enrolment.removed(connector.endpoint().self());
        boolean announces = !started
                && history.roster()
                        .member(connector.endpoint().self())
                        .filter(self -> !HostNames.isLiteral(self.host()))
                        .isPresent();
        started = true;
        Set<Integer> needed = new HashSet<>();
        for (PeerLink link : links) {
            boolean unknownKey = link.refusal()
                    .filter(refusal -> refusal.code() == ErrorCode.WRONG_IDENTITY)
                    .isPresent();
            if (member && (unknownKey || (!link.dials() && !link.isConnected()))) {
                needed.add(link.node());
                schedules.putIfAbsent(
                        link.node(), new Schedule(now, unknownKey || announces ? now : now + MEMBER_PAUSE));
            }
        }
        enrolment.removed().stream()
                .sorted(Comparator.comparingLong(LastListing::epoch).reversed())
                .limit(member ? MOST_REMOVED : 0)
                .map(last -> last.member().node())
                .filter(node -> !enrolment.nodes().contains(node))
                .forEach(node -> {
                    needed.add(node);
                    schedules.putIfAbsent(node, new Schedule(now, now + MEMBER_PAUSE));
                });
        schedules.keySet().retainAll(needed);
        schedules.forEach((node, schedule) -> {
            if (!schedule.visiting && !schedule.informed && now - schedule.due >= 0) {
                schedule.visiting = true;
                SignedStart start = links.stream()
                        .filter(link -> link.node() == node)
                        .findAny()
                        .map(link -> link.hello().start())
                        .orElse(SignedStart.NONE);
                CompletableFuture<?> unused =
                        exchange.visit(connector, node, start).thenAccept(outcome -> visited(node, schedule, outcome));
            }
        });
    }

    private synchronized void visited(int node, Schedule schedule, Outcome outcome) {
        long now = System.nanoTime();
        Enrolment enrolment = connector.endpoint().enrolment();
        LastListing last = enrolment.listing(node);
        schedule.visiting = false;
        schedule.due = outcome.news() ? now : now + MEMBER_PAUSE;
        if (last != null && enrolment.removed(node) && !enrolment.nodes().contains(node)) {
            RejectReason refusal = outcome.refusal();
            boolean otherOwner = refusal == null ? outcome.node() != node : refusal.code() != ErrorCode.CONNECTION_LOST;
            schedule.informed = otherOwner || outcome.epoch() > last.epoch() || now - schedule.since > REMOVED_PATIENCE;
            schedule.due = now + Math.min(REMOVED_PAUSE, now - schedule.since);
        }
    }
}
