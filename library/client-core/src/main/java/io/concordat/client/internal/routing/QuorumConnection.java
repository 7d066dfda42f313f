package io.concordat.client.internal.routing;

import io.concordat.api.Outcome;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.VouchedIndex;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All members of a PBFT group as one connection. An answer counts when f+1 distinct members have sent it. Requests are
 * sent to every member, commands to the primary first.
 *
 * <p>If those members name different log indexes, the answer waits for further ones: see {@link VouchedIndex}.
 *
 * <p>If members refuse a command, it may still be executed: any member that has the signed bundle can propose it.
 * Confined to the client's loop.
 */
final class QuorumConnection implements GroupConnection {
    /**
     * The bound on one member's unconfirmed answers: the events that a session may have unacknowledged. A member that
     * sends more displaces only its own.
     */
    private static final int MAX_PENDING = 32_768;

    private static final int MAX_DECIDED = 4_096;

    private final PrimaryFirst primaryFirst;
    /** By member: the digests of its answers, each with the index that it has named last. */
    private final SortedMap<Integer, Map<Hash, Long>> pending = new TreeMap<>();

    private final Map<RequestKey, Boolean> decided = bounded(MAX_DECIDED);

    /**
     * Identifies what was asked, to ignore answers after the first decision.
     *
     * @param refusedAt the log index of a refusal. The slower members report it too, and must not refuse the retry
     */
    private record RequestKey(Bytes session, long number, int count, long refusedAt) {}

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

    @Override
    public int primary() {
        return primaryFirst.primary().map(GroupConnection::node).orElse(0);
    }

    /** Whether enough members are connected for a decision. */
    @Override
    public boolean open() {
        return connected() >= primaryFirst.equal;
    }

    @Override
    public boolean inTransit() {
        return primaryFirst.members.get().stream()
                        .filter(GroupConnection::inTransit)
                        .count()
                >= primaryFirst.equal;
    }

    long connected() {
        return primaryFirst.members.get().stream().filter(GroupConnection::open).count();
    }

    @Override
    public void send(Frame frame) {
        primaryFirst.toAllBut(0, frame);
    }

    @Override
    public void sendCommands(Frame frame, Bytes session, long first, long aloneUntil) {
        primaryFirst.send(frame, session, first, aloneUntil);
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
                if (agreed(member, event).isPresent()) {
                    accepted.add(event);
                }
            }
            return accepted;
        }
        if (answer instanceof Answer.Results results) {
            primaryFirst.received(member, results);
        } else if (answer instanceof Answer.Control reply) {
            primaryFirst.received(member, reply);
        }
        RequestKey subject = subject(answer);
        if (subject != null && decided.containsKey(subject)) {
            return List.of();
        }
        OptionalLong position = agreed(member, answer);
        if (position.isEmpty()) {
            return List.of();
        }
        Answer plain = withoutHints(answer, position.getAsLong());
        RequestKey vouched = subject(plain);
        if (vouched != null) {
            decided.put(vouched, true);
        }
        if (plain instanceof Answer.Results results) {
            primaryFirst.decided(results);
        }
        return List.of(plain);
    }

    /** The position of the answer, if it is decided now. Each member counts once per answer (P57). */
    private OptionalLong agreed(int member, Answer answer) {
        Hash digest = digest(answer);
        pending.computeIfAbsent(member, m -> bounded(MAX_PENDING)).put(digest, answer.position());
        List<Long> claims = new ArrayList<>();
        for (Map<Hash, Long> answers : pending.values()) {
            Long claim = answers.get(digest);
            if (claim != null) {
                claims.add(claim);
            }
        }
        OptionalLong position = VouchedIndex.of(claims, primaryFirst.equal);
        if (position.isPresent()) {
            pending.values().forEach(answers -> answers.remove(digest));
        }
        return position;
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
            return new RequestKey(r.session(), r.first(), r.outcomes().size(), 0);
        }
        if (answer instanceof Answer.Results r && r.position() > 0) {
            return new RequestKey(r.session(), r.first(), 0, r.position());
        }
        if (answer instanceof Answer.QueryAnswer q && q.failure().none()) {
            return new RequestKey(Bytes.EMPTY, q.id(), 0, 0);
        }
        return null;
    }

    /** Removes what may differ between correct members: the leader's number and message texts. */
    private static Answer withoutHints(Answer answer, long position) {
        if (answer instanceof Answer.Results r) {
            return new Answer.Results(r.session(), r.first(), r.outcomes(), plain(r.failure()), position);
        }
        if (answer instanceof Answer.Control c) {
            return new Answer.Control(c.session(), c.kind(), c.number(), c.timeToLive(), plain(c.failure()));
        }
        if (answer instanceof Answer.QueryAnswer q) {
            return new Answer.QueryAnswer(q.id(), q.bytes(), plain(q.failure()), q.ordered(), position);
        }
        return answer;
    }

    private static Answer.Failure plain(Answer.Failure failure) {
        return new Answer.Failure(failure.code(), "", 0, false, 0);
    }
}
