package io.concordat.node.internal.forming;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.files.ConfigRefused;
import io.concordat.remote.internal.forming.Peer;
import io.concordat.remote.internal.forming.Question;

/**
 * Tells a node that is empty, or in another cluster, that a running cluster has a member of its name at its address. It
 * travels and is answered as a {@link Question} is, so its sender has proved the secret.
 *
 * @param from the sender, a member of {@code cluster}
 * @param quorum whether the sender is connected to a quorum of its voters
 */
record Reminder(Bytes cluster, Peer from, String to, boolean quorum) {
    /** Follows the format of a {@link Question}. */
    private static final int FORMAT = 2;

    private static final int LONGEST_TEXT = 512;

    static boolean isIn(Bytes message) {
        return !message.isEmpty() && message.get(0) == FORMAT;
    }

    Bytes encode() {
        return new ByteWriter(256)
                .u8(FORMAT)
                .raw(cluster)
                .sized(Bytes.utf8(from.toString()))
                .sized(Bytes.utf8(to))
                .flag(quorum)
                .toBytes();
    }

    static Reminder decode(Bytes encoded) throws MalformedException {
        try {
            return ByteReader.all(encoded, in -> {
                in.u8();
                return new Reminder(
                        in.raw(16).compact(),
                        Peer.parse(in.sized(LONGEST_TEXT).toUtf8()),
                        in.sized(LONGEST_TEXT).toUtf8(),
                        in.flag());
            });
        } catch (ConfigRefused e) {
            throw new MalformedException(String.valueOf(e.getMessage()), e);
        }
    }
}
