package io.concordat.services.lock;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import java.util.List;

/**
 * Everything that clients and the lock service send each other, and its bytes. A client sends a {@link LockCommand} and
 * gets a {@link LockReply} at once and a {@link LockEvent} later. A {@link LockQuery} is answered by a {@link
 * LockPage}. Times are nanoseconds of cluster time.
 *
 * <p>A message is a u8 for its kind and then its fields, big-endian. Names and labels are sized (u32 length, bytes). An
 * owner is a u8 for the length of its session, 0 or 16, the session, and the label.
 */
public final class LockMessages {
    /** The name under which a group mounts the service. */
    public static final String SERVICE = "lock";

    private static final int SESSION = 16;
    /** For names and labels in answers, which the service has already checked. */
    private static final int ANY = 64 << 10;

    private LockMessages() {}

    /** What a client asks the service to do. */
    public sealed interface LockCommand {
        /** Waits without a limit. */
        long FOR_EVER = -1;
        /** Longer times are cut to this, so that sums cannot overflow. */
        long LONGEST = 365L * 24 * 3_600 * 1_000_000_000L;

        /**
         * Takes a lock, or waits in its queue. An owner that holds the lock takes it once more, with the same fence.
         *
         * @param timeToLive how long the hold lasts after its grant; 0: as long as the session
         * @param timeout how long to wait; 0: not at all; or {@link #FOR_EVER}
         * @param acquisition a number that the sender uses once in its session, for {@link Release} and {@link
         *     Abandon}; 0: none. It is ignored when another session acquires for the owner
         */
        record Acquire(Bytes name, LockOwner owner, LockNeed need, long timeToLive, long timeout, long acquisition)
                implements LockCommand {
            public Acquire(Bytes name, LockOwner owner, LockNeed need, long timeToLive, long timeout) {
                this(name, owner, need, timeToLive, timeout, 0);
            }

            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /**
         * Gives back one acquisition of a hold.
         *
         * @param fence the fence of the hold, so that a late release cannot end a later hold; 0: any
         * @param acquisition its number; 0: the last one
         */
        record Release(Bytes name, LockOwner owner, long fence, long acquisition) implements LockCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /**
         * Lets the hold last {@code timeToLive} from now; 0: as long as before. {@code fence} as in {@link Release}.
         */
        record Renew(Bytes name, LockOwner owner, long fence, long timeToLive) implements LockCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /** Leaves the queue. Only the session that waits may do it. */
        record Cancel(Bytes name, long ticket) implements LockCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /**
         * Undoes an acquisition of the sender whose outcome is unknown: it leaves the queue or is given back. Other
         * acquisitions of the same owner remain.
         */
        record Abandon(Bytes name, LockOwner owner, long acquisition) implements LockCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /** Changes nothing and returns the cluster time. */
        record Look() implements LockCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        <R> R accept(Visitor<R> visitor);

        /** Has no default methods, so that a new command does not compile until it is handled. */
        interface Visitor<R> {
            R on(Acquire command);

            R on(Release command);

            R on(Renew command);

            R on(Cancel command);

            R on(Abandon command);

            R on(Look command);
        }
    }

    /** The immediate answer to a command, with the cluster time of its execution. */
    public sealed interface LockReply {
        long clusterNanos();

        /**
         * @param fence greater than that of every earlier grant in the whole group
         * @param holds how often the owner holds the lock now
         * @param deadline when the hold ends unless it is renewed; {@link Long#MAX_VALUE}: with its session
         */
        record Held(long clusterNanos, long fence, int holds, long deadline) implements LockReply {}

        /** {@link LockEvent.Granted} or {@link LockEvent.GaveUp} follows, with {@code ticket}. */
        record Queued(long clusterNanos, long ticket, int ahead) implements LockReply {}

        /** {@code holds}: how often the owner still holds the lock. Also the reply to a successful cancel. */
        record Released(long clusterNanos, int holds) implements LockReply {}

        record Seen(long clusterNanos) implements LockReply {}

        /** LOCK_BUSY, NOT_HELD, LOCK_MISMATCH, BUSY, QUEUE_SHARE, SESSION_UNKNOWN or MALFORMED. */
        record Refused(long clusterNanos, ErrorCode code) implements LockReply {}

        /** The owner would have waited for ever: each owner of the cycle waits for the next one. */
        record Deadlock(long clusterNanos, List<Step> cycle) implements LockReply {
            public Deadlock {
                cycle = List.copyOf(cycle);
            }
        }

        /** {@code owner} waits for {@code lock}, which the owner of the next step holds or will get first. */
        record Step(LockOwner owner, Bytes lock) {
            @Override
            public String toString() {
                return owner + " waits for " + lock.toUtf8();
            }
        }
    }

    /** What the service sends to a session later. */
    public sealed interface LockEvent {
        long clusterNanos();

        /** The end of a wait. The fields are those of {@link LockReply.Held}. */
        record Granted(long ticket, long clusterNanos, long fence, int holds, long deadline) implements LockEvent {}

        /** The end of a wait without the lock. */
        record GaveUp(long ticket, long clusterNanos, Why why) implements LockEvent {}

        /**
         * To the session of the owner: the hold has passed its deadline. Its client noticed that earlier, by its own
         * clock.
         */
        record Lost(Bytes name, Bytes label, long fence, long clusterNanos) implements LockEvent {}

        /** Why a wait ended. The position is the code on the wire. */
        enum Why {
            /**
             * Also before the timeout, if the turn came while the session was silent: one of its holds had expired, and
             * it had sent nothing since. Acquire again then.
             */
            TIMED_OUT,
            OWNER_GONE
        }
    }

    /** A read. The answer is one page; {@link LockPage#more} says whether there are more. */
    public sealed interface LockQuery {
        /** One lock with its holders, and its waiters from {@code fromTicket} on. */
        record Info(Bytes name, long fromTicket) implements LockQuery {}

        /** Locks in use by name, after {@code after}; empty: from the first. */
        record Listing(Bytes after) implements LockQuery {}

        /** Waiters of all locks by ticket, from {@code fromTicket} on. */
        record Waiting(long fromTicket) implements LockQuery {}
    }

    /** The answer to a query. {@code more}: not everything fitted, so the next query begins after the last item. */
    public record LockPage(List<LockView> locks, List<LockView.Waiter> waiters, boolean more) {
        public LockPage {
            locks = List.copyOf(locks);
            waiters = List.copyOf(waiters);
        }
    }

    /**
     * The state of one lock.
     *
     * @param of as in {@link LockNeed}
     * @param held the number of holders; {@code holders} may be fewer
     * @param waiting the number of waiters; {@code waiters} may be fewer
     */
    public record LockView(Bytes name, int of, int held, List<Holder> holders, int waiting, List<Waiter> waiters) {
        public LockView {
            holders = List.copyOf(holders);
            waiters = List.copyOf(waiters);
        }

        /**
         * @param timeToLive 0: until the session ends
         * @param remaining {@link Long#MAX_VALUE}: until the session ends
         */
        public record Holder(
                LockOwner owner, int permits, int holds, long fence, long timeToLive, long remaining, long heldFor) {}

        /** {@code inTheWay}: some of the owners that hold the lock. */
        public record Waiter(
                long ticket, LockOwner owner, Bytes lock, int permits, long waited, List<LockOwner> inTheWay) {
            public Waiter {
                inTheWay = List.copyOf(inTheWay);
            }
        }
    }

    /**
     * A session, or a part of it, that holds a lock or waits for it.
     *
     * @param session 16 bytes; empty in a command: the session that sends it
     * @param label a thread or a task of the session, in UTF-8; may be empty
     */
    public record LockOwner(Bytes session, Bytes label) implements Comparable<LockOwner> {
        /** The sender of the command, under {@code label}. */
        public static LockOwner self(String label) {
            return new LockOwner(Bytes.EMPTY, Bytes.utf8(label));
        }

        @Override
        public int compareTo(LockOwner other) {
            int bySession = session.compareTo(other.session);
            return bySession != 0 ? bySession : label.compareTo(other.label);
        }

        @Override
        public String toString() {
            return label.isEmpty() ? session.toHex() : session.toHex() + "/" + label.toUtf8();
        }
    }

    /**
     * How much of a lock one acquisition takes. A readers-writer lock is a semaphore of which a reader takes one permit
     * and a writer all, so one queue serves all modes.
     *
     * @param permits how many
     * @param of the size of the semaphore, which is the same for all its users; 0 for a readers-writer lock
     */
    public record LockNeed(int permits, int of) {
        /** All permits of a readers-writer lock. */
        public static final int ALL = Integer.MAX_VALUE;

        public static final LockNeed EXCLUSIVE = new LockNeed(ALL, 0);
        public static final LockNeed SHARED = new LockNeed(1, 0);

        /** Throws {@link IllegalArgumentException} unless 1 &lt;= permits &lt;= of. */
        public static LockNeed permits(int permits, int of) {
            if (permits < 1 || permits > of) {
                throw new IllegalArgumentException(permits + " permits of " + of);
            }
            return new LockNeed(permits, of);
        }

        public int capacity() {
            return of == 0 ? ALL : of;
        }

        public boolean semaphore() {
            return of != 0;
        }

        public boolean exclusive() {
            return of == 0 && permits == ALL;
        }

        /** {@code exclusive}, {@code shared} or {@code 2 of 5}. */
        @Override
        public String toString() {
            return exclusive() ? "exclusive" : semaphore() ? permits + " of " + of : "shared";
        }
    }

    /**
     * The limits of the locks of one group. An acquisition beyond them is refused with BUSY.
     *
     * @param nameBytes the maximum length of the name of a lock
     * @param labelBytes the maximum length of the label of an owner
     * @param holds the maximum number of holds of all locks together
     * @param waiters the maximum number of waiters of all locks together; what one client may have depends on how many
     *     are left
     * @param waitersPerLock the maximum number of waiters of one lock
     * @param levels how often one owner may take one lock again
     * @param answerBytes the maximum size of one page
     */
    public record LockLimits(
            int nameBytes, int labelBytes, int holds, int waiters, int waitersPerLock, int levels, int answerBytes) {
        public static final LockLimits DEFAULTS =
                new LockLimits(256, 128, 1_000_000, 100_000, 50_000, 1_000, 256 << 10);

        public LockLimits withNameBytes(int bytes) {
            return new LockLimits(bytes, labelBytes, holds, waiters, waitersPerLock, levels, answerBytes);
        }
    }

    /** {@code payload}: bytes after the command that the service ignores. */
    public static Bytes encode(LockCommand command, Bytes payload) {
        ByteWriter out = new ByteWriter(96 + payload.length());
        command.accept(new LockCommand.Visitor<ByteWriter>() {
            @Override
            public ByteWriter on(LockCommand.Acquire c) {
                owner(out.u8(1).sized(c.name()), c.owner());
                out.u32(c.need().permits()).u32(c.need().of());
                return out.u64(c.timeToLive()).u64(c.timeout()).u64(c.acquisition());
            }

            @Override
            public ByteWriter on(LockCommand.Release c) {
                return owner(out.u8(2).sized(c.name()), c.owner())
                        .u64(c.fence())
                        .u64(c.acquisition());
            }

            @Override
            public ByteWriter on(LockCommand.Renew c) {
                return owner(out.u8(3).sized(c.name()), c.owner())
                        .u64(c.fence())
                        .u64(c.timeToLive());
            }

            @Override
            public ByteWriter on(LockCommand.Cancel c) {
                return out.u8(4).sized(c.name()).u64(c.ticket());
            }

            @Override
            public ByteWriter on(LockCommand.Abandon c) {
                return owner(out.u8(6).sized(c.name()), c.owner()).u64(c.acquisition());
            }

            @Override
            public ByteWriter on(LockCommand.Look c) {
                return out.u8(5);
            }
        });
        return out.raw(payload).toBytes();
    }

    public static LockCommand decode(Bytes encoded, LockLimits limits) throws MalformedException {
        ByteReader in = new ByteReader(encoded);
        int kind = in.u8();
        if (kind == 5) {
            return new LockCommand.Look();
        }
        Bytes name = in.sized(limits.nameBytes());
        if (name.isEmpty()) {
            throw new MalformedException("the name of a lock is empty");
        }
        int label = limits.labelBytes();
        return switch (kind) {
            case 1 -> acquire(in, name, owner(in, label));
            case 2 -> new LockCommand.Release(name, owner(in, label), in.u64(), in.u64());
            case 3 -> new LockCommand.Renew(name, owner(in, label), in.u64(), time(in.u64(), "time to live"));
            case 4 -> new LockCommand.Cancel(name, in.u64());
            case 6 -> new LockCommand.Abandon(name, owner(in, label), in.u64());
            default -> throw new MalformedException("unknown lock operation " + kind);
        };
    }

    private static LockCommand acquire(ByteReader in, Bytes name, LockOwner owner) throws MalformedException {
        int permits = in.u32();
        int of = in.u32();
        if (of == 0 ? permits != 1 && permits != LockNeed.ALL : of < 0 || permits < 1 || permits > of) {
            throw new MalformedException(permits + " permits of " + of);
        }
        long timeToLive = time(in.u64(), "time to live");
        long timeout = in.u64();
        return new LockCommand.Acquire(
                name,
                owner,
                new LockNeed(permits, of),
                timeToLive,
                timeout == LockCommand.FOR_EVER ? timeout : time(timeout, "timeout"),
                in.u64());
    }

    private static long time(long nanos, String what) throws MalformedException {
        if (nanos < 0) {
            throw new MalformedException(what + " " + nanos);
        }
        return Math.min(nanos, LockCommand.LONGEST);
    }

    private static ByteWriter owner(ByteWriter out, LockOwner owner) {
        return out.u8(owner.session().length()).raw(owner.session()).sized(owner.label());
    }

    private static LockOwner owner(ByteReader in, int labelBytes) throws MalformedException {
        int length = in.u8();
        if (length != 0 && length != SESSION) {
            throw new MalformedException("a session of " + length + " bytes");
        }
        return new LockOwner(in.raw(length), in.sized(labelBytes));
    }

    public static Bytes encode(LockReply reply) {
        ByteWriter out = new ByteWriter(32);
        if (reply instanceof LockReply.Held r) {
            out.u8(1).u64(r.clusterNanos()).u64(r.fence()).u32(r.holds()).u64(r.deadline());
        } else if (reply instanceof LockReply.Queued r) {
            out.u8(2).u64(r.clusterNanos()).u64(r.ticket()).u32(r.ahead());
        } else if (reply instanceof LockReply.Released r) {
            out.u8(3).u64(r.clusterNanos()).u32(r.holds());
        } else if (reply instanceof LockReply.Refused r) {
            out.u8(5).u64(r.clusterNanos()).raw(Bytes.utf8(r.code().name()));
        } else if (reply instanceof LockReply.Deadlock r) {
            out.u8(6).u64(r.clusterNanos());
            out.list(r.cycle(), (step, to) -> owner(to, step.owner()).sized(step.lock()));
        } else if (reply instanceof LockReply.Seen r) {
            out.u8(4).u64(r.clusterNanos());
        } else {
            throw new IllegalArgumentException("no encoding for " + reply);
        }
        return out.toBytes();
    }

    public static LockReply decodeReply(Bytes encoded) throws MalformedException {
        return ByteReader.all(encoded, in -> {
            int kind = in.u8();
            long at = in.u64();
            return switch (kind) {
                case 1 -> new LockReply.Held(at, in.u64(), in.u32(), in.u64());
                case 2 -> new LockReply.Queued(at, in.u64(), in.u32());
                case 3 -> new LockReply.Released(at, in.u32());
                case 4 -> new LockReply.Seen(at);
                case 5 -> new LockReply.Refused(at, ErrorCode.last(in));
                case 6 -> new LockReply.Deadlock(at, in.list(9, i -> new LockReply.Step(owner(i, ANY), i.sized(ANY))));
                default -> throw new MalformedException("unknown lock reply " + kind);
            };
        });
    }

    public static Bytes encode(LockEvent event) {
        ByteWriter out = new ByteWriter(48);
        if (event instanceof LockEvent.Granted e) {
            out.u8(1).u64(e.ticket()).u64(e.clusterNanos());
            out.u64(e.fence()).u32(e.holds()).u64(e.deadline());
        } else if (event instanceof LockEvent.GaveUp e) {
            out.u8(2).u64(e.ticket()).u64(e.clusterNanos()).u8(e.why().ordinal());
        } else if (event instanceof LockEvent.Lost e) {
            out.u8(3).sized(e.name()).sized(e.label()).u64(e.fence()).u64(e.clusterNanos());
        } else {
            throw new IllegalArgumentException("no encoding for " + event);
        }
        return out.toBytes();
    }

    public static LockEvent decodeEvent(Bytes encoded) throws MalformedException {
        return ByteReader.all(encoded, in -> {
            int kind = in.u8();
            return switch (kind) {
                case 1 -> new LockEvent.Granted(in.u64(), in.u64(), in.u64(), in.u32(), in.u64());
                case 2 -> new LockEvent.GaveUp(in.u64(), in.u64(), why(in.u8()));
                case 3 -> new LockEvent.Lost(in.sized(ANY), in.sized(ANY), in.u64(), in.u64());
                default -> throw new MalformedException("unknown lock event " + kind);
            };
        });
    }

    private static LockEvent.Why why(int ordinal) throws MalformedException {
        if (ordinal >= LockEvent.Why.values().length) {
            throw new MalformedException("unknown reason " + ordinal);
        }
        return LockEvent.Why.values()[ordinal];
    }

    public static Bytes encode(LockQuery query) {
        ByteWriter out = new ByteWriter(32);
        if (query instanceof LockQuery.Info q) {
            out.u8(1).sized(q.name()).u64(q.fromTicket());
        } else if (query instanceof LockQuery.Listing q) {
            out.u8(2).sized(q.after());
        } else if (query instanceof LockQuery.Waiting q) {
            out.u8(3).u64(q.fromTicket());
        } else {
            throw new IllegalArgumentException("no encoding for " + query);
        }
        return out.toBytes();
    }

    public static LockQuery decodeQuery(Bytes encoded, int nameBytes) throws MalformedException {
        return ByteReader.all(encoded, in -> {
            int kind = in.u8();
            return switch (kind) {
                case 1 -> new LockQuery.Info(in.sized(nameBytes), in.u64());
                case 2 -> new LockQuery.Listing(in.sized(nameBytes));
                case 3 -> new LockQuery.Waiting(in.u64());
                default -> throw new MalformedException("unknown lock query " + kind);
            };
        });
    }

    public static Bytes encode(LockPage page) {
        return new ByteWriter(256)
                .flag(page.more())
                .list(page.locks(), LockMessages::lock)
                .list(page.waiters(), LockMessages::waiter)
                .toBytes();
    }

    public static LockPage decodePage(Bytes encoded) throws MalformedException {
        return ByteReader.all(encoded, in -> {
            boolean more = in.flag();
            return new LockPage(in.list(24, LockMessages::lock), in.list(33, LockMessages::waiter), more);
        });
    }

    private static void lock(LockView lock, ByteWriter out) {
        out.sized(lock.name()).u32(lock.of()).u32(lock.held());
        out.list(lock.holders(), LockMessages::holder);
        out.u32(lock.waiting()).list(lock.waiters(), LockMessages::waiter);
    }

    private static LockView lock(ByteReader in) throws MalformedException {
        return new LockView(
                in.sized(ANY),
                in.u32(),
                in.u32(),
                in.list(45, LockMessages::holder),
                in.u32(),
                in.list(33, LockMessages::waiter));
    }

    private static void holder(LockView.Holder holder, ByteWriter out) {
        owner(out, holder.owner()).u32(holder.permits()).u32(holder.holds());
        out.u64(holder.fence()).u64(holder.timeToLive());
        out.u64(holder.remaining()).u64(holder.heldFor());
    }

    private static LockView.Holder holder(ByteReader in) throws MalformedException {
        return new LockView.Holder(owner(in, ANY), in.u32(), in.u32(), in.u64(), in.u64(), in.u64(), in.u64());
    }

    private static void waiter(LockView.Waiter waiter, ByteWriter out) {
        owner(out.u64(waiter.ticket()), waiter.owner()).sized(waiter.lock());
        out.u32(waiter.permits()).u64(waiter.waited());
        out.list(waiter.inTheWay(), (owner, to) -> owner(to, owner));
    }

    private static LockView.Waiter waiter(ByteReader in) throws MalformedException {
        return new LockView.Waiter(
                in.u64(), owner(in, ANY), in.sized(ANY), in.u32(), in.u64(), in.list(5, i -> owner(i, ANY)));
    }
}
