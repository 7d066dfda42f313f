package io.concordat.services.limiter;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What clients and the limiter send each other, and its encoding: a u8 for the kind, then the fields in order. */
public final class LimiterMessages {
    /** The name under which a group mounts the service. */
    public static final String SERVICE = "limiter";

    private LimiterMessages() {}

    /** What clients ask of the limiter, and its encoding: u8 kind, then the fields in order. Names are UTF-8. */
    public sealed interface LimiterRequest {
        /** The maximum number of names in one {@link Renew}. */
        int MAX_RENEWALS = 1_000;

        int HOLDER_BYTES = 16;

        /** Takes {@code cost} tokens if enough are left. {@code limit} overrides the stored limit unless it is null. */
        record Take(Bytes name, long cost, @Nullable RateLimit limit) implements LimiterRequest {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /** A query: what {@link Take} would answer. It writes nothing. */
        record Peek(Bytes name, long cost, @Nullable RateLimit limit) implements LimiterRequest {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /**
         * Stores a limit for a name, or for all names with a prefix when {@code pattern} ends in {@code *}; null
         * removes it.
         */
        record Store(Bytes pattern, @Nullable RateLimit limit) implements LimiterRequest {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /**
         * Renews what a client has reserved, see {@link LocalLimiter}.
         *
         * @param holder 16 random bytes that the client has chosen for itself
         */
        record Renew(Bytes holder, long ttlNanos, List<Share> shares) implements LimiterRequest {
            /** See {@code state.Renewal}. */
            public record Share(Bytes name, long holds, long returned, long wanted, @Nullable RateLimit limit) {}

            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /**
         * A query: stored limits and buckets in use whose name starts with {@code prefix}, those after {@code after}.
         */
        record ListLimits(Bytes prefix, Bytes after) implements LimiterRequest {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        <R> R accept(Visitor<R> visitor);

        /** Has no default methods, so that a new request does not compile until it is handled. */
        interface Visitor<R> {
            R on(Take request);

            R on(Peek request);

            R on(Store request);

            R on(Renew request);

            R on(ListLimits request);
        }

        default Bytes encode() {
            ByteWriter out = new ByteWriter(64);
            accept(new Visitor<ByteWriter>() {
                @Override
                public ByteWriter on(Take take) {
                    return out.u8(1).sized(take.name).u64(take.cost).optional(take.limit, RateLimit::encode);
                }

                @Override
                public ByteWriter on(Peek peek) {
                    return out.u8(2).sized(peek.name).u64(peek.cost).optional(peek.limit, RateLimit::encode);
                }

                @Override
                public ByteWriter on(Store store) {
                    return out.u8(3).sized(store.pattern).optional(store.limit, RateLimit::encode);
                }

                @Override
                public ByteWriter on(Renew renew) {
                    return out.u8(4).raw(renew.holder).u64(renew.ttlNanos).list(renew.shares, LimiterRequest::share);
                }

                @Override
                public ByteWriter on(ListLimits list) {
                    return out.u8(5).sized(list.prefix).sized(list.after);
                }
            });
            return out.toBytes();
        }

        private static void share(Renew.Share share, ByteWriter out) {
            out.sized(share.name).u64(share.holds).u64(share.returned).u64(share.wanted);
            out.optional(share.limit, RateLimit::encode);
        }

        static LimiterRequest decode(Bytes encoded, int nameBytes) throws MalformedException {
            return ByteReader.all(encoded, in -> {
                int kind = in.u8();
                return switch (kind) {
                    case 1 -> new Take(name(in, nameBytes), tokens(in), in.optional(RateLimit::decode));
                    case 2 -> new Peek(name(in, nameBytes), tokens(in), in.optional(RateLimit::decode));
                    case 3 -> new Store(name(in, nameBytes), in.optional(RateLimit::decode));
                    case 4 -> new Renew(in.raw(HOLDER_BYTES), tokens(in), shares(in));
                    case 5 -> new ListLimits(in.sized(nameBytes), in.sized(nameBytes + 1));
                    default -> throw new MalformedException("unknown limiter request " + kind);
                };
            });
        }

        /** The names are not checked here: one that is too long must not stop the renewal of the others. */
        private static List<Renew.Share> shares(ByteReader in) throws MalformedException {
            List<Renew.Share> shares = in.list(
                    30,
                    s -> new Renew.Share(
                            s.sized(s.remaining()), tokens(s), tokens(s), tokens(s), s.optional(RateLimit::decode)));
            if (shares.size() > MAX_RENEWALS) {
                throw new MalformedException(shares.size() + " renewals at once, at most " + MAX_RENEWALS);
            }
            return shares;
        }

        private static Bytes name(ByteReader in, int nameBytes) throws MalformedException {
            Bytes name = in.sized(nameBytes);
            if (name.isEmpty()) {
                throw new MalformedException("a limit's name is empty");
            }
            return name;
        }

        private static long tokens(ByteReader in) throws MalformedException {
            long value = in.u64();
            if (value < 0) {
                throw new MalformedException(value + " is negative");
            }
            return value;
        }
    }

    /** The limiter's answers, and their encoding: u8 kind, then the fields in order. */
    public sealed interface LimiterReply {
        /**
         * @param remaining tokens left
         * @param retryAfterNanos time until enough tokens are available; 0 if they were, -1 if the burst is
         *     smaller
         * @param resetAfterNanos when the bucket is full again if nothing is taken
         */
        record Decision(boolean allowed, long remaining, long retryAfterNanos, long resetAfterNanos)
                implements LimiterReply {}

        /** A limit was stored or removed. */
        record Stored() implements LimiterReply {}

        /** One grant for each share, in the order of the request. */
        record Renewed(List<Granted> grants) implements LimiterReply {
            /**
             * @param kept the tokens that the client keeps of those it still held; fewer when its reservation had ended
             * @param added new tokens
             * @param retryAfterNanos time until one more token is available; -1 when no limit is stored for the name
             */
            public record Granted(long kept, long added, long retryAfterNanos) {}
        }

        /** Limits and buckets in the order of their keys; {@code more} when the list was cut after the last one. */
        record Listed(List<Entry> entries, boolean more) implements LimiterReply {
            /** A stored limit ({@code used} is false), or the state of a name in use. */
            public record Entry(Bytes name, boolean used, RateLimit limit, long remaining, long resetAfterNanos) {
                /** The value of {@code after} that continues the list after this entry. */
                public Bytes cursor() {
                    return Bytes.concat(new ByteWriter(1).u8(used ? 1 : 0).toBytes(), name);
                }
            }
        }

        /** Nothing was done. */
        record Refused(ErrorCode code) implements LimiterReply {}

        default Bytes encode() {
            ByteWriter out = new ByteWriter(64);
            if (this instanceof Decision decision) {
                out.u8(1).flag(decision.allowed).u64(decision.remaining);
                out.u64(decision.retryAfterNanos).u64(decision.resetAfterNanos);
            } else if (this instanceof Stored) {
                out.u8(2);
            } else if (this instanceof Renewed renewed) {
                out.u8(3).list(renewed.grants, (g, to) -> to.u64(g.kept)
                        .u64(g.added)
                        .u64(g.retryAfterNanos));
            } else if (this instanceof Listed listed) {
                out.u8(4).flag(listed.more).list(listed.entries, LimiterReply::entry);
            } else if (this instanceof Refused refused) {
                out.u8(5).raw(Bytes.utf8(refused.code.name()));
            } else {
                throw new IllegalArgumentException("no encoding for " + this);
            }
            return out.toBytes();
        }

        private static void entry(Listed.Entry entry, ByteWriter out) {
            entry.limit.encode(out.sized(entry.name).flag(entry.used));
            out.u64(entry.remaining).u64(entry.resetAfterNanos);
        }

        private static Listed.Entry entry(ByteReader in) throws MalformedException {
            return new Listed.Entry(in.sized(in.remaining()), in.flag(), RateLimit.decode(in), in.u64(), in.u64());
        }

        static LimiterReply decode(Bytes encoded) throws MalformedException {
            return ByteReader.all(encoded, in -> {
                int kind = in.u8();
                return switch (kind) {
                    case 1 -> new Decision(in.flag(), in.u64(), in.u64(), in.u64());
                    case 2 -> new Stored();
                    case 3 -> new Renewed(in.list(24, g -> new Renewed.Granted(g.u64(), g.u64(), g.u64())));
                    case 4 -> {
                        boolean more = in.flag();
                        yield new Listed(in.list(45, LimiterReply::entry), more);
                    }
                    case 5 -> new Refused(ErrorCode.last(in));
                    default -> throw new MalformedException("unknown limiter reply " + kind);
                };
            });
        }
    }
}
