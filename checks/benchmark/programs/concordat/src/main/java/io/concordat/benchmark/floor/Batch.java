package io.concordat.benchmark.floor;

import io.concordat.benchmark.load.Connection;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The bundles that share one entry of the floor's log, and the clients that wait for them. */
final class Batch {
    final long index;

    private final List<byte[]> parts = new ArrayList<>();
    private final List<Sender> senders = new ArrayList<>();

    private record Sender(Channel client, int commands) {}

    Batch(long index) {
        this.index = index;
    }

    void add(Channel client, Message bundle) {
        parts.add(bundle.header());
        parts.add(bundle.payload());
        senders.add(new Sender(client, bundle.payload().length / Connection.PAYLOAD_BYTES));
    }

    boolean isEmpty() {
        return senders.isEmpty();
    }

    byte[] encode() {
        return Unpooled.copiedBuffer(parts.toArray(byte[][]::new)).array();
    }

    /** Adds one to the counter for each command, sends each client its values, and returns the last value. */
    long execute(long counter) {
        long value = counter;
        for (Sender sender : senders) {
            ByteBuffer reply = ByteBuffer.allocate(sender.commands() * Long.BYTES);
            while (reply.hasRemaining()) {
                reply.putLong(++value);
            }
            Links.send(sender.client(), Message.unsigned(sender.commands(), reply.array()));
        }
        return value;
    }
}
