package io.concordat.api.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.util.UUID;

/**
 * What relays and administrators ask of an outbox. The engine answers it, and the machine never sees it. It is encoded
 * as 16 bytes that no request of a program begins with, the kind u8, the name, and the other components in their order.
 * Logs hold these bytes, so no release may change them.
 */
public sealed interface OutboxRequest {
    /** Begins each request, and the answer to each query. */
    Bytes MARK = Hash.of(Bytes.utf8("concordat/outbox/1\n")).bytes().slice(0, 16);

    OutboxName name();

    Bytes encode();

    /** A query for the {@link OutboxPage} with a party's oldest messages. */
    record Read(OutboxName name) implements OutboxRequest {
        @Override
        public Bytes encode() {
            return head(1, name).toBytes();
        }
    }

    /**
     * A command that removes the messages up to {@code through}, if {@code history} has numbered that one.
     *
     * @param seal for a {@code StateOutbox}, a voter's key and its signature; otherwise empty
     */
    record Acknowledge(OutboxName name, Bytes history, long through, Bytes seal) implements OutboxRequest {
        @Override
        public Bytes encode() {
            return head(2, name).sized(history).u64(through).sized(seal).toBytes();
        }

        public Acknowledge withSeal(Bytes other) {
            return new Acknowledge(name, history, through, other);
        }
    }

    /** An administrator's approval to remove the messages up to {@code through}. It is the target of an END bundle. */
    record Discard(OutboxName name, long through) implements OutboxRequest {
        @Override
        public Bytes encode() {
            return head(3, name).u64(through).toBytes();
        }
    }

    /**
     * A request of the leader's relay to its own member. It is a stale read, so it has the deadline of such a read, and
     * waits for replays and new epochs. It never leaves the process.
     */
    sealed interface Local extends OutboxRequest {
        /** Random, so that no query which a program passes on is taken for such a request. */
        Bytes OF_PROCESS = Bytes.utf8(UUID.randomUUID().toString());
    }

    /**
     * Asks for an {@link OutboxPage}.
     *
     * @param after the page begins after this number
     * @param acknowledged a message that should have left the outbox; 0 for none
     * @param bytes the most that the page holds, unless it has only one message
     */
    record ReadAhead(OutboxName name, long after, long acknowledged, int bytes) implements Local {
        @Override
        public Bytes encode() {
            return head(4, name)
                    .raw(OF_PROCESS)
                    .u64(after)
                    .u64(acknowledged)
                    .u32(bytes)
                    .toBytes();
        }
    }

    /** Asks for an encoded {@link Acknowledge} with this member's seal. */
    record Seal(OutboxName name, Bytes history, long through) implements Local {
        @Override
        public Bytes encode() {
            return head(5, name).raw(OF_PROCESS).sized(history).u64(through).toBytes();
        }
    }

    private static ByteWriter head(int kind, OutboxName name) {
        return name.encode(new ByteWriter(192).raw(MARK).u8(kind));
    }

    static boolean isMarked(Bytes bytes) {
        return bytes.length() > MARK.length()
                && bytes.u64(0) == MARK.u64(0)
                && bytes.u64(Long.BYTES) == MARK.u64(Long.BYTES);
    }

    /** For bytes that are {@linkplain #isMarked marked}. */
    static OutboxRequest decode(Bytes marked) throws MalformedException {
        return ByteReader.all(marked, in -> {
            in.raw(MARK.length());
            int kind = in.u8();
            OutboxName name = OutboxName.decode(in);
            if (kind > 3 && !in.raw(Local.OF_PROCESS.length()).equals(Local.OF_PROCESS)) {
                throw new MalformedException("a request that only a member's own relay may make");
            }
            return switch (kind) {
                case 1 -> new Read(name);
                case 2 -> new Acknowledge(name, in.sized(Hash.LENGTH), in.u64(), in.sized(128));
                case 3 -> new Discard(name, in.u64());
                case 4 -> new ReadAhead(name, in.u64(), in.u64(), in.u32());
                case 5 -> new Seal(name, in.sized(Hash.LENGTH), in.u64());
                default -> throw new MalformedException("a request to an outbox of kind " + kind);
            };
        });
    }
}
