package io.concordat.simulation.internal.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.change.internal.Proposal;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.simulation.Signatures;
import io.concordat.simulation.SimulationResult.Violation;
import io.concordat.simulation.internal.invariants.ReplicationInvariants.Ballot;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Each invariant of epochs can fail. */
class EpochInvariantsTest {
    private static final Bytes CLUSTER = Bytes.wrap(new byte[16]);
    private static final Signer NODE = Signatures.HASHES.signer(1);
    private static final Signer ADMIN = Signatures.HASHES.signer(9);
    private static final long TIME = 100;
    private static final Configuration FIRST = Configuration.first(
            new Roster("raft", List.of(new ClusterMember(1, NODE.publicKey(), true, "", 0, 0, ""))),
            List.of(new EnrolledClient("", ADMIN.publicKey(), true)),
            List.of(group(0), group(1)),
            Settings.NONE,
            2);

    private final Checks checks = new Checks(() -> 0);
    private final EpochInvariants epochs =
            new EpochInvariants(checks, CLUSTER, Signatures.HASHES.verifier(), () -> FIRST);

    private static final class Silent implements DiskImage.Listener {
        @Override
        public void hardState(HardState next) {}

        @Override
        public void entry(long index, long term, Hash hash) {}

        @Override
        public void unreadable(String why) {}
    }

    private static GroupDefinition group(int id) {
        return new GroupDefinition(id, "g" + id, List.of(), List.of("1"), 0);
    }

    private static LogEntry change(long index, Configuration next, long expires, Signer ready) {
        Proposal proposal = new Proposal(next, expires, false);
        Bundle bundle = Bundle.change(
                new Bundle.Identity(CLUSTER, 0, CLUSTER, ADMIN.publicKey()),
                new Change.Decision(proposal, List.of(proposal.sign(ready, CLUSTER, 1, 1))).encode(),
                ADMIN::sign);
        return LogChain.append(
                Hash.ZERO, 1, Batch.of(index, TIME, 0, List.of(bundle)), new GroupContext(CLUSTER, 0, 0));
    }

    /** Ends epoch 0 of group 0 at index 5. */
    private LogEntry end() {
        epochs.asked(ADMIN.publicKey(), (present, next) -> true);
        LogEntry last = change(5, FIRST.next(), TIME, NODE);
        assertThat(epochs.committed(0, 0, last)).isTrue();
        return last;
    }

    private void broken(String... invariants) {
        assertThat(checks.violations()).extracting(Violation::invariant).containsExactly(invariants);
    }

    @Test
    void theFirstValidChangeEndsTheEpochAndLaterEntriesAreVoid() {
        assertThat(epochs.committed(0, 0, change(3, FIRST.next(), TIME - 1, NODE)))
                .isFalse();
        assertThat(epochs.committed(0, 0, change(4, FIRST.next(), TIME, ADMIN))).isFalse();
        end();
        assertThat(epochs.committed(0, 0, change(7, FIRST.next(), TIME, NODE))).isFalse();

        assertThat(epochs.lastIndex(0, 0)).isEqualTo(5);
        assertThat(epochs.voidEntries()).isEqualTo(2);
        broken();
    }

    @Test
    void aChangeThatNoAdministratorAskedForIsFound() {
        epochs.committed(0, 0, change(5, FIRST.next(), TIME, NODE));
        broken("change-was-asked-for");
    }

    @Test
    void aSecondChangeBeforeAllGroupsHaveTheFirstIsFound() {
        end();
        epochs.committed(0, 1, change(8, FIRST.next().next(), TIME, NODE));
        broken("groups-stay-together");
    }

    @Test
    void aTrueHandoverWithAFalseProofIsFound() {
        Configuration next = FIRST.next();
        Handover handover = new Handover(
                new GroupContext(CLUSTER, 0, 0),
                5,
                end().hash(),
                TIME,
                next.roster(),
                next.digest(),
                new TreeMap<>(),
                1);
        Function<Signer, List<HandoverCertificate>> signedBy = key ->
                List.of(new HandoverCertificate(handover, new TreeMap<>(Map.of(1, key.sign(handover.signedBytes())))));
        CertificateInvariants certificates = new CertificateInvariants(checks, epochs, Signatures.HASHES.verifier());

        certificates.holds(1, 0, new EpochUpdate(signedBy.apply(NODE), next));
        broken();
        certificates.holds(1, 0, new EpochUpdate(signedBy.apply(ADMIN), next));
        broken("certified-by-quorum");
        certificates.holds(1, 1, new EpochUpdate(signedBy.apply(NODE), next));
        broken("certified-by-quorum", "certified-by-quorum");
        certificates.holds(1, 0, new EpochUpdate(signedBy.apply(NODE), next.withClients(List.of())));
        broken("certified-by-quorum", "certified-by-quorum", "one-successor");
    }

    @Test
    void aCertificateForAnotherEndIsFound() {
        LogEntry last = end();
        for (long index = 5; index <= 6; index++) {
            epochs.certified(
                    1,
                    new Handover(
                            new GroupContext(CLUSTER, 0, 0),
                            index,
                            last.hash(),
                            TIME,
                            FIRST.roster(),
                            FIRST.next().digest(),
                            new TreeMap<>(),
                            1));
        }
        broken("one-successor");
    }

    @Test
    void voidEntriesTheirTimeAndRevokedKeysMustNotReachTheMachine() {
        end();
        epochs.executes(1, 0, 0, 5, ADMIN.publicKey());
        epochs.calls(1, 0, 0, TIME);
        broken();

        epochs.executes(1, 0, 0, 6, ADMIN.publicKey());
        epochs.calls(1, 0, 0, TIME + 1);
        epochs.executes(1, 0, 1, 7, NODE.publicKey());
        broken("nothing-void-runs", "nothing-void-runs", "revoked-keys-run-nothing");
    }

    @Test
    void signaturesAndVotesBeforeTheirSyncAreFound() {
        LogEntry last = end();
        DiskImage image = new DiskImage(0, new Silent());
        epochs.signs(1, 0, 0, image);
        image.entries().put(5, 1, last.hash());
        epochs.signs(1, 0, 0, image);
        epochs.speaks(1, 1, 0);
        epochs.speaks(1, 1, 1);
        broken("signs-what-is-synced", "votes-after-switch");
    }

    @Test
    void aSecondVoteAndAProtocolAtALearnerAreFound() {
        ReplicationInvariants replication = new ReplicationInvariants(checks, 3, (sender, message, image) -> null);
        replication.casts(new Ballot(1, "election", 4, 0), 2);
        replication.casts(new Ballot(1, "election", 4, 0), 2);
        replication.casts(new Ballot(1, "election", 5, 0), 3);
        replication.starts(3);
        broken();

        replication.casts(new Ballot(1, "election", 4, 0), 3);
        replication.starts(4);
        broken("no-second-vote", "only-voters-vote");
    }
}
