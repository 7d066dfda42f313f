package io.concordat.change;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * A key that may use the cluster.
 *
 * @param name for operators; empty if it has none
 * @param key an Ed25519 public key, 32 bytes
 * @param admin whether it may also change the cluster
 */
public record EnrolledClient(String name, Bytes key, boolean admin) {
    public EnrolledClient {
        Fields.requireText("the name of a client", name);
        Fields.requireKey(key);
    }

    void encode(ByteWriter out) {
        out.sized(Bytes.utf8(name)).raw(key).flag(admin);
    }

    static EnrolledClient decode(ByteReader in) throws MalformedException {
        return new EnrolledClient(Fields.text(in), Fields.key(in), in.flag());
    }
}
