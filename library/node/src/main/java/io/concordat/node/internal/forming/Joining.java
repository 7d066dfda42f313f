package io.concordat.node.internal.forming;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.KeyInheritance;
import io.concordat.change.internal.MemberKeys;
import io.concordat.change.internal.Succession;
import io.concordat.client.ClientException;
import io.concordat.client.MemberProgress;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ConfigRefused;
import io.concordat.files.HostAddress;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.connection.KnownCluster;
import io.concordat.remote.internal.forming.FormSettings;
import io.concordat.remote.internal.forming.FormingAnswer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Adds an empty node to a running cluster as a learner, with the power of the secret. The same change removes an
 * unreachable member of its name, which usually has its address. That voter counted in every quorum and answered none,
 * so the cluster tolerates no fewer faults afterwards.
 */
final class Joining {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** A member of the same name at another address may only be restarting. */
    private static final Duration SILENCE = Duration.ofSeconds(30);

    private final FormingPlan plan;
    private final FormingAnswer.Empty own;
    private final MachineCatalog machines;
    private final FormingProgress progress;
    private @Nullable Long silentSince;

    Joining(FormingPlan plan, FormingAnswer.Empty own, MachineCatalog machines, FormingProgress progress) {
        this.plan = plan;
        this.own = own;
        this.machines = machines;
        this.progress = progress;
    }

    /**
     * Returns the cluster with this node in it. After a {@link ClientException} the call may be repeated. Throws {@link
     * ConfigRefused}, before anything is changed, if this node could not run the cluster's configuration.
     */
    FormingAnswer.Formed join(FormingAnswer.Formed cluster, Path home, @Nullable TlsCertificates certificates) {
        ClientFile administrator = new ClientFile(
                cluster.reading(plan.secret()).administrator(cluster.first().id()), true);
        ClientIdentity identity = new ClientIdentity(administrator, certificates);
        try (ConcordatAdmin admin = ConcordatAdmin.of(
                KnownCluster.addressedBy(home, cluster.first(), cluster.history()), identity, TIMEOUT)) {
            requireAble(progress.resultOf(admin.changes().configuration(TIMEOUT)));
            int replaced = predecessor(progress.resultOf(admin.changes().members(TIMEOUT)), admin.history());
            progress.resultOf(admin.changes().change(next -> withThisNode(next, replaced), TIMEOUT));
            if (admin.history().configuration() == null) {
                throw new ClientException(ErrorCode.NOT_READY, "the cluster is changing");
            }
            return new FormingAnswer.Formed(cluster.first(), admin.history());
        }
    }

    private void requireAble(Configuration present) {
        ConfigurationChecks.ofStart(present);
        ConfigRefused.planned(() -> MemoryPlan.ofNewMember(HeapDemand.of(present), Settings.of(plan.own())));
        machines.require(present);
    }

    /** The number of the member that this node replaces, or 0. */
    private int predecessor(List<MemberProgress> members, EpochHistory history) {
        MemberProgress found = members.stream()
                .filter(each -> isNamesake(each.member()))
                .findFirst()
                .orElse(null);
        if (found == null) {
            return 0;
        }
        ClusterMember member = Succession.atHome(found.member(), history);
        HostAddress address = new HostAddress(member.host(), member.peerPort());
        String who = "node " + member.node() + " at " + address + " is also called " + member.name();
        if (member.voter() && plan.staysLearner()) {
            throw ConfigRefused.usage(
                    who + ", and it is a voter, which a node with " + FormSettings.LEARNER + "=true cannot replace",
                    "another name, or `concordat member remove " + member.name() + "` first");
        }
        if (found.reachable()) {
            silentSince = null;
            throw new ClientException(ErrorCode.NOT_READY, who + ", and it runs. Stop it, or choose another name");
        }
        long since = Objects.requireNonNullElseGet(silentSince, System::nanoTime);
        silentSince = since;
        if (!address.equals(plan.self().address()) && System.nanoTime() - since < SILENCE.toNanos()) {
            throw new ClientException(
                    ErrorCode.NOT_READY,
                    who + ". It is replaced after " + SILENCE.toSeconds() + " s without an answer");
        }
        return member.node();
    }

    private boolean isNamesake(ClusterMember member) {
        return member.name().equals(plan.self().name()) && !member.key().equals(own.key());
    }

    private Configuration withThisNode(Configuration next, int replaced) {
        List<ClusterMember> members = next.roster().members();
        if (members.stream().anyMatch(member -> member.key().equals(own.key()))) {
            return next;
        }
        if (members.stream().anyMatch(member -> isNamesake(member) && member.node() != replaced)) {
            throw new ClientException(ErrorCode.NOT_READY, "another node has just joined under this name");
        }
        // A token for the same place ends here, or two members would have one address.
        int invited = next.roster()
                .member(replaced)
                .flatMap(lost -> Succession.successor(next.roster(), lost))
                .map(ClusterMember::node)
                .orElse(0);
        if (invited != 0 && !Invitation.isOpen(next, invited)) {
            throw new ClientException(
                    ErrorCode.NOT_READY,
                    "node " + invited + " has joined to replace node " + replaced + ". Start it, or remove it");
        }
        EnrolledClient program =
                new EnrolledClient(MemberKeys.nameFor(plan.self().name()), own.programKey(), false);
        Bytes earlier = next.clients().stream()
                .filter(client -> client.name().equals(program.name()))
                .map(EnrolledClient::key)
                .findFirst()
                .or(() -> next.roster().member(replaced).flatMap(lost -> MemberKeys.of(next, lost)))
                .orElse(Bytes.EMPTY);
        return KeyInheritance.replaced(next, earlier, program)
                .withMember(FormingPlan.member(plan.self(), next.lastNode() + 1, own.key()))
                .withoutMember(replaced)
                .withoutMember(invited);
    }
}
