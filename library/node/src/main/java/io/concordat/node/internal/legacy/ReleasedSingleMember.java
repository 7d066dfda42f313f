package io.concordat.node.internal.legacy;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.files.EpochsFile;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.directory.LocalCluster;
import io.concordat.node.internal.directory.SingleMemberFile;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.RocksDisk;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A group of one of an earlier release began its logs in epoch 1. So the member certifies that epoch 0 has ended
 * without an entry, and no entry is rewritten. The first start converts the directory.
 */
public final class ReleasedSingleMember {
    private ReleasedSingleMember() {}

    /** {@code next}: the configuration of epoch 1. */
    public static EpochHistory history(LocalCluster cluster, Configuration next, int group) {
        Handover handover = new Handover(
                new GroupContext(cluster.id(), group, 0),
                0,
                Hash.ZERO,
                0,
                next.roster(),
                next.digest(),
                new TreeMap<>(),
                1);
        Ed25519Signer signer =
                new Ed25519Signer(cluster.key(SingleMemberFile.MEMBER).seed());
        HandoverCertificate certificate = new HandoverCertificate(
                handover, new TreeMap<>(Map.of(SingleMemberFile.MEMBER, signer.sign(handover.signedBytes()))));
        try {
            return new EpochHistory(cluster.id(), next.roster())
                    .forGroup(group, 0)
                    .extend(new EpochUpdate(List.of(certificate), next), new Ed25519Verifier());
        } catch (MalformedException e) {
            throw new IllegalStateException("the only member has signed it", e);
        }
    }

    /**
     * A member has run on {@code home} and is closed. Its {@code configuration} has the rules under which the logs are
     * executed, and {@code history} is that of its group 0.
     */
    public static void convert(Path home, LocalCluster cluster, Configuration configuration, EpochHistory history)
            throws IOException {
        DataDirectory data = DataDirectory.open(home.resolve(NodeFile.DATA), cluster.id(), SingleMemberFile.MEMBER);
        try (RocksDisk disk = RocksDisk.open(data, true, 0, fresh -> {})) {
            data.markChanging();
            for (GroupDefinition group : configuration.groups()) {
                EpochRecords.declareEntered(disk, history(cluster, configuration, group.id()));
            }
            EpochsFile.write(data.path(), history);
            DurableFiles.sync(data.path());
            // Last: until now a start ignores all of this, and converts again.
            SingleMemberFile.converted(home, cluster);
        }
    }
}
