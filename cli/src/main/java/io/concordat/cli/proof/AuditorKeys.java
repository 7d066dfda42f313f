package io.concordat.cli.proof;

import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.TrustedEpochs;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.files.EpochsFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What the auditor trusts: a {@code cluster.toml}, and the file {@code epochs} beside it. */
record AuditorKeys(ClusterFile first, TrustedEpochs epochs) {
    static AuditorKeys read(Path file) {
        ClusterFile first = ClusterFile.read(file);
        return new AuditorKeys(
                first,
                new TrustedEpochs(EpochsFile.readAsClient(file.toAbsolutePath().resolveSibling(""), first)));
    }

    /** Whether another copy of epoch 0 would execute and name commands alike. No quorum signs that epoch. */
    boolean sameRules(ClusterFile other) {
        return sameRules(other, other.enrolled());
    }

    boolean sameRules(Configuration other) {
        return sameRules(first.at(other), other.clients())
                && other.types().isEmpty()
                && other.clients().stream()
                        .allMatch(client -> other.rights(client.key()).isEmpty());
    }

    private boolean sameRules(ClusterFile other, List<EnrolledClient> clients) {
        var ours = first.settings().values();
        var theirs = other.settings().values();
        return epochs.contradiction(other.history()) == null
                && first.revision() == other.revision()
                && first.groups().equals(other.groups())
                && Set.copyOf(first.enrolled()).equals(Set.copyOf(clients))
                && Stream.concat(ours.keySet().stream(), theirs.keySet().stream())
                        .allMatch(key -> ConfigKeys.same(key, ours.get(key), theirs.get(key)));
    }
}
