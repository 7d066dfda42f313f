package fixedleader;

import io.concordat.batch.Batch;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.protocol.Message;
import io.concordat.transport.Transport.Lane;
import java.util.List;

/** The three messages of the protocol. The engine signs their kind, term, index and body. */
final class Messages {
    private static final int APPEND = 1;
    private static final int ACK = 2;
    private static final int COMMIT = 3;

    private Messages() {}

    private interface Plain extends Message {
        @Override
        default Lane lane() {
            return Lane.CONTROL;
        }

        @Override
        default boolean signed() {
            return true;
        }

        @Override
        default Bytes body() {
            return Bytes.EMPTY;
        }
    }

    /** The leader's last entry, with its own term. The batch is outside the signature, so the body is its digest. */
    record Append(long term, long index, Bytes body, Batch batch) implements Plain {
        @Override
        public int kind() {
            return APPEND;
        }

        @Override
        public Lane lane() {
            return Lane.REPLICATION;
        }

        @Override
        public List<Bytes> payload() {
            return List.of(batch.encoded());
        }
    }

    /** A follower promises that its disk has the log up to {@code index}. */
    record Ack(long term, long index) implements Plain {
        @Override
        public int kind() {
            return ACK;
        }
    }

    /** All members have the log up to {@code index}. */
    record Commit(long term, long index) implements Plain {
        @Override
        public int kind() {
            return COMMIT;
        }
    }

    static Message decode(Message.Codec.Input input) throws MalformedException {
        return switch (input.kind()) {
            case APPEND -> decodeAppend(input);
            case ACK -> new Ack(input.term(), input.index());
            case COMMIT -> new Commit(input.term(), input.index());
            default -> throw new MalformedException("there is no message of kind " + input.kind());
        };
    }

    private static Append decodeAppend(Message.Codec.Input input) throws MalformedException {
        Batch batch = Batch.decode(input.payload(), input.limits());
        if (!batch.intact() || !batch.digest(input.context()).bytes().equals(input.body())) {
            throw new MalformedException("the batch does not match its digest");
        }
        return new Append(input.term(), batch.index(), input.body(), batch);
    }
}
