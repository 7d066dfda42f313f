package io.concordat.protocol;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.transport.Transport.Lane;
import java.util.List;

/** A message between replicas. The signed envelope contains term and index. Immutable. */
public interface Message {
    /** The protocol's code for this kind of message, 1 to 255. */
    int kind();

    long term();

    long index();

    Lane lane();

    /** Whether the envelope must be signed, in a cluster with signatures. */
    boolean signed();

    /** The small Protobuf body, which is part of the signed header. */
    Bytes body();

    /** Bytes outside the signed header. The body must contain a digest or chain hash that covers them. */
    default List<Bytes> payload() {
        return List.of();
    }

    /**
     * Decodes and checks a protocol's messages, as far as this needs no state: lengths, batches, and digests of the
     * payload. Called on any thread; must be stateless. The input may be hostile.
     */
    interface Codec {
        Message decode(Input input) throws MalformedException, BadSignatureException;

        /** One message as it arrived, and the limits of its receiver. */
        record Input(GroupContext context, int kind, long term, long index, Bytes body, Bytes payload, Limits limits) {}
    }

    /**
     * Drops messages that can no longer have an effect, before their signatures are verified: of a quorum's votes only
     * the first ones count. The bytes are not verified yet, so a message may be dropped only if even a correct one
     * would have no effect. Thread-safe.
     */
    @FunctionalInterface
    interface Relevance {
        Relevance OF_EVERYTHING = (kind, term, index, body) -> true;

        boolean matters(int kind, long term, long index, Bytes body);

        /**
         * Whether a signed message can do no more than the protocol's unsigned ones, which rest on the connection. It
         * is then delivered without a check of its signature.
         */
        default boolean decidesNothing(int kind, long term, long index, Bytes body) {
            return false;
        }

        /**
         * Whether messages of this kind consist mostly of signatures. Verifying even a small one would keep an I/O
         * thread from its sockets for too long.
         */
        default boolean holdsManySignatures(int kind) {
            return false;
        }
    }
}
