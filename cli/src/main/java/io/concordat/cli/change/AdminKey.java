package io.concordat.cli.change;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.MemberNames;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.PeerDirectory;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.NodeFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/**
 * The key with which a command changes the cluster. No change revokes it, so the cluster keeps an administrator for as
 * long as this file is kept. A change is refused if it would leave the only such key in a place that gets deleted.
 */
final class AdminKey {
    private final Path file;
    private final Bytes key;

    AdminKey(Path directory) {
        this.file = directory.resolve(ClientFile.ADMIN).toAbsolutePath().normalize();
        this.key = ClientFile.read(file).key().publicKey();
    }

    /** Before a change that revokes the administrators that match {@code revoked}. */
    void beforeRevoking(Configuration present, Predicate<EnrolledClient> revoked) {
        List<EnrolledClient> others = others(present.clients());
        if (!others.isEmpty()
                && others.stream().allMatch(revoked)
                && PeerDirectory.holds(file)
                && !isOfSecret(present)) {
            throw atRisk("is among the cached files that commands can fetch again, and may be deleted with them");
        }
    }

    /** Before a change after which the directory of {@code node} is deleted. */
    void beforeRemoving(Configuration present, int node) {
        if (others(present.clients()).isEmpty() && !isOfSecret(present) && enclosingNode() == node) {
            throw atRisk("is in the directory of node " + node + ", which will no longer be used");
        }
    }

    private CommandFailed atRisk(String why) {
        return CommandFailed.usage(
                        "the only administrator's key would be " + file + ". It " + why + "; nothing was changed", "")
                .next("Copy admin.toml, cluster.toml and epochs to a directory that is kept, and repeat the"
                        + " command with --cluster and that directory.");
    }

    /** After any change. */
    void warnIfLeftAlone(List<EnrolledClient> before, Configuration now) {
        if (!others(before).isEmpty() && others(now.clients()).isEmpty() && !isOfSecret(now)) {
            Output.say("WARNING: " + file + " is now the only administrator's key. Keep a copy on another machine, and"
                    + " outside the volumes of nodes: without it the configuration cannot change.");
        }
    }

    /** After a change that has removed {@code member}, whose machine may be given up now. */
    void warnIfOnHostOf(ClusterMember member, Configuration now) {
        if (others(now.clients()).isEmpty()
                && !isOfSecret(now)
                && Hosts.isThisMachine(member.host())
                && now.roster().members().stream().noneMatch(other -> Hosts.isThisMachine(other.host()))) {
            Output.say("WARNING: " + file + " is the only administrator's key, and this is the machine of node "
                    + MemberNames.shown(member) + ". Copy the file before you give up the machine.");
        }
    }

    private List<EnrolledClient> others(List<EnrolledClient> clients) {
        return clients.stream()
                .filter(client -> client.admin() && !client.key().equals(key))
                .toList();
    }

    /** That key follows from the secret, so its file is only a copy. */
    private boolean isOfSecret(Configuration configuration) {
        return configuration.clients().stream()
                .anyMatch(client -> client.isOfSecret() && client.key().equals(key));
    }

    /** The node in whose directory the file lies, or -1. */
    private int enclosingNode() {
        for (Path at = file.getParent(); at != null; at = at.getParent()) {
            if (Files.isReadable(at.resolve(NodeFile.NAME)) && Files.exists(at.resolve(ClusterFile.NAME))) {
                return NodeFile.read(at).node();
            }
        }
        return -1;
    }
}
