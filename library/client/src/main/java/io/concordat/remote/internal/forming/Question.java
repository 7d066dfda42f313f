package io.concordat.remote.internal.forming;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * Asks a peer whether it has a cluster.
 *
 * @param from the name of the sender, empty for a client
 * @param to the name that the sender has for the receiver
 * @param last whether the first founder forms a cluster if all answers to this question are {@link FormingAnswer.Empty}
 */
public record Question(String from, String to, boolean last) {
    private static final int FORMAT = 1;
    private static final int LONGEST_NAME = 64;

    public Bytes encode() {
        return new ByteWriter(160)
                .u8(FORMAT)
                .sized(Bytes.utf8(from))
                .sized(Bytes.utf8(to))
                .flag(last)
                .toBytes();
    }

    public static Question decode(Bytes encoded) throws MalformedException {
        return ByteReader.all(encoded, in -> {
            int format = in.u8();
            if (format != FORMAT) {
                throw new MalformedException("a question has the unknown format " + format);
            }
            return new Question(
                    in.sized(LONGEST_NAME).toUtf8(), in.sized(LONGEST_NAME).toUtf8(), in.flag());
        });
    }
}
