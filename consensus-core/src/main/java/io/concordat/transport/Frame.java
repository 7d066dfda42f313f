package io.concordat.transport;

import io.concordat.bytes.Bytes;
import java.util.List;

/**
 * One message on the wire: a Protobuf header, and a payload that is not encoded further.
 *
 * <p>Wire format, big-endian: magic u16, version u8, kind u8, group u32, header length u32, payload length u32, CRC32C
 * u32 of all other bytes; then header, then payload. The payload of a received frame has one part.
 */
public record Frame(Kind kind, int group, Bytes header, List<Bytes> payload) {
    public static final int MAGIC = 0xC0DA;
    public static final int VERSION = 1;
    public static final int FIXED_LENGTH = 20;

    public static Frame of(Kind kind, int group, Bytes header, Bytes payload) {
        return new Frame(kind, group, header, payload.isEmpty() ? List.of() : List.of(payload));
    }

    public int payloadLength() {
        int length = 0;
        for (int i = 0; i < payload.size(); i++) {
            length += payload.get(i).length();
        }
        return length;
    }

    /** The payload as one part; copies it only if it has several. */
    public Bytes joinedPayload() {
        return payload.size() == 1 ? payload.get(0) : Bytes.concat(payload.toArray(Bytes[]::new));
    }

    public int length() {
        return FIXED_LENGTH + header.length() + payloadLength();
    }

    /** The kind of a frame. The code is part of the wire format; unknown codes close the connection. */
    public enum Kind {
        /** The first frame of a connection, in both directions. */
        HELLO(1),
        /** The connection is refused; the header contains an error code and a message. */
        REJECT(2),
        /** An {@code Envelope} between replicas. */
        PEER(3),
        /** A client's encoded bundle, as payload. */
        BUNDLE(4),
        /** Results of a bundle, or an error. */
        REPLIES(5),
        QUERY(6),
        QUERY_REPLY(7),
        /** Numbered session events, leader to client. */
        EVENTS(8),
        STATUS(9),
        STATUS_REPLY(10),
        /** An administrator's request; accepted only from an enrolled administrator's key. */
        ADMIN(11),
        ADMIN_REPLY(12),
        /** A client requests a receipt for its own command, or the stored evidence: see {@code ProofFrames}. */
        PROOF(13),
        PROOF_REPLY(14);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }
}
