package io.concordat.net.internal.peer;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.net.wire.HelloWire;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Continues the hello on the control lane, whenever its content has changed.
 *
 * @param nodes those to which the sender is connected
 * @param slowLane the lane of which the sender reports a {@link Transit}, if it does
 * @param moving see {@link Transit#moving}
 */
record LinksFrame(Set<Integer> nodes, @Nullable Lane slowLane, boolean moving) {
    /** Far more than the members of two epochs. */
    private static final int MOST_BYTES = 4 << 10;

    /** By their numbers. The control lane has no long frames, so its number stands for none. */
    private static final List<Lane> LANES = List.of(Lane.CONTROL, Lane.REPLICATION, Lane.BULK);

    Frame encode() {
        HelloWire.Links.Builder links = HelloWire.Links.newBuilder()
                .addAllNodes(nodes)
                .setSlowLane(slowLane == null ? 0 : LANES.indexOf(slowLane))
                .setMoving(moving);
        return Frame.of(Frame.Kind.HELLO, 0, Protobuf.encode(links), Bytes.EMPTY);
    }

    static LinksFrame decode(Frame frame) throws MalformedException {
        if (frame.length() > MOST_BYTES) {
            throw new MalformedException("a list of links has " + frame.length() + " bytes");
        }
        HelloWire.Links links = Protobuf.decode(HelloWire.Links.parser(), frame.header());
        int lane = links.getSlowLane();
        return new LinksFrame(
                Set.copyOf(links.getNodesList()),
                lane > 0 && lane < LANES.size() ? LANES.get(lane) : null,
                links.getMoving());
    }
}
