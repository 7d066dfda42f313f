package io.concordat.node.internal.founding;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.client.ClientException;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.node.internal.forming.JoinSettings;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.connection.KnownCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** The last step of a join by a public line. The new member fetches the epochs with its own, enrolled client key. */
public final class PreparedJoin {
    private PreparedJoin() {}

    public static ClusterMember run(Path clusterFile, Path home, Map<String, String> settings, Duration timeout)
            throws IOException {
        try {
            FounderDirectory directory = new FounderDirectory(home);
            if (!directory.isPrepared()) {
                throw ConfigRefused.usage(
                        home + " has no line of a member",
                        "the directory that was given to `concordat prepare --self`");
            }
            JoinSettings chosen = JoinSettings.of(settings);
            ClusterFile first = ClusterFile.read(clusterFile);
            EpochHistory known =
                    EpochsFile.readAsClient(clusterFile.toAbsolutePath().resolveSibling(""), first);
            ClientIdentity self =
                    new ClientIdentity(ClientFile.read(home.resolve(ClientFile.NAME)), chosen.certificates());
            try (ConcordatAdmin cluster =
                    ConcordatAdmin.of(KnownCluster.addressedBy(home, first, known), self, timeout)) {
                Settings own = chosen.fitting(configuration(cluster, home));
                return directory.join(first, cluster.history(), own);
            }
        } catch (ConfigRefused e) {
            throw new ClientException(
                    e.code(), String.valueOf(e.asIllegalArgument().getMessage()));
        }
    }

    private static Configuration configuration(ConcordatAdmin cluster, Path home) {
        try {
            return cluster.configuration();
        } catch (ClientException e) {
            // A refusal of a certificate has its own advice.
            if (e.code() != ErrorCode.WRONG_IDENTITY || Advice.isIn(String.valueOf(e.getMessage()))) {
                throw e;
            }
            throw new ClientException(
                    e.code(),
                    Advice.with(
                            "the cluster has not added the line of " + home,
                            "Join again when enough administrators have run `concordat member add --line`."));
        }
    }
}
