package io.concordat.etcd.internal.port;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.Requests;
import io.concordat.pacing.internal.PortBudget;
import io.concordat.pacing.internal.PortBudget.Use;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one call, from their first byte until the call is done with them. Each is paid for before it is
 * stored, and again before it is parsed. Methods throw {@link EtcdException} to refuse. Confined to the loop.
 */
final class Inbox {
    /** As in etcd: a write somewhat above its limit gets etcd's error, and a larger request that of gRPC. */
    static final int MAX_BYTES = Requests.MAX_BYTES + (512 << 10);

    /** A request exists as a message and as a command. */
    private static final int COPIES = 2;

    private static final int WAITING_BYTES = 64;
    /** A message of two bytes takes about so much heap, together with its part of the response. */
    private static final int BYTES_PER_MESSAGE = 256;

    private static final int SMALL_BYTES = 32 << 10;
    private static final int MAX_DEPTH = 100;

    private final PortBudget.Account account;
    private final Message type;
    private final Deque<byte[]> waiting = new ArrayDeque<>(1);
    /** What the request that was handed out last has cost. */
    private long running;

    private long paid;

    Inbox(PortBudget.Account account, Message type) {
        this.account = account;
        this.type = type;
    }

    static EtcdException tooLarge(long length) {
        return new EtcdException(
                EtcdException.RESOURCE_EXHAUSTED,
                "grpc: received message larger than max (" + length + " vs. " + MAX_BYTES + ")");
    }

    /** Pays for a request of this length, and returns the array for it. */
    byte[] announce(long length) {
        if (length > MAX_BYTES) {
            throw tooLarge(length);
        }
        pay(cost(length));
        return new byte[(int) length];
    }

    /** As {@link #announce}, for a request that a protocol had to convert. */
    byte[] copyOf(ByteString request) {
        byte[] copy = announce(request.size());
        request.copyTo(copy, 0);
        return copy;
    }

    /** {@code request}: from {@link #announce}. It will not be added. */
    void withdraw(byte[] request) {
        refund(cost(request.length));
    }

    private static long cost(long length) {
        return WAITING_BYTES + COPIES * length;
    }

    /** {@code request}: from {@link #announce}, now filled. */
    void add(byte[] request) {
        waiting.add(request);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** For what a protocol needs beside the request, such as its text. */
    void pay(long bytes) {
        long small = Math.max(0, Math.min(bytes, SMALL_BYTES - paid));
        if ((bytes > small && !account.take(Use.LARGE_CALLS, bytes - small))
                || (small > 0 && !account.take(Use.SMALL_CALLS, small))) {
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
        paid += bytes;
    }

    void refund(long bytes) {
        long large = Math.max(0, Math.min(bytes, paid - SMALL_BYTES));
        account.give(Use.LARGE_CALLS, large);
        account.give(Use.SMALL_CALLS, bytes - large);
        paid -= bytes;
    }

    /** The call is done with the last request. */
    void release() {
        refund(running);
        running = 0;
    }

    /** Drops all but the request that runs. */
    void discard() {
        waiting.clear();
        refund(paid - running);
    }

    @Nullable
    Message next() {
        byte[] request = waiting.poll();
        if (request == null) {
            return null;
        }
        try {
            long objects = BYTES_PER_MESSAGE
                    * countMessages(CodedInputStream.newInstance(request), type.getDescriptorForType(), 0);
            pay(objects);
            running = cost(request.length) + objects;
            return Protobuf.decode(type.getParserForType(), Bytes.wrap(request));
        } catch (IOException | MalformedException e) {
            throw new EtcdException(EtcdException.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage());
        }
    }

    /** The nested messages, and the entries of other lists. */
    private static long countMessages(CodedInputStream in, Descriptor type, int depth) throws IOException {
        long count = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null) {
                requireWireType(field, WireFormat.getTagWireType(tag));
            }
            if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE && depth < MAX_DEPTH) {
                int outer = in.pushLimit(in.readRawVarint32());
                count += 1 + countMessages(in, field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else if (in.skipField(tag)) {
                count += field != null && field.isRepeated() ? 1 : 0;
            } else {
                throw new IOException("the end of a group that has not begun");
            }
        }
        return count;
    }

    /** Java's parser would skip such a field, and so run a transaction without its condition. etcd refuses it. */
    private static void requireWireType(FieldDescriptor field, int wireType) throws IOException {
        boolean packed = field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
        if (wireType != field.getLiteType().getWireType() && !packed) {
            throw new IOException("wrong wire type " + wireType + " for the field " + field.getName());
        }
    }
}
