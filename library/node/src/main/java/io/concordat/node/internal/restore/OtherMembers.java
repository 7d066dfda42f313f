package io.concordat.node.internal.restore;

import io.concordat.change.internal.EpochHistory;
import io.concordat.client.MemberStatus;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.remote.internal.connection.ClusterConnection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a stopped member can find out about the rest of its cluster. It writes nothing. Blocks. */
public final class OtherMembers {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private OtherMembers() {}

    /** Why the cluster may still serve without this member; null if nothing says so, or it cannot ask. */
    public static @Nullable String signOfService(NodeDirectory directory) {
        ClientIdentity identity;
        try {
            identity = new ClientIdentity(
                    ClientFile.read(directory.home().resolve(ClientFile.NAME)), usableCertificates(directory));
        } catch (ConfigRefused missingOrDamaged) {
            return null;
        }
        ClusterFile file = directory.epochs().file();
        EpochHistory known = directory.epochs().known();
        try (ClusterConnection.Groups groups =
                new ClusterConnection.Groups(directory.home(), file, identity, TIMEOUT, TIMEOUT)) {
            groups.learn(known);
            List<MemberStatus> members =
                    groups.group(file.groups().get(0).name()).statuses(TIMEOUT).join();
            // The removal of a member revokes the key with which it could ask.
            if (members.stream().anyMatch(member -> member.error().startsWith(ErrorCode.WRONG_IDENTITY.name()))) {
                return "other members are running and refuse the key or the certificate of this one, as after its"
                        + " removal or an expiry";
            }
            List<Integer> leaders = members.stream()
                    .filter(member -> member.ready() && member.leader() != 0)
                    .map(MemberStatus::leader)
                    .toList();
            boolean quorum = leaders.stream()
                    .anyMatch(leader -> Collections.frequency(leaders, leader)
                            >= known.roster().quorum());
            return quorum ? "the other members are running and have a quorum" : null;
        }
    }

    /**
     * An expired certificate keeps a member from starting while its cluster works. So it asks without one: the others
     * then answer or refuse, and both show that they run.
     */
    private static @Nullable TlsCertificates usableCertificates(NodeDirectory directory) {
        try {
            return directory.certificates();
        } catch (ConfigRefused unusable) {
            return null;
        }
    }
}
