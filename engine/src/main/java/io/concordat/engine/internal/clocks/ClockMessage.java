package io.concordat.engine.internal.clocks;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.protocol.Message;
import io.concordat.transport.Transport.Lane;

/**
 * Asks a node for its wall clock, or answers that. It relies on the connection and is not signed: under PBFT only
 * the wall clock counts, about which a node can lie anyway.
 */
public sealed interface ClockMessage extends Message {
    /** No cluster has this group, so the frames reach no group. */
    int GROUP = Integer.MAX_VALUE - 1;

    /** @param askedAt the sender's monotonic clock in milliseconds, which the answer repeats */
    record ClockQuestion(long askedAt) implements ClockMessage {
        private static final int KIND = 1;

        @Override
        public int kind() {
            return KIND;
        }

        @Override
        public Bytes body() {
            return new ByteWriter(Long.BYTES).u64(askedAt).toBytes();
        }
    }

    /** See {@link ClusterClock#answered}. */
    record ClockAnswer(long askedAt, long wallMillis, long agreedMillis) implements ClockMessage {
        private static final int KIND = 2;

        @Override
        public int kind() {
            return KIND;
        }

        @Override
        public Bytes body() {
            return new ByteWriter(3 * Long.BYTES)
                    .u64(askedAt)
                    .u64(wallMillis)
                    .u64(agreedMillis)
                    .toBytes();
        }
    }

    static ClockMessage decode(Codec.Input input) throws MalformedException {
        return ByteReader.all(input.body(), in -> switch (input.kind()) {
            case ClockQuestion.KIND -> new ClockQuestion(in.u64());
            case ClockAnswer.KIND -> new ClockAnswer(in.u64(), in.u64(), in.u64());
            default -> throw new MalformedException("a message about clocks of kind " + input.kind());
        });
    }

    @Override
    default long term() {
        return 0;
    }

    @Override
    default long index() {
        return 0;
    }

    @Override
    default Lane lane() {
        return Lane.CONTROL;
    }

    @Override
    default boolean signed() {
        return false;
    }
}
