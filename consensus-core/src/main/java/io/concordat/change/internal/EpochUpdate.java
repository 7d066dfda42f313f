package io.concordat.change.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive certificates for a member or client in an earlier epoch. Nothing in it is verified yet.
 *
 * @param configuration the configuration of the epoch that the last certificate begins; null if further certificates
 *     follow
 */
public record EpochUpdate(List<HandoverCertificate> certificates, @Nullable Configuration configuration) {
    public EpochUpdate {
        certificates = List.copyOf(certificates);
    }

    public Bytes encode() {
        return new ByteWriter(4_096)
                .list(certificates, HandoverCertificate::encode)
                .optional(configuration, (each, out) -> out.sized(each.encode()))
                .toBytes();
    }

    public static EpochUpdate decode(ByteReader in) throws MalformedException {
        return new EpochUpdate(
                in.list(100, HandoverCertificate::decode),
                in.optional(each -> Configuration.decode(each.sized(Configuration.MAX_BYTES))));
    }
}
