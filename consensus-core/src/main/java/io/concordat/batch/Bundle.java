package io.concordat.batch;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive commands of one session with one client signature.
 *
 * <p>The client encodes and signs it once; leader, log and followers use the same bytes. The signature covers only
 * {@link #signedBytes()}, a header with the payload's SHA-256. Immutable. The payload's hash is computed once (benign
 * race).
 */
public final class Bundle {
    private static final int VERSION = 1;

    /**
     * The format version of a {@link #change}. Releases that know no epochs cannot decode it, and so never execute it
     * as an END.
     */
    private static final int CHANGE_VERSION = 2;

    private static final int HEADER_LENGTH = 166;

    /** In a field that an OPEN does not use. Clients of revision 1 wrote 0, so it shows where their log ends. */
    private static final long OPEN_MARK = 1;

    private static final Bytes DOMAIN = Bytes.utf8("concordat/bundle/1\n");

    private final Bytes header;
    private final Bytes signature;
    private final Bytes payload;
    private final Bytes encoded;
    private final Fields fields;
    private @Nullable Hash digest;
    private boolean foundIntact;

    /** The header's fields, in the order of their encoding. */
    private record Fields(
            Kind kind,
            Bytes cluster,
            int group,
            Bytes session,
            Bytes clientKey,
            long firstNumber,
            int count,
            long repliesAcknowledged,
            long eventsAcknowledged,
            int payloadLength,
            Bytes payloadDigest) {}

    /** The kind of request. COMMANDS and KEEP_ALIVE have numbers, so that a repeated bundle has no effect. */
    public enum Kind {
        COMMANDS,
        /** Opens the session; the payload is the {@link #nonce} and the session's time to live in nanoseconds. */
        OPEN,
        CLOSE,
        /** Renews the session, if its number is higher than that of every earlier KEEP_ALIVE. */
        KEEP_ALIVE,
        /**
         * A query that is ordered in the log. Correct replicas give equal answers to it, so clients can compare them
         * (PBFT). The session id is random and used once.
         */
        QUERY,
        /**
         * An administrator ends other clients' sessions. Payload: a log index as in {@link #nonce}, u64, then a session
         * id or a client key. Session id as in QUERY. Executed once. Result: number of ended sessions u32 and 0 u64; or
         * 0 and a newer log index if the index is too old.
         */
        END;

        /** Whether the session id is random and used once. */
        public boolean asks() {
            return this == QUERY || this == END;
        }

        private static Kind of(int code) throws MalformedException {
            if (code < 0 || code >= values().length) {
                throw new MalformedException("unknown bundle kind " + code);
            }
            return values()[code];
        }
    }

    private Bundle(Fields fields, Bytes header, Bytes signature, Bytes payload, Bytes encoded) {
        this.fields = fields;
        this.header = header;
        this.signature = signature;
        this.payload = payload;
        this.encoded = encoded;
    }

    /** Signs the header; returns an empty signature in an insecure cluster. */
    public interface HeaderSigner {
        Bytes sign(Bytes signedBytes);
    }

    /** The sender and its session. */
    public record Identity(Bytes cluster, int group, Bytes session, Bytes clientKey) {}

    /** Commands with the numbers {@code firstNumber}, {@code firstNumber + 1} … */
    public static Bundle commands(
            Identity from,
            long firstNumber,
            List<Bytes> commands,
            long repliesAcked,
            long eventsAcked,
            HeaderSigner by) {
        int size = 0;
        for (Bytes command : commands) {
            size += 4 + command.length();
        }
        ByteWriter out = new ByteWriter(size);
        commands.forEach(out::sized);
        return of(Kind.COMMANDS, from, firstNumber, commands.size(), repliesAcked, eventsAcked, out.toBytes(), by);
    }

    /**
     * Creates the value that determines a session's id. A group accepts only recent log indexes, so it needs to store
     * ended sessions for a limited time only.
     *
     * @param index the newest log index that the client has proof of, 0 for none
     */
    public static Bytes nonce(long index, long random) {
        return new ByteWriter(16).u64(index).u64(random).toBytes();
    }

    /** Opens the session {@link #sessionId}. Repeating it has no effect. */
    public static Bundle open(Identity from, Bytes nonce, long timeToLiveNanos, HeaderSigner by) {
        Bytes payload = new ByteWriter(24).raw(nonce).u64(timeToLiveNanos).toBytes();
        return of(Kind.OPEN, from, 0, 0, 0, OPEN_MARK, payload, by);
    }

    public static Bundle close(Identity from, HeaderSigner by) {
        return of(Kind.CLOSE, from, 0, 0, 0, 0, Bytes.EMPTY, by);
    }

    /** {@code number}: 1, 2, 3 …; unchanged until it is answered. */
    public static Bundle keepAlive(Identity from, long number, long repliesAcked, long eventsAcked, HeaderSigner by) {
        return of(Kind.KEEP_ALIVE, from, number, 0, repliesAcked, eventsAcked, Bytes.EMPTY, by);
    }

    /** The session id, 16 bytes. It contains the client key, so other clients cannot choose the same. */
    public static Bytes sessionId(Bytes clientKey, Bytes nonce) {
        return Hash.of(Bytes.utf8("concordat/session/1\n"), clientKey, nonce)
                .bytes()
                .slice(0, 16);
    }

    /** {@code from.session()} identifies only this query. */
    public static Bundle query(Identity from, Bytes query, HeaderSigner by) {
        return of(Kind.QUERY, from, 0, 0, 0, 0, query, by);
    }

    /** {@code index} as in {@link #nonce}. */
    public static Bundle end(Identity from, long index, Bytes sessionOrKey, HeaderSigner by) {
        Bytes payload = new ByteWriter(40).u64(index).raw(sessionOrKey).toBytes();
        return of(Kind.END, from, 0, 0, 0, 0, payload, by);
    }

    /** Whether this is an END at index 0 of the session with the id zero. It only advances cluster time. */
    public boolean endsNothing() {
        return kind() == Kind.END && !isChange() && payload().equals(Bytes.wrap(new byte[Long.BYTES + 16]));
    }

    /**
     * An END that asks to end the epoch. The session id is used once. Result: the number of the next epoch, u64.
     *
     * @param change an encoded {@code Change}
     */
    public static Bundle change(Identity from, Bytes change, HeaderSigner by) {
        Fields fields = new Fields(
                Kind.END,
                from.cluster(),
                from.group(),
                from.session(),
                from.clientKey(),
                0,
                0,
                0,
                0,
                change.length(),
                Hash.of(change).bytes());
        return of(CHANGE_VERSION, fields, change, by);
    }

    /** Whether this was made by {@link #change}. */
    public boolean isChange() {
        return header.get(0) == CHANGE_VERSION;
    }

    private static Bundle of(
            Kind kind,
            Identity from,
            long first,
            int count,
            long replies,
            long events,
            Bytes payload,
            HeaderSigner by) {
        Fields fields = new Fields(
                kind,
                from.cluster(),
                from.group(),
                from.session(),
                from.clientKey(),
                first,
                count,
                replies,
                events,
                payload.length(),
                Hash.of(payload).bytes());
        return of(VERSION, fields, payload, by);
    }

    private static Bundle of(int version, Fields fields, Bytes payload, HeaderSigner by) {
        Bytes header = new ByteWriter(HEADER_LENGTH)
                .u8(version)
                .u8(fields.kind.ordinal())
                .raw(fields.cluster)
                .u32(fields.group)
                .raw(fields.session)
                .raw(fields.clientKey)
                .u64(fields.firstNumber)
                .u32(fields.count)
                .u64(fields.repliesAcknowledged)
                .u64(fields.eventsAcknowledged)
                .u32(fields.payloadLength)
                .raw(fields.payloadDigest)
                .toBytes();
        Bytes signature = by.sign(Bytes.concat(DOMAIN, header));
        Bytes encoded = new ByteWriter(12 + header.length() + signature.length() + payload.length())
                .sized(header)
                .sized(signature)
                .sized(payload)
                .toBytes();
        return new Bundle(fields, header, signature, payload, encoded);
    }

    /** Checks structure and lengths, but neither signature nor payload digest. */
    public static Bundle decode(Bytes encoded, Limits limits) throws MalformedException {
        return decode(encoded, limits, false);
    }

    /** {@code logged}: also accepts a KEEP_ALIVE without a number, as logs of revision 1 hold them. */
    static Bundle decode(Bytes encoded, Limits limits, boolean logged) throws MalformedException {
        ByteReader in = new ByteReader(encoded);
        Bytes header = in.sized(1_024);
        Bytes signature = in.sized(64);
        Bytes payload = in.sized(limits.bundleBytes());
        in.end();
        Fields fields = fields(header);
        if (fields.payloadLength != payload.length()) {
            throw new MalformedException(
                    "bundle payload has " + payload.length() + " bytes, its header says " + fields.payloadLength);
        }
        boolean commands = fields.kind == Kind.COMMANDS;
        boolean numbered = commands || (fields.kind == Kind.KEEP_ALIVE && !(logged && fields.firstNumber == 0));
        if (fields.count < 0
                || fields.count > limits.bundleCommands()
                || commands != fields.count > 0
                || numbered != fields.firstNumber > 0) {
            throw new MalformedException(fields.kind + " bundle of " + fields.count + " commands from "
                    + fields.firstNumber + "; at most " + limits.bundleCommands());
        }
        return new Bundle(fields, header, signature, payload, encoded);
    }

    private static Fields fields(Bytes header) throws MalformedException {
        ByteReader head = new ByteReader(header);
        int version = head.u8();
        Kind kind = Kind.of(head.u8());
        if (version != VERSION && (version != CHANGE_VERSION || kind != Kind.END)) {
            throw new MalformedException("bundle version " + version + ", expected " + VERSION);
        }
        Fields fields = new Fields(
                kind,
                head.raw(16),
                head.u32(),
                head.raw(16),
                head.raw(32),
                head.u64(),
                head.u32(),
                head.u64(),
                head.u64(),
                head.u32(),
                head.raw(32));
        head.end();
        return fields;
    }

    /** The header alone, in its own memory, to reject the bundle later. It has the same {@link #digest()}. */
    public Bundle withoutPayload() throws MalformedException {
        Bytes copy = header.compact();
        return new Bundle(fields(copy), copy, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** Whether the payload matches the digest in the header. The hash is computed at the first call. */
    public boolean payloadIntact() {
        if (!foundIntact) {
            if (!Hash.of(payload).bytes().equals(fields.payloadDigest)) {
                return false;
            }
            // This spares the replica's loop the hash of the header.
            digest = Hash.of(DOMAIN, header);
            foundIntact = true;
        }
        return true;
    }

    /**
     * The digest of the header, without the signature. It covers the payload only if {@link #payloadIntact()} is true,
     * so check that too for a received bundle.
     */
    public Hash digest() {
        Hash known = digest;
        if (known == null) {
            known = Hash.of(DOMAIN, header);
            digest = known;
        }
        return known;
    }

    /** The commands, as slices of the payload. */
    public List<Bytes> commands() throws MalformedException {
        ByteReader in = new ByteReader(payload);
        List<Bytes> commands = new ArrayList<>(fields.count);
        for (int i = 0; i < fields.count; i++) {
            commands.add(in.sized(payload.length()));
        }
        in.end();
        return commands;
    }

    public Bytes signedBytes() {
        return Bytes.concat(DOMAIN, header);
    }

    /** 64 bytes, or empty in an insecure cluster. */
    public Bytes signature() {
        return signature;
    }

    public Bytes encoded() {
        return encoded;
    }

    public Bytes payload() {
        return payload;
    }

    public Kind kind() {
        return fields.kind;
    }

    public Bytes cluster() {
        return fields.cluster;
    }

    public int group() {
        return fields.group;
    }

    public Bytes session() {
        return fields.session;
    }

    public Bytes clientKey() {
        return fields.clientKey;
    }

    public long firstNumber() {
        return fields.firstNumber;
    }

    /** The number of the last command; only for COMMANDS. */
    public long lastNumber() {
        return fields.firstNumber + fields.count - 1;
    }

    public int count() {
        return fields.count;
    }

    /** The client has received all replies up to this number, so replicas can delete them. */
    public long repliesAcknowledged() {
        return fields.repliesAcknowledged;
    }

    public long eventsAcknowledged() {
        return fields.eventsAcknowledged;
    }

    /** For traces: contains nothing random. */
    @Override
    public String toString() {
        return fields.kind + " " + fields.session.slice(0, 2) + ":" + fields.firstNumber + "+" + fields.count;
    }
}
