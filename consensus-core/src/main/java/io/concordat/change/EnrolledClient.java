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
    /**
     * The name of the administrator's key that is derived from the secret of a cluster. Every member has that secret,
     * so a switch to PBFT revokes the key.
     */
    public static final String SECRET = "cluster-secret";

    public EnrolledClient {
        Fields.requireText("the name of a client", name);
        Fields.requireKey(key);
    }

    /** Whether this is the key called {@link #SECRET}. */
    public boolean isOfSecret() {
        return name.equals(SECRET);
    }

    void encode(ByteWriter out) {
        out.sized(Bytes.utf8(name)).raw(key).flag(admin);
    }

    static EnrolledClient decode(ByteReader in) throws MalformedException {
        return new EnrolledClient(Fields.text(in), Fields.key(in), in.flag());
    }
}
