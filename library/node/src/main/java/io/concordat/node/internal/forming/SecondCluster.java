package io.concordat.node.internal.forming;

import io.concordat.change.Configuration;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.remote.internal.forming.FormSettings;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Stops a founder that has formed a cluster although an earlier one still has it as a member. Only an operator can tell
 * which of the two holds the right data, so a file keeps the founder stopped until {@code form.cluster-id} decides.
 */
public final class SecondCluster {
    /** Holds the reason. */
    private static final String FILE = "second-cluster";

    private SecondCluster() {}

    /** Throws {@link ConfigRefused} for a founder that was stopped, unless its cluster has been chosen since. */
    public static void requireNone(NodeDirectory directory) throws IOException {
        Path file = directory.home().resolve(FILE);
        if (Files.exists(file) && !isChosen(directory)) {
            throw new ConfigRefused(ErrorCode.WRONG_CLUSTER, Files.readString(file), "one of these two steps");
        }
    }

    /**
     * Members that a restore or recovery has left behind stop nobody. Several founders stop only for a cluster that
     * still has a quorum, so that one forgotten directory cannot stop them all.
     */
    static boolean isShownBy(Reminder reminder, NodeDirectory directory, Configuration newest) {
        ClusterFile first = directory.epochs().first();
        int self = directory.own().node();
        return !reminder.cluster().equals(first.id())
                && first.nodes().stream().anyMatch(founder -> founder.node() == self)
                && newest.roster()
                        .member(self)
                        .filter(own -> own.name().equals(reminder.to()))
                        .isPresent()
                && (first.nodes().size() == 1 || reminder.quorum())
                && RestoreFloor.of(newest.settings()) == 0
                && !isChosen(directory);
    }

    private static boolean isChosen(NodeDirectory directory) {
        return ConfigKeys.text(directory.own().settings(), FormSettings.CLUSTER_ID)
                .equalsIgnoreCase(directory.epochs().first().id().toHex());
    }

    static String reason(Reminder reminder, NodeDirectory directory) {
        String earlier = reminder.cluster().toHex();
        String own = directory.epochs().first().id().toHex();
        return reminder.to() + " has formed the cluster " + own + ", but " + reminder.from()
                + " still has it as a member"
                + " of the cluster " + earlier
                + ". To return to that cluster, move this node's directory aside, which keeps"
                + " what clients have written here, and start with an empty one and " + FormSettings.CLUSTER_ID + "="
                + earlier
                + ". To keep this cluster instead, set " + FormSettings.CLUSTER_ID + "=" + own;
    }

    /** Blocks. */
    static void note(String reason, NodeDirectory directory) {
        try {
            DurableFiles.replace(directory.home().resolve(FILE), reason);
        } catch (IOException e) {
            Logs.of(SecondCluster.class)
                    .error("A restart will not remember why this node has stopped: {}", e.toString());
        }
    }
}
