package io.concordat.node.internal.member;

import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.client.internal.Futures;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.FileErrors;
import io.concordat.files.HostAddress;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.connection.KnownCluster;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;

/** A node that was moved while it was down knows only its old address, and learns no epoch before it listens. */
public final class MissedMove {
    private static final Logger LOG = Logs.of(MissedMove.class);
    private static final Duration SEARCH = Duration.ofSeconds(10);

    private MissedMove() {}

    /** Asks the other members, as a client. Returns whether the directory now has another address for the node. */
    public static boolean learn(NodeDirectory directory) {
        EpochHistory known = directory.epochs().known();
        if (known.roster().members().size() == 1) {
            return false;
        }
        try (ConcordatAdmin client = ConcordatAdmin.of(
                KnownCluster.addressedBy(directory.home(), directory.epochs().file(), known),
                directory.client(),
                SEARCH)) {
            Futures.await(client.changes().refresh(SEARCH), SEARCH);
            EpochHistory newest = client.history();
            ClusterMember before = directory.self(known);
            ClusterMember now = directory.self(newest);
            if (newest.configuration() == null
                    || now.equals(now.at(before.host(), before.peerPort(), before.clientPort()))) {
                return false;
            }
            EpochsFile.write(directory.home(), newest);
            LOG.info("This node was moved to {} while it was down.", new HostAddress(now.host(), now.peerPort()));
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "This node was moved while it was down, but cannot store its new address: {}",
                    FileErrors.describe(e));
            return false;
        } catch (ConfigRefused e) {
            LOG.debug("The node cannot ask whether it was moved: {}", e.getMessage());
            return false;
        }
    }
}
