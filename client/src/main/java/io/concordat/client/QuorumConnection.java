package io.concordat.client;

import io.concordat.api.Outcome;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.client.Messages.Answer;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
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
import org.jspecify.annotations.Nullable;

/**
 * All members of a PBFT group as one connection. An answer counts when f+1 distinct members have sent it. Requests are
 * sent to every member, commands to the primary first.
 *
 * <p>If members refuse a command, it may still be executed: any member that has the signed bundle can propose it.
 * Confined to the client's loop.
 */
final class QuorumConnection implements Connection {
    /**
     * The bound on one member's unconfirmed answers: the events that a session may have unacknowledged. A member that
     * sends more displaces only its own.
     */
    private static final int MAX_PENDING = 32_768;

    private static final int MAX_DECIDED = 4_096;

    private final PrimaryFirst primaryFirst;
    private final SortedMap<Integer, Map<Hash, Boolean>> pending = new TreeMap<>();
    private final Map<RequestKey, Boolean> decided = bounded(MAX_DECIDED);

    /** Identifies what was asked, to ignore answers after the first decision. */
    private record RequestKey(Bytes session, long number, int count) {}

    QuorumConnection(PrimaryFirst primaryFirst) {
        this.primaryFirst = primaryFirst;
    }

    private static <K, V> Map<K, V> bounded(int most) {
        return new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                return size() > most;
            }
        };
    }

    @Override
    public int node() {
        return ALL_MEMBERS;
    }

    /** Whether enough members are connected for a decision. */
    @Override
    public boolean open() {
        return connected() >= primaryFirst.equal;
    }

    long connected() {
        return primaryFirst.members.get().stream().filter(Connection::open).count();
    }

    @Override
    public void send(Frame frame) {
        primaryFirst.toAllBut(0, frame);
    }

    @Override
    public void sendCommands(Frame frame, Bytes session, long first) {
        primaryFirst.send(frame, session, first);
    }

    void lost(int member) {
        primaryFirst.lost(member);
    }

    void stop() {
        primaryFirst.discardWithheld();
    }

    /** Reconnects to all members. */
    @Override
    public void drop(String code, String message) {
        List.copyOf(primaryFirst.members.get()).forEach(member -> member.drop(code, message));
    }

    /**
     * Stores one member's answer and returns the answers that are decided by it. Events may be decided out of order.
     */
    List<Answer> received(int member, Answer answer) {
        if (answer instanceof Answer.SessionEvents several) {
            List<Answer> accepted = new ArrayList<>();
            for (int i = 0; i < several.events().size(); i++) {
                Answer event = new Answer.SessionEvents(
                        several.session(),
                        several.first() + i,
                        List.of(several.events().get(i)));
                if (agreed(member, digest(event))) {
                    accepted.add(event);
                }
            }
            return accepted;
        }
        if (answer instanceof Answer.Results results) {
            primaryFirst.received(member, results);
        }
        Answer plain = withoutHints(answer);
        RequestKey subject = subject(plain);
        if (subject != null && decided.containsKey(subject)) {
            return List.of();
        }
        if (!agreed(member, digest(plain))) {
            return List.of();
        }
        if (subject != null) {
            decided.put(subject, true);
        }
        if (plain instanceof Answer.Results results) {
            primaryFirst.decided(results);
        }
        return List.of(plain);
    }

    /** Each member counts once per answer (P57). */
    private boolean agreed(int member, Hash answer) {
        pending.computeIfAbsent(member, m -> bounded(MAX_PENDING)).put(answer, true);
        int same = 0;
        for (Map<Hash, Boolean> answers : pending.values()) {
            same += answers.containsKey(answer) ? 1 : 0;
        }
        if (same < primaryFirst.equal) {
            return false;
        }
        pending.values().forEach(answers -> answers.remove(answer));
        return true;
    }

    /** The digest is stored instead of the answer, which may be a megabyte long. */
    private static Hash digest(Answer answer) {
        ByteWriter out = new ByteWriter(128).sized(Bytes.utf8(answer.getClass().getSimpleName()));
        if (answer instanceof Answer.Results r) {
            out.raw(r.session()).u64(r.first()).sized(Bytes.utf8(r.failure().code()));
            for (Outcome outcome : r.outcomes()) {
                if (outcome instanceof Outcome.Reply reply) {
                    out.u8(0).sized(reply.bytes());
                } else {
                    out.u8(1).sized(Bytes.utf8(outcome.toString()));
                }
            }
        } else if (answer instanceof Answer.SessionEvents e) {
            out.raw(e.session()).u64(e.first());
            e.events().forEach(out::sized);
        } else if (answer instanceof Answer.QueryAnswer q) {
            out.u64(q.id()).sized(Bytes.utf8(q.failure().code())).sized(q.bytes());
        } else if (answer instanceof Answer.Control c) {
            out.raw(c.session())
                    .u32(c.kind())
                    .u64(c.number())
                    .u64(c.timeToLive())
                    .sized(Bytes.utf8(c.failure().code()));
        }
        return Hash.of(out.toBytes());
    }

    private static @Nullable RequestKey subject(Answer answer) {
        if (answer instanceof Answer.Results r && r.failure().none()) {
            return new RequestKey(r.session(), r.first(), r.outcomes().size());
        }
        if (answer instanceof Answer.QueryAnswer q && q.failure().none()) {
            return new RequestKey(Bytes.EMPTY, q.id(), 0);
        }
        return null;
    }

    /** Removes what may differ between correct members: the leader's number and message texts. */
    private static Answer withoutHints(Answer answer) {
        if (answer instanceof Answer.Results r) {
            return new Answer.Results(r.session(), r.first(), r.outcomes(), plain(r.failure()));
        }
        if (answer instanceof Answer.Control c) {
            return new Answer.Control(c.session(), c.kind(), c.number(), c.timeToLive(), plain(c.failure()));
        }
        if (answer instanceof Answer.QueryAnswer q) {
            return new Answer.QueryAnswer(q.id(), q.bytes(), plain(q.failure()), q.ordered());
        }
        return answer;
    }

    private static Answer.Failure plain(Answer.Failure failure) {
        return new Answer.Failure(failure.code(), "", 0, false, 0);
    }

    /**
     * Sends commands to the primary alone, and to all members when it is lost, refuses or does not answer in time
     * (OSDI'99 §4.1). The primary is the member that f+1 members name, so that one Byzantine member cannot attract all
     * commands. Confined to the client's loop.
     */
    static final class PrimaryFirst {
        private static final int BYTES_PER_TIMEOUT = 128 << 10;

        final int equal;
        private final long timeout;
        private final Clock clock;
        final Supplier<Collection<Connection>> members;
        private final WakeUp wakeUp;
        private final SortedMap<Integer, Integer> primaryNamedBy = new TreeMap<>();
        private final Map<Sending, Withheld> withheld = new LinkedHashMap<>();

        private record Sending(Bytes session, long first) {}

        /** A bundle that only {@code primary} has received so far. */
        private record Withheld(Frame frame, int primary, long until) {}

        /**
         * @param equal how many members must send the same answer, or name the same primary
         * @param timeout how long to wait for the primary alone, nanoseconds
         * @param members all connections, open or not
         */
        PrimaryFirst(int equal, long timeout, Loop loop, Clock clock, Supplier<Collection<Connection>> members) {
            this.equal = equal;
            this.timeout = timeout;
            this.clock = clock;
            this.members = members;
            this.wakeUp = new WakeUp(loop, clock, this::checkDeadlines);
        }

        void send(Frame frame, Bytes session, long first) {
            Optional<Connection> primary = primary();
            if (primary.isEmpty()) {
                toAllBut(0, frame);
                return;
            }
            primary.get().send(frame);
            long until = clock.monotonicNanos() + timeout + transferNanos(frame);
            withheld.put(
                    new Sending(session, first),
                    new Withheld(frame, primary.get().node(), until));
            wakeUp.by(until);
        }

        /** The time for the bytes of this bundle and those before it. Sending them to all would only add to it. */
        private long transferNanos(Frame frame) {
            long bytes = frame.length();
            for (Withheld kept : withheld.values()) {
                bytes += kept.frame().length();
            }
            return Math.min(4, bytes / BYTES_PER_TIMEOUT) * timeout;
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
            return !due.isEmpty();
        }

        void toAllBut(int node, Frame frame) {
            Predicate<Connection> others = member -> member.open() && member.node() != node;
            members.get().stream().filter(others).forEach(member -> member.send(frame));
        }

        private Optional<Connection> primary() {
            return members.get().stream()
                    .filter(member -> member.open() && votes(member.node()) >= equal)
                    .findFirst();
        }

        private long votes(int node) {
            return primaryNamedBy.values().stream()
                    .filter(leader -> leader == node)
                    .count();
        }
    }
}
