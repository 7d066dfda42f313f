package io.concordat.cli.backup;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.cli.internal.Output;
import io.concordat.files.ClusterFile;
import io.concordat.files.EpochsFile;
import io.concordat.files.HostAddress;
import io.concordat.node.internal.json.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The members of a cluster that restore or recover has just written, and how further ones can join. */
record NewMembers(Configuration configuration) {
    static NewMembers in(Path directory) {
        ClusterFile first = ClusterFile.read(directory.resolve(ClusterFile.NAME));
        return new NewMembers(
                Objects.requireNonNull(EpochsFile.read(directory, first).configuration()));
    }

    List<ClusterMember> all() {
        return configuration.roster().members();
    }

    List<Map<String, Object>> json() {
        return all().stream()
                .map(member -> Json.object("node", member.node(), "name", member.name(), "address", address(member)))
                .toList();
    }

    /** One line for each member with a name. Numbers are given anew, so only this tells whose directory is which. */
    List<String> directories() {
        return all().stream()
                .filter(member -> !member.name().isEmpty())
                .map(member -> "node-" + member.node() + " is " + member.name() + ", at " + address(member))
                .toList();
    }

    private static String address(ClusterMember member) {
        return new HostAddress(member.host(), member.peerPort()).toString();
    }

    boolean joinWithSecret() {
        return configuration.clients().stream().anyMatch(EnrolledClient::isOfSecret);
    }

    /** For an operator who has given a secret, and may count on it. */
    void noteIfSecretIsVoid() {
        if (!joinWithSecret()) {
            Output.say("note: the secret has no power in the new cluster: "
                    + (configuration.roster().byzantine()
                            ? "a pbft cluster cannot have a secret."
                            : "it was revoked, or the old cluster has not formed from a secret."));
        }
    }
}
