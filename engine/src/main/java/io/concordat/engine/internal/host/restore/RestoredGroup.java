package io.concordat.engine.internal.host.restore;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.Restoration;
import io.concordat.engine.internal.log.RestoredLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotSchedule.Pace;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.SnapshotWriter;
import io.concordat.engine.internal.snapshot.SnapshotWriter.WriteJob;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One group of a new cluster that begins with a given state. Its epoch 0 has no log: the new voters sign a handover at
 * the index of the state, which is the base of epoch 1. So members that are wiped or added get it as after any change.
 */
public final class RestoredGroup {
    private static final Bytes DOMAIN = Bytes.utf8("concordat/restored/1\n");

    private final FrozenGroup base;
    private final EpochHistory history;

    /** The signers of epoch 0 by node, and what verifies their signatures. */
    public record Voters(SortedMap<Integer, Signer> signers, Verifier verifier) {}

    /** With the Ed25519 keys of production. */
    public RestoredGroup(
            EpochHistory origin,
            Configuration next,
            SortedMap<Integer, Signer> voters,
            FrozenGroup saved,
            Restoration restoration) {
        this(origin, next, new Voters(voters, new Ed25519Verifier()), saved, restoration);
    }

    /**
     * @param origin the group in epoch 0 of the new cluster
     * @param next the configuration of epoch 1
     */
    public RestoredGroup(
            EpochHistory origin, Configuration next, Voters voters, FrozenGroup saved, Restoration restoration) {
        this.base = restoration.base(saved, origin.roster().membership(0), next);
        Hash last =
                Hash.of(DOMAIN, origin.context(0).prefix(), base.view().root().bytes());
        Handover handover = new Handover(
                origin.context(0),
                base.index(),
                last,
                base.effectiveNanos(),
                next.roster(),
                next.digest(),
                new TreeMap<>(),
                1);
        SortedMap<Integer, Bytes> signatures = new TreeMap<>();
        voters.signers().forEach((node, signer) -> signatures.put(node, signer.sign(handover.signedBytes())));
        try {
            this.history = origin.extend(
                    new EpochUpdate(List.of(new HandoverCertificate(handover, signatures)), next), voters.verifier());
        } catch (MalformedException e) {
            throw new IllegalArgumentException("these are not the keys of the voters", e);
        }
    }

    public EpochHistory history() {
        return history;
    }

    /** Writes snapshot and log to a new disk; durable when it returns. */
    public void writeTo(Disk disk, int self) throws IOException {
        WriteJob.Metadata at = new WriteJob.Metadata(
                0, history.boundary(1).hash(), history.roster(0).membership(0), Pace.NONE);
        Manifest written = SnapshotWriter.writeNow(SnapshotStore.open(disk.snapshots(history.group())), base, at);
        RestoredLog.write(disk, self, history, written.mark());
    }
}
