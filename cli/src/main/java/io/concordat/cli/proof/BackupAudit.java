package io.concordat.cli.proof;

import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.TrustedEpochs;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.proof.Unproved.Part;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.error.ErrorCode;
import io.concordat.files.BackupFile;
import io.concordat.node.internal.restore.BackupSnapshots;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Ties a backup to the auditor's keys and epochs. It holds the certificates of its epochs, but none of its states. */
final class BackupAudit {
    private BackupAudit() {}

    /** Throws if the backup contradicts the keys, or without keys its own epochs. */
    static Unproved of(BackupFile backup, @Nullable AuditorKeys keys) throws IOException {
        Unproved unproved = new Unproved();
        EpochHistory carried = backup.head().history();
        TrustedEpochs known = new TrustedEpochs(carried);
        if (keys == null) {
            unproved.add(Part.KEYS, "members and epochs");
        } else {
            mustHold(backup, keys.epochs().contradiction(carried));
            known = keys.epochs().extendedBy(carried);
            unproved.addIfLater(keys.epochs(), carried.epoch());
            if (carried.epoch() == 0 && !keys.sameRules(backup.head().configuration())) {
                unproved.add(Part.CONFIGURATION, "epoch 0");
            }
        }
        for (GroupDefinition group : backup.configuration().groups()) {
            Manifest state = new BackupSnapshots(backup).of(group).manifest();
            mustHold(backup, known.outOfBounds(group.id(), state.membership().epoch(), state.index()));
            unproved.add(Part.STATES, group.name());
        }
        unproved.add(Part.NOTES, "when the backup was taken");
        unproved.add(Part.NOTES, "which groups were removed meanwhile");
        if (carried.epoch() == 0) {
            unproved.add(Part.NOTES, "the addresses and code versions of epoch 0");
        }
        return unproved;
    }

    private static void mustHold(BackupFile backup, @Nullable String error) {
        if (error != null) {
            throw new CommandFailed(
                            ErrorCode.VERIFICATION_FAILED,
                            backup.name() + ": " + error,
                            "a backup of the cluster that cluster.toml and epochs describe")
                    .next("A restore or a recovery creates another cluster, so older backups need the old files.");
        }
    }
}
