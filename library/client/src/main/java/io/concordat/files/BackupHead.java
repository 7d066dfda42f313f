package io.concordat.files;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import java.time.Instant;

/**
 * The cluster from which a backup was taken.
 *
 * @param history its certificates, up to the epoch of {@code configuration}
 * @param configuration when the backup began. All its snapshots were written by the code that this names
 * @param taken by the clock of the administrator
 */
public record BackupHead(EpochHistory history, Configuration configuration, Instant taken) {
    static final int MAX_BYTES = 64 << 20;

    Bytes encode() {
        ByteWriter out = new ByteWriter(8_192).raw(history.cluster()).u64(taken.toEpochMilli());
        return history.roster(0)
                .encode(out)
                .sized(configuration.encode())
                .list(history.certificates(), HandoverCertificate::encode)
                .toBytes();
    }

    /** Verifies the certificates. */
    static BackupHead decode(ByteReader in) throws MalformedException {
        Bytes cluster = in.raw(GroupContext.CLUSTER_ID_LENGTH).compact();
        Instant taken = Instant.ofEpochMilli(in.u64());
        Roster first = Roster.decode(in);
        Configuration configuration = Configuration.decode(in.sized(Configuration.MAX_BYTES));
        EpochUpdate update = new EpochUpdate(in.list(100, HandoverCertificate::decode), configuration);
        EpochHistory history = new EpochHistory(cluster, first).extend(update, new Ed25519Verifier());
        if (history.epoch() != configuration.epoch()) {
            throw new MalformedException("its certificates do not lead to epoch " + configuration.epoch());
        }
        return new BackupHead(history, configuration, taken);
    }
}
