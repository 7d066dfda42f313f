package io.concordat.engine.internal.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.EpochTerms;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.ProofRules;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.internal.GroupAccounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A learner appends only entries that continue its chain and, under PBFT, have a certificate. */
class LearnerTest {
    private static final Bytes VALID = Bytes.utf8("valid");
    private static final long MILLI = 1_000_000;

    private final Configuration configuration = TestEpochs.first("pbft", 4)
            .withMember(new ClusterMember(5, TestEpochs.signer(5).publicKey(), false, "", 0, 0, ""));
    private final EpochHistory history = TestEpochs.origin(configuration);
    private final List<LogEntry> chain = TestEpochs.chain(history, 0, 200);
    private final Protocol.Effects effects = new Protocol.Effects();
    private final List<Effect.ReportByzantine> reports = new ArrayList<>();
    private final Learner learner = new Learner(start(), history, new KnownCertificate(), TestEpochs.VERIFIER);

    private ProtocolStart start() {
        return new ProtocolStart(
                5,
                history.context(0),
                HardState.INITIAL,
                new ProtocolStart.Recovery.Intact(),
                LogTail.EMPTY,
                null,
                TestEpochs.position(chain.get(0)),
                List.of(new ProtocolStart.TermRun(1, 0)),
                List.of(new ProtocolStart.ConfigurationAt(1, history.roster().membership(0))),
                0,
                1,
                1,
                Settings.NONE,
                Limits.DEFAULTS,
                null,
                null,
                List.of(),
                new EpochTerms(Revisions.OLDEST, 1, List.of()),
                0,
                GroupAccounts.alone(Limits.DEFAULTS));
    }

    private void receives(int voter, LogEntry entry, Bytes certificate) {
        EpochMessage.ProvedEntry proved = new EpochMessage.ProvedEntry(entry, certificate);
        learner.step(0, new Event.Received(voter, new EpochMessage.Entries(0, 2, 1, List.of(proved))), effects);
    }

    @Test
    void anEntryWithoutACertificateIsRefusedAndAnotherVoterSuppliesIt() {
        receives(1, chain.get(1), Bytes.utf8("forged"));
        assertThat(learner.status().lastIndex()).isEqualTo(1);
        assertThat(effects.list()).hasAtLeastOneElementOfType(Effect.ReportByzantine.class);

        receives(2, chain.get(1), VALID);
        assertThat(learner.status().lastIndex()).isEqualTo(2);
    }

    @Test
    void anEntryThatDoesNotContinueTheChainIsRefused() {
        receives(1, new LogEntry(0, chain.get(1).hash(), Batch.of(2, 99, 0, List.of())), VALID);

        assertThat(learner.status().lastIndex()).isEqualTo(1);
    }

    @Test
    void anAnswerInTransitIsAwaitedSixteenTimesAsLong() {
        learner.inTransit(Set.of(1, 2));
        learner.step(0, new Event.PeerConnected(1, 1, 1), effects);
        learner.step(0, new Event.PeerConnected(2, 1, 1), effects);
        effects.clear();

        learner.step(15_000_000_000L, new Event.Tick(), effects);
        assertThat(effects.list()).noneMatch(Effect.Send.class::isInstance);
        learner.step(17_000_000_000L, new Event.Tick(), effects);
        assertThat(effects.list()).anyMatch(effect -> effect instanceof Effect.Send send && send.to() == 2);
    }

    @Test
    void theRequestsOfADistantLearnerOverlap() {
        assertThat(millisToCatchUp(100, 4, VALID)).isLessThan(2_000);
    }

    @Test
    void withoutRoomForEarlyAnswersItAsksOneVoterAtATime() {
        learner.resizeCache(Limits.DEFAULTS.batchBytes());

        assertThat(millisToCatchUp(100, 4, VALID)).isEqualTo(5_000);
    }

    @Test
    void aVoterThatAnswersJustInTimeOrWithOneEntryDoesNotHoldItBack() {
        assertThat(millisToCatchUp(990, 1, VALID)).isLessThan(3_500);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4})
    void aNearVoterDoesNotKeepTheRequestsFromOverlappingHoweverLittleItSends(int length) {
        assertThat(millisToCatchUp(1, length, VALID)).isLessThan(2_000);
    }

    @Test
    void anAnswerThatArrivesBeforeItsTurnIsVerifiedToo() {
        assertThat(millisToCatchUp(60, 4, Bytes.utf8("forged"))).isLessThan(3_500);

        assertThat(reports).hasSize(1);
    }

    /** Three voters send four entries in 100 ms. The arguments describe voter 4, which never forges the next ones. */
    private long millisToCatchUp(int trip, int length, Bytes certificate) {
        TreeMap<Long, Event> due = new TreeMap<>();
        for (int voter = 1; voter <= 4; voter++) {
            learner.step(0, new Event.PeerConnected(voter, 1, 1), effects);
        }
        long now = 0;
        while (learner.status().lastIndex() < chain.size() && now < 60_000 * MILLI) {
            for (Effect effect : effects.list()) {
                if (effect instanceof Effect.Send send && send.message() instanceof EpochMessage.FetchEntries fetch) {
                    boolean odd = send.to() == 4;
                    boolean next = fetch.index() == learner.status().lastIndex();
                    Event answer = answer(send.to(), fetch, odd ? length : 4, odd && !next ? certificate : VALID);
                    due.put(now + (odd ? trip : 100) * MILLI + send.to(), answer);
                } else if (effect instanceof Effect.Write write) {
                    due.put(now + 10, new Event.WriteDone(write.write().ioSeq()));
                } else if (effect instanceof Effect.ReportByzantine report) {
                    reports.add(report);
                }
            }
            effects.clear();
            boolean tick = due.isEmpty() || due.firstKey() > now + 10 * MILLI;
            now = tick ? now + 10 * MILLI : due.firstKey();
            learner.step(now, tick ? new Event.Tick() : due.remove(now), effects);
        }
        return now / MILLI;
    }

    private Event answer(int voter, EpochMessage.FetchEntries fetch, int length, Bytes certificate) {
        List<EpochMessage.ProvedEntry> entries = chain.stream()
                .skip(fetch.index())
                .limit(length)
                .map(entry -> new EpochMessage.ProvedEntry(entry, certificate))
                .toList();
        return new Event.Received(voter, new EpochMessage.Entries(0, chain.size(), 1, entries));
    }

    @Test
    void aRequestedSnapshotThatCannotBeWrittenIsRefusedWithItsReason() {
        learner.step(0, new Event.AdminRequested(7, new AdminRequest.TakeSnapshot()), effects);
        assertThat(effects.list()).contains(new Effect.TakeSnapshot()).noneMatch(Effect.AdminDone.class::isInstance);

        learner.step(0, new Event.SnapshotRefused("full"), effects);
        assertThat(effects.list())
                .contains(
                        new Effect.AdminDone(7, new AdminRequest.Outcome.Refused(ErrorCode.SNAPSHOT_REFUSED, "full")));
    }

    /** Accepts one certificate, for any entry. */
    private static final class KnownCertificate implements ProofRules {
        @Override
        public boolean certifies() {
            return true;
        }

        @Override
        public String validate(ProofContext context, long index, Hash digest, Bytes certificate) {
            return certificate.equals(VALID) ? null : "the certificate is invalid";
        }

        @Override
        public String validate(ProofContext context, Evidence evidence) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Audit examine(ProofContext context, int self, LogTail boundary, List<Integer> leaderOrder) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Evidence evidence(Bytes payload) {
            throw new UnsupportedOperationException();
        }
    }
}
