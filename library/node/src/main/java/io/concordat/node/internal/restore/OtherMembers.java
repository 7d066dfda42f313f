package io.concordat.node.internal.restore;

import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.client.MemberStatus;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.remote.internal.connection.ClusterConnection;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a stopped member can find out about the rest of its cluster. It writes nothing. Blocks. */
public final class OtherMembers {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** A host on which no member runs refuses a connection within this time. */
    private static final Duration PROMPT = Duration.ofSeconds(2);
    /** A paused member, or one on a busy host, is as silent as a lost host. So silence is not believed at once. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private OtherMembers() {}

    /**
     * Why the cluster may still serve without this member; null if nothing says so.
     *
     * @param known the newest epochs that the member or the directory around it has
     */
    public static @Nullable String signOfService(
            NodeDirectory directory, EpochHistory known, Consumer<String> warnings) {
        ClientIdentity identity = new ClientIdentity(clientKey(directory), usableCertificates(directory));
        ClusterFile file = directory.epochs().file();
        try (ClusterConnection.Groups groups =
                new ClusterConnection.Groups(directory.home(), file, identity, TIMEOUT, TIMEOUT)) {
            groups.learn(known);
            long first = System.nanoTime();
            while (true) {
                long began = System.nanoTime();
                List<MemberStatus> members = groups.group(file.groups().get(0).name())
                        .statuses(TIMEOUT)
                        .join();
                String sign = signIn(members, known.roster());
                if (sign != null || System.nanoTime() - began < PROMPT.toNanos()) {
                    return sign;
                } else if (System.nanoTime() - first > PATIENCE.toNanos()) {
                    warnings.accept("Some of the other members have neither answered nor refused the connection for "
                            + PATIENCE.toSeconds()
                            + " s. Before you start the new cluster, make sure that they are"
                            + " stopped, and not only cut off.");
                    return null;
                }
            }
        }
    }

    private static @Nullable String signIn(List<MemberStatus> members, Roster roster) {
        // The removal of a member revokes the key with which it could ask.
        if (members.stream().anyMatch(member -> member.error().startsWith(ErrorCode.WRONG_IDENTITY.name()))) {
            return "other members are running and refuse the key or the certificate of this one, as after its"
                    + " removal, an expiry or the loss of its client.toml";
        }
        // One correct member that is ready suffices, because the quorum may have changed since this member stopped.
        long ready = members.stream().filter(MemberStatus::ready).count();
        return ready >= roster.oneCorrect() ? "the other members are running and have a quorum" : null;
    }

    /** Members that run answer an unknown key or refuse it, and both show that they run. */
    private static ClientFile clientKey(NodeDirectory directory) {
        try {
            return ClientFile.read(directory.home().resolve(ClientFile.NAME));
        } catch (ConfigRefused missingOrDamaged) {
            return new ClientFile(Ed25519Key.generate(new SecureRandom()), false);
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
