package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.batch.internal.StaleBundles;
import io.concordat.batch.internal.Work;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.engine.internal.order.intake.SessionShares.Demand;
import io.concordat.pacing.internal.Budget;
import io.concordat.transport.Transport.ClientConnection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/** Who waits for the {@link PendingBundles}: their sessions, connections and keys. Confined to the loop. */
final class WaitingClients {
    private final ClientFrames frames;
    private final Limits limits;
    private final Routes routes;
    final Backpressure backpressure;
    private final Map<SessionKey, SessionBundles> sessions = new LinkedHashMap<>();
    /** The sessions that have early bundles. */
    private final Set<SessionBundles> ahead = new LinkedHashSet<>();
    /** The bundles that were sent behind a refused one would only meet a gap, so they are refused too. */
    private final Map<SessionKey, Refused> refusedFrom = new LinkedHashMap<>();

    /** The client keys that have a bundle here. The applier reads it for the shares. */
    private final ConcurrentMap<Bytes, KeyLoad> keys = new ConcurrentHashMap<>();

    private Work pending = Work.NONE;

    /** What an entry in the queue still needs. It needs no slot if a copy has got one, or its client has the result. */
    enum Need {
        SLOT,
        /** It only uses up a turn of its sender. */
        TURN,
        NOTHING
    }

    /** The commands that a client key has under way, and in how many sessions. */
    private record KeyLoad(long commands, int sessions) {
        static final KeyLoad NONE = new KeyLoad(0, 0);
    }

    /** The first numbers of a session's lowest and of its most recently refused bundle. */
    private record Refused(long lowest, long latest) {
        /**
         * The lowest may have been a late copy, which its client never sends again. A client that repeats a bundle has
         * gone back to its first command without a result, even if that bundle is too old to acknowledge the copy.
         */
        boolean holdsUp(Bundle bundle) {
            return bundle.kind() == Bundle.Kind.COMMANDS
                    && bundle.firstNumber() > latest
                    && bundle.repliesAcknowledged() < lowest;
        }
    }

    /** One admitted bundle. {@code asked} is the connection that sent it last. */
    static final class Entry {
        /** See {@link Forwards}. */
        final boolean forwarded;

        Need need = Need.SLOT;

        private final Bundle bundle;
        private final Budget held;
        private final long admitted;
        private ClientConnection asked;
        private long deadline;
        private boolean again;

        Entry(Arrival arrival, Budget held, long now, boolean forwarded) {
            this.forwarded = forwarded;
            this.admitted = now;
            this.bundle = arrival.bundle();
            this.held = held;
            this.asked = arrival.from();
            this.deadline = arrival.deadline();
        }

        Bundle bundle() {
            return bundle;
        }

        Work work() {
            return Work.of(bundle);
        }

        /** The client key or member whose turn it takes. */
        Bytes sender() {
            return forwarded ? asked.clientKey() : bundle.clientKey();
        }

        /** Its line among those of its sender: the session of a client, or the client key of a forward. */
        Bytes line() {
            return forwarded ? bundle.clientKey() : bundle.session();
        }

        int size() {
            return bundle.encoded().length();
        }

        void giveBack() {
            held.giveBack(size());
        }

        long deadline() {
            return deadline;
        }

        boolean expired(long now) {
            return RequestDeadlines.isOver(deadline, now);
        }
    }

    WaitingClients(ClientFrames frames, Limits limits, Backpressure backpressure) {
        this.frames = frames;
        this.limits = limits;
        this.routes = new Routes(limits);
        this.backpressure = backpressure;
    }

    Routes routes() {
        return routes;
    }

    boolean isEmpty() {
        return sessions.isEmpty();
    }

    /** Admits a bundle or refuses it. Returns the entry to be proposed now, or null when there is none. */
    @Nullable
    Entry admit(Arrival arrival, long now) {
        Bundle bundle = arrival.bundle();
        ClientConnection from = arrival.from();
        SessionKey key = SessionKey.of(bundle);
        SessionBundles waiting = sessions.get(key);
        Entry same = waiting == null ? null : waiting.find(bundle);
        if (same != null) {
            // Its reply may have left over the old connection already: then settle() returns it once more.
            routes.put(key, arrival);
            same.again |= same.asked != from;
            same.asked = from;
            same.deadline = Math.max(same.deadline, arrival.deadline());
            arrival.giveBack();
            return null;
        }
        Budget held = arrival.held();
        if (held == null) {
            return refuse(arrival, key, backpressure.noRoom(arrival.expired(now)));
        }
        ClientFrames.Refusal busy = over(arrival, key, waiting, held);
        if (busy != null) {
            return refuse(arrival, key, busy);
        }
        if (bundle.kind() == Bundle.Kind.COMMANDS) {
            refusedFrom.remove(key);
        }
        routes.put(key, arrival);
        Entry entry = new Entry(arrival, held, now, false);
        SessionBundles line = waiting != null
                ? waiting
                : sessions.computeIfAbsent(key.compact(), k -> new SessionBundles(limits.sessionPendingBytes()));
        List<Entry> overtaken = line.overtakenBy(bundle);
        boolean early = !line.add(entry);
        pending = pending.plus(entry.work());
        addLoad(key, entry.work().commands(), waiting == null ? 1 : 0);
        overtaken.forEach(each -> remove(key, line, each));
        if (early) {
            ahead.add(line);
        }
        return early ? null : entry;
    }

    /** Routes the session of a bundle that is not admitted to its connection. Returns false if there is no room. */
    boolean route(Arrival arrival) {
        SessionKey key = SessionKey.of(arrival.bundle());
        boolean room = routes.roomFor(key, sessions::containsKey);
        if (room) {
            routes.put(key, arrival);
        }
        return room;
    }

    /** A bundle refused here was executed through another member: its client does not send it again. */
    private void agreed(SessionKey key, Bundle bundle) {
        if (!refusedFrom.isEmpty() && bundle.kind() == Bundle.Kind.COMMANDS) {
            Refused refused = refusedFrom.get(key);
            if (refused != null && bundle.firstNumber() + bundle.count() > refused.lowest()) {
                refusedFrom.remove(key);
            }
        }
    }

    /** Entries were skipped by installing a snapshot; they may contain refused commands. */
    void skipped() {
        refusedFrom.clear();
    }

    private @Nullable Entry refuse(Arrival arrival, SessionKey key, ClientFrames.Refusal why) {
        refuseFrom(key, arrival.bundle());
        arrival.giveBack();
        arrival.from().send(frames.refused(arrival.bundle(), why));
        return null;
    }

    private ClientFrames.@Nullable Refusal over(
            Arrival arrival, SessionKey key, @Nullable SessionBundles waiting, Budget held) {
        Bundle bundle = arrival.bundle();
        if (waiting == null ? bundle.encoded().length() > limits.sessionPendingBytes() : !waiting.hasRoomFor(bundle)) {
            return backpressure.busy("this session exceeds limits.session-pending-bytes; wait for earlier replies");
        }
        if ((waiting == null ? 0 : waiting.bytes()) > held.left()) {
            return backpressure.busy("this session has used its share of pending bytes");
        }
        Refused refused = refusedFrom.get(key);
        if (refused != null && refused.holdsUp(bundle)) {
            return backpressure.busy("number " + refused.lowest() + " was refused and must be sent first");
        }
        // Pending bytes bound the queries.
        if (!bundle.kind().asks() && !routes.roomFor(key, sessions::containsKey)) {
            return backpressure.busy("too many sessions use this node");
        }
        return null;
    }

    private void refuseFrom(SessionKey key, Bundle bundle) {
        if (bundle.kind() != Bundle.Kind.COMMANDS) {
            return;
        }
        if (!refusedFrom.containsKey(key) && refusedFrom.size() >= limits.sessions()) {
            // Dropping one is harmless: later numbers are then refused as a gap when they are executed.
            refusedFrom.remove(refusedFrom.keySet().iterator().next());
        }
        Refused before = refusedFrom.get(key);
        long number = bundle.firstNumber();
        if (before == null) {
            refusedFrom.put(key.compact(), new Refused(number, number));
        } else {
            refusedFrom.put(key, new Refused(Math.min(before.lowest(), number), number));
        }
    }

    /**
     * The applier has executed {@code bundle} and sent its reply. Returns an entry that must be proposed once more, or
     * null.
     */
    @Nullable
    Entry settle(Bundle bundle, long now) {
        SessionKey key = SessionKey.of(bundle);
        agreed(key, bundle);
        dropAcknowledged(key, bundle);
        SessionBundles waiting = sessions.get(key);
        Entry entry = waiting == null ? null : waiting.find(bundle);
        if (waiting == null || entry == null) {
            return null;
        }
        if (entry.again) {
            // It was sent again over another connection while the reply was sent. Executed again, it gets the cached
            // reply.
            entry.again = false;
            return waiting.isEarly(entry) ? null : entry;
        }
        entry.need = Need.TURN;
        remove(key, waiting, entry);
        if (bundle.kind().asks() || bundle.kind() == Bundle.Kind.CLOSE) {
            routes.remove(key, entry.asked);
        }
        backpressure.answered(now, now - entry.admitted);
        return null;
    }

    /** Returns whether the entry was still here. */
    private boolean remove(SessionKey key, SessionBundles waiting, Entry entry) {
        if (!waiting.remove(entry)) {
            return false;
        }
        pending = pending.minus(entry.work());
        addLoad(key, -entry.work().commands(), waiting.isEmpty() ? -1 : 0);
        entry.giveBack();
        if (waiting.isEmpty()) {
            sessions.remove(key);
        }
        return true;
    }

    /** The early bundles that fit the limit of their sessions now, and are to be proposed. */
    List<Entry> noLongerEarly() {
        if (ahead.isEmpty()) {
            return List.of();
        }
        List<Entry> due = new ArrayList<>();
        for (SessionBundles waiting : ahead) {
            for (Entry next = waiting.passNext(); next != null; next = waiting.passNext()) {
                due.add(next);
            }
        }
        ahead.removeIf(waiting -> !waiting.hasEarly());
        return due;
    }

    /** Refuses admitted bundles. */
    void refuse(List<Entry> entries, ClientFrames.Refusal why) {
        for (Entry entry : entries) {
            SessionKey key = SessionKey.of(entry.bundle);
            SessionBundles waiting = sessions.get(key);
            if (waiting != null && remove(key, waiting, entry)) {
                if (entry.bundle.kind().asks()) {
                    routes.remove(key, entry.asked);
                }
                entry.asked.send(frames.refused(entry.bundle, why));
            }
        }
    }

    /** Refuses bundles that have waited too long. Later commands of their sessions must be sent again after them. */
    void refuseLate(List<Entry> entries) {
        if (!entries.isEmpty()) {
            ClientFrames.Refusal late = backpressure.late(entries.size());
            entries.forEach(entry -> refuseFrom(SessionKey.of(entry.bundle), entry.bundle));
            refuse(entries, late);
        }
    }

    /** Brings the shares that answers name up to date. */
    void divideCapacity() {
        Demand ofKeys = new Demand(pending.commands(), keys.size(), routes.keys());
        WorkWindow window = backpressure.window;
        frames.offer(new SessionShares(window.capacity(pending), ofKeys, this::demandOf), window.backlogNanos(pending));
    }

    /** Any thread. */
    private Demand demandOf(Bytes key) {
        KeyLoad load = keys.getOrDefault(key, KeyLoad.NONE);
        return new Demand(load.commands(), load.sessions(), routes.countOf(key));
    }

    private void addLoad(SessionKey of, long commands, int moreSessions) {
        keys.merge(of.clientKey().compact(), new KeyLoad(commands, moreSessions), (before, more) -> {
            int active = before.sessions() + more.sessions();
            return active == 0 ? null : new KeyLoad(before.commands() + more.commands(), active);
        });
    }

    /** Everything that waits to be ordered or executed, by session in the order it came. */
    List<Entry> passed() {
        return sessions.values().stream().flatMap(SessionBundles::passed).toList();
    }

    /**
     * This node no longer sends events. Sessions with pending bundles are refused anyway; the others may wait for an
     * event and must learn that they need another node.
     */
    void leadsNoMore(int leader) {
        routes.leave((session, connection) -> {
            if (!sessions.containsKey(session)) {
                connection.send(frames.notLeader(session.session(), leader));
            }
        });
    }

    /** Refuses everything that waits. */
    void refuseAll(ClientFrames.Refusal why) {
        refuse(sessions.values().stream().flatMap(each -> each.all().stream()).toList(), why);
        refusedFrom.clear();
    }

    private void dropAcknowledged(SessionKey key, Bundle executed) {
        SessionBundles waiting = sessions.get(key);
        if (waiting == null) {
            return;
        }
        for (Entry entry : waiting.all()) {
            if (StaleBundles.isStale(entry.bundle, StaleBundles.acknowledgedBy(executed))) {
                entry.need = Need.TURN;
                remove(key, waiting, entry);
            }
        }
    }

    /** The entry for which the client of {@code bundle} waits here, if it does. */
    @Nullable
    Entry find(Bundle bundle) {
        SessionBundles waiting = sessions.get(SessionKey.of(bundle));
        return waiting == null ? null : waiting.find(bundle);
    }
}
