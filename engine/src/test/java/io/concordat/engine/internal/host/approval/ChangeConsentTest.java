package io.concordat.engine.internal.host.approval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.Ready;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.replica.StepStage;
import io.concordat.error.StartRefused;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** One member, at which the administrators A and B must approve. */
class ChangeConsentTest implements ChangeConsent.Readiness {
    private static final Bytes CLUSTER = Bytes.wrap(new byte[16]);
    private static final Bytes A = Hash.of(Bytes.utf8("a")).bytes();
    private static final Bytes B = Hash.of(Bytes.utf8("b")).bytes();
    private static final Configuration PRESENT = Configuration.first(
            new Roster("raft", List.of(new ClusterMember(1, Hash.ZERO.bytes(), true, "", 0, 0, ""))),
            List.of(new EnrolledClient("a", A, true), new EnrolledClient("b", B, true)),
            List.of(new GroupDefinition(0, "main", List.of(), List.of("1"), 0)),
            Settings.of(Map.of(Threshold.KEY, "2")),
            Revisions.APPROVALS);
    private static final Configuration NEXT = PRESENT.next();
    private static final Configuration OTHER = NEXT.withSetting("limits.sessions", "90000");

    private final StepStage stage = new StepStage();
    private final InMemoryDisk disk = new InMemoryDisk();
    private ChangeConsent member = start(CLUSTER);

    @Test
    void aWithdrawalDuringTheTrialPreventsTheSignature() throws Exception {
        CompletableFuture<Ready> ready = ask(NEXT);
        member.withdraw(A, null);

        assertThatThrownBy(() -> await(ready)).hasMessageContaining("needs 2 approvals");
        assertThat(member.approvals(true).signed()).isEmpty();
    }

    @Test
    void neitherARestartNorALaterSignatureHidesASignedChange() throws Exception {
        await(ask(NEXT));
        await(ask(OTHER));
        member = start(CLUSTER);

        assertThat(member.approvals(true).signed()).containsExactly(NEXT.digest(), OTHER.digest());
        assertThat(member.approved(NEXT.digest())).isEqualTo(NEXT);
        assertThatThrownBy(() -> member.withdraw(A, NEXT.digest())).hasMessageContaining("has already signed");
        member.withdraw(A, Hash.ZERO);
    }

    @Test
    void aClientOfTheReleaseBeforeGetsTheAnswerThatItCanRead() throws Exception {
        await(ask(NEXT));

        assertThat(start(CLUSTER).approvals(false).encode().toHex()).isEqualTo("00000000");
    }

    @Test
    void aRecoveredClusterInheritsNoSignedChange() throws Exception {
        await(ask(NEXT));

        assertThat(start(Bytes.utf8("another cluster.")).approvals(true).signed())
                .isEmpty();
    }

    @Test
    void aDamagedFileDoesNotPreventTheNextChange() throws Exception {
        disk.snapshots(0).write(SignedChanges.FILE, Bytes.wrap(new byte[100]));

        await(ask(OTHER));

        assertThat(start(CLUSTER).approvals(true).signed()).containsExactly(OTHER.digest());
    }

    private CompletableFuture<Ready> ask(Configuration next) throws StartRefused {
        member.approve(A, next);
        member.approve(B, next);
        return member.signForAdministrator(B, new Proposal(next, Long.MAX_VALUE, false));
    }

    private void await(CompletableFuture<Ready> ready) {
        stage.settle();
        ready.join();
    }

    private ChangeConsent start(Bytes cluster) {
        List<HostSetup.HostedGroup> groups = List.of(new HostSetup.HostedGroup(0, "main", () -> null));
        HostSetup setup = new HostSetup(
                1,
                cluster,
                null,
                true,
                EpochStart.PLAIN,
                Limits.DEFAULTS,
                null,
                groups,
                disk,
                null,
                stage,
                null,
                null,
                null);
        return new ChangeConsent(setup, () -> PRESENT, this, NOPLogger.NOP_LOGGER);
    }

    @Override
    public void requirePossible(Configuration present, Configuration next) {}

    @Override
    public CompletableFuture<Ready> sign(Configuration present, Proposal proposal) {
        return CompletableFuture.supplyAsync(() -> new Ready(1, 1, Bytes.EMPTY), stage.pool());
    }
}
