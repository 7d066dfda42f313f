package io.concordat.storage.internal.history;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.HandoverCertificate;
import org.jspecify.annotations.Nullable;

/**
 * What a tool needs to execute the entries of one file without the member's log.
 *
 * @param certificate has begun the epoch; null in epoch 0, as is the {@code charter}
 * @param firstRules the log's whole record of the rules of epoch 0; null if it has none
 */
public record HistoryEpoch(
        @Nullable HandoverCertificate certificate, @Nullable Configuration charter, @Nullable Bytes firstRules) {
    Bytes encode() {
        return new ByteWriter(4_096)
                .optional(certificate, HandoverCertificate::encode)
                .optional(charter, (each, out) -> out.sized(each.encode()))
                .optional(firstRules, (each, out) -> out.sized(each))
                .toBytes();
    }

    static HistoryEpoch decode(ByteReader in) throws MalformedException {
        return new HistoryEpoch(
                in.optional(HandoverCertificate::decode),
                in.optional(each -> Configuration.decode(each.sized(Configuration.MAX_BYTES))),
                in.optional(each -> each.sized(each.remaining())));
    }
}
