package io.concordat.net.internal.peer;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.Protobuf;
import io.concordat.net.wire.HelloWire;
import io.concordat.transport.Frame;
import java.util.Set;

/** Continues the hello on the control lane: the nodes to which the sender is connected, whenever they have changed. */
final class LinksFrame {
    /** Far more than the members of two epochs. */
    private static final int MOST_BYTES = 4 << 10;

    private LinksFrame() {}

    static Frame encode(Set<Integer> nodes) {
        return Frame.of(
                Frame.Kind.HELLO,
                0,
                Protobuf.encode(HelloWire.Links.newBuilder().addAllNodes(nodes)),
                Bytes.EMPTY);
    }

    static Set<Integer> decode(Frame frame) throws MalformedException {
        if (frame.length() > MOST_BYTES) {
            throw new MalformedException("a list of links has " + frame.length() + " bytes");
        }
        return Set.copyOf(
                Protobuf.decode(HelloWire.Links.parser(), frame.header()).getNodesList());
    }
}
