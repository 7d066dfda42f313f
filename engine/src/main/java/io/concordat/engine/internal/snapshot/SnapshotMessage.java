package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.engine.internal.snapshot.Manifest.Chunk;
import io.concordat.protocol.Message;
import io.concordat.transport.Transport.Lane;
import java.util.List;

/**
 * What replicas say to each other to move a snapshot: the receiver pulls. Nothing here is a promise and nothing is
 * signed; the signed announcement of the snapshot holds the manifest's hash, and the manifest every chunk's.
 */
public sealed interface SnapshotMessage extends Message
        permits SnapshotMessage.Ask,
                SnapshotMessage.AskForNew,
                SnapshotMessage.Piece,
                SnapshotMessage.Taken,
                SnapshotMessage.Absent,
                Fingerprint {
    /** The snapshot's index. */
    @Override
    long index();

    Hash manifest();

    @Override
    default long term() {
        return 0;
    }

    @Override
    default Lane lane() {
        return Lane.BULK;
    }

    @Override
    default boolean signed() {
        return false;
    }

    @Override
    default Bytes body() {
        return new ByteWriter(Hash.LENGTH + 4)
                .raw(manifest().bytes())
                .u32(number())
                .toBytes();
    }

    /** Which chunk, -1 for the manifest. The pieces of a durable store follow the chunks. */
    int number();

    /** Asks for the manifest, or for one chunk. */
    record Ask(long index, Hash manifest, int number) implements SnapshotMessage {

        @Override
        public int kind() {
            return SnapshotCodec.ASK;
        }
    }

    /**
     * Asks for a snapshot at {@code index} or later that does not exist yet. It travels as an {@link Ask} for a
     * manifest whose hash is zero.
     */
    record AskForNew(long index) implements SnapshotMessage {
        @Override
        public int kind() {
            return SnapshotCodec.ASK;
        }

        @Override
        public Hash manifest() {
            return Hash.ZERO;
        }

        @Override
        public int number() {
            return -1;
        }
    }

    /** The manifest or one chunk; not verified yet. */
    record Piece(long index, Hash manifest, int number, Bytes content) implements SnapshotMessage {
        @Override
        public int kind() {
            return SnapshotCodec.PIECE;
        }

        @Override
        public List<Bytes> payload() {
            return List.of(content);
        }
    }

    /**
     * The sender has taken a snapshot, and its state hash was {@code manifest}: equal on all replicas, or they have
     * diverged.
     */
    record Taken(long index, Hash manifest) implements SnapshotMessage {
        @Override
        public int kind() {
            return SnapshotCodec.TAKEN;
        }

        @Override
        public int number() {
            return 0;
        }
    }

    /** The sender does not have what was asked for. */
    record Absent(long index, Hash manifest, int number) implements SnapshotMessage {
        @Override
        public int kind() {
            return SnapshotCodec.ABSENT;
        }
    }

    /** Decodes snapshot messages; all other kinds go to the protocol's own codec. Stateless. */
    public static final class SnapshotCodec implements Message.Codec {
        /** Kinds from this one on belong to snapshots. */
        public static final int FIRST_KIND = 252;

        static final int TAKEN = FIRST_KIND;
        static final int ASK = 253;
        static final int PIECE = 254;
        static final int ABSENT = 255;

        private final Message.Codec others;

        public SnapshotCodec(Message.Codec others) {
            this.others = others;
        }

        @Override
        public Message decode(Input input) throws MalformedException, BadSignatureException {
            int kind = input.kind();
            if (kind < TAKEN) {
                return others.decode(input);
            }
            ByteReader in = new ByteReader(input.body());
            Hash manifest = new Hash(in.raw(Hash.LENGTH));
            int number = in.u32();
            in.end();
            long index = input.index();
            Bytes payload = input.payload();
            if (input.term() != 0 || index < 1 || number < -1 || number >= Manifest.MAX_PIECES) {
                throw new MalformedException(
                        "chunk " + number + " of a snapshot at " + index + " in term " + input.term());
            }
            int most = kind != PIECE ? 0 : number < 0 ? Manifest.MAX_BYTES : Chunk.MAX;
            if (payload.length() > most || (kind == PIECE && payload.isEmpty())) {
                throw new MalformedException("a payload of " + payload.length() + " bytes, at most " + most);
            }
            return switch (kind) {
                case TAKEN -> new Taken(index, manifest);
                case ASK -> manifest.equals(Hash.ZERO) ? new AskForNew(index) : new Ask(index, manifest, number);
                case PIECE -> new Piece(index, manifest, number, payload);
                default -> {
                    Fingerprint fingerprint = Fingerprint.in(index, manifest, number);
                    yield fingerprint == null ? new Absent(index, manifest, number) : fingerprint;
                }
            };
        }
    }
}
