package io.concordat.engine.internal.replica;

import static io.concordat.engine.internal.replica.ContractNode.CLIENT;
import static io.concordat.engine.internal.replica.ContractNode.apply;
import static io.concordat.engine.internal.replica.ContractNode.commands;
import static io.concordat.engine.internal.replica.ContractNode.entry;
import static io.concordat.engine.internal.replica.ContractNode.genesis;
import static io.concordat.engine.internal.replica.ContractNode.open;
import static io.concordat.engine.internal.replica.ContractNode.send;
import static io.concordat.engine.internal.replica.ContractNode.sendSigned;
import static io.concordat.engine.internal.replica.ContractNode.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import io.concordat.transport.internal.Envelope;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a replica guarantees to every protocol, on every runtime. */
public abstract class ReplicaContract {
    private ContractNode.Stage stage;
    private ContractNode node;

    /** A fresh environment for one node to run in. */
    protected abstract ContractNode.Stage stage();

    @BeforeEach
    void start() {
        stage = stage();
        node = new ContractNode(stage);
    }

    @AfterEach
    void stop() {
        node.disk.release();
        node.host.stop(() -> {});
        stage.settle();
        stage.close();
    }

    @Test
    void aSendWaitsForItsWriteAndAFreeOneOvertakesIt() {
        node.disk.hold();
        LogEntry second = entry(genesis(node.main()), 1);
        node.emit(node.main(), sendSigned("ack", 1), write(1, second), send("heartbeat", 0), send("later ack", 1));
        assertThat(node.transport.sent()).containsExactly("2:heartbeat");

        node.disk.release();
        stage.settle();
        assertThat(node.transport.sent()).containsExactly("2:heartbeat", "2:ack", "2:later ack");
        assertThat(node.main().events(Event.WriteDone.class)).containsExactly(new Event.WriteDone(1));
    }

    @Test
    void heldSendsKeepTheirOrderAndSoDoFreeOnes() {
        node.disk.hold();
        List<Effect> effects = new ArrayList<>();
        List<String> held = new ArrayList<>();
        List<String> free = new ArrayList<>();
        effects.add(write(1, entry(genesis(node.main()), 1)));
        for (int i = 0; i < 100; i++) {
            effects.add(i % 3 == 0 ? sendSigned("held" + i, 1) : send("held" + i, 1));
            effects.add(i % 2 == 0 ? sendSigned("free" + i, 0) : send("free" + i, 0));
            held.add("2:held" + i);
            free.add("2:free" + i);
        }
        node.emit(node.main(), effects.toArray(Effect[]::new));
        assertThat(node.transport.sent()).isEqualTo(free);
        node.disk.release();
        stage.settle();
        assertThat(node.transport.sent().subList(100, 200)).isEqualTo(held);
    }

    @Test
    void aSendWaitsForNoMoreThanItsOwnWrite() {
        node.disk.hold();
        LogEntry second = entry(genesis(node.main()), 1);
        node.emit(node.main(), write(1, second), sendSigned("one", 1));
        node.emit(node.main(), write(2, entry(second, 1)), sendSigned("two", 2));
        node.disk.completeOne();
        stage.settle();
        assertThat(node.transport.sent()).containsExactly("2:one");
    }

    @Test
    void aFailedWriteDropsHeldSendsAndStopsEveryGroup() {
        FakeClient client = new FakeClient(CLIENT);
        node.lead(node.main());
        node.submit(client, open(CLIENT));
        node.disk.hold();
        node.emit(node.side(), write(1, entry(ContractNode.SIDE, genesis(node.side()), 1, List.of())), send("ack", 1));
        node.disk.fail("the disk is broken");
        stage.settle();
        assertThat(node.failures).hasSize(1).first().asString().contains("the disk is broken");
        assertThat(client.replies()).containsExactly("0+0 STORAGE_FAILED?");

        int before = node.main().events().size();
        node.emit(node.main(), send("still here", 0));
        assertThat(node.transport.sent()).as("neither held nor new sends leave").isEmpty();
        assertThat(node.main().events()).as("the other group stops too").hasSize(before);
        assertThat(node.failures).hasSize(1);
    }

    @Test
    void aFailedDiskStopsANodeThatWritesNothingToItsLog() {
        node.disk.failElsewhere("a snapshot was not synced");
        long deadline = stage.runtime().clock().monotonicNanos() + 60_000_000_000L;
        while (node.failures.isEmpty() && stage.runtime().clock().monotonicNanos() - deadline < 0) {
            stage.settle();
        }
        assertThat(node.failures).containsExactly("a snapshot was not synced");
    }

    @Test
    void nothingIsExecutedOnTheStrengthOfAnOlderWrite() {
        node.disk.hold();
        LogEntry first = genesis(node.main());
        LogEntry old = entry(first, 1);
        LogEntry replacement = entry(first, 2);
        node.emit(node.main(), write(1, old));
        node.emit(node.main(), write(2, replacement));
        node.disk.completeOne();
        stage.settle();
        assertThat(node.main().events(Event.WriteDone.class)).containsExactly(new Event.WriteDone(1));
        node.emit(node.main(), apply(first));
        assertThat(node.failures).isEmpty();
        node.emit(node.main(), apply(replacement));
        assertThat(node.failures).as("entry 2 rests on write 2").hasSize(1);
    }

    @Test
    void entriesAreExecutedOnceAndWithoutGaps() {
        LogEntry first = genesis(node.main());
        LogEntry second = entry(first, 1);
        node.emit(node.main(), write(1, second));
        node.emit(node.main(), apply(first));
        assertThat(node.main().events(Event.Applied.class)).containsExactly(new Event.Applied(1));
        node.emit(node.main(), apply(first));
        assertThat(node.failures).hasSize(1);
    }

    @Test
    void groupsShareOneSyncedWrite() {
        node.disk.hold();
        LogEntry second = entry(genesis(node.main()), 1);
        node.emit(node.main(), write(1, second));
        long before = node.disk.store().syncs();
        node.emit(node.main(), write(2, entry(second, 1)));
        node.emit(node.side(), write(1, entry(ContractNode.SIDE, genesis(node.side()), 1, List.of())));
        node.disk.release();
        stage.settle();
        assertThat(node.disk.store().syncs() - before)
                .as("one in progress, one for all that waited")
                .isEqualTo(2);
        assertThat(node.main().events(Event.WriteDone.class)).hasSize(2);
        assertThat(node.side().events(Event.WriteDone.class)).containsExactly(new Event.WriteDone(1));
    }

    @Test
    void theLogIsReadBackAndAnsweredByToken() {
        LogEntry first = genesis(node.main());
        LogEntry second = entry(first, 1);
        node.emit(node.main(), write(1, second));
        node.emit(node.main(), new Effect.ReadLog(77, 1, 9, 1 << 20));
        List<Event.LogRead> read = node.main().events(Event.LogRead.class);
        assertThat(read).hasSize(1);
        assertThat(read.get(0).token()).isEqualTo(77);
        assertThat(read.get(0).entries().stream().map(LogEntry::hash)).containsExactly(first.hash(), second.hash());
    }

    @Test
    void aMessageArrivesOnceVerifiedAndFromThisIncarnationOnly() {
        ScriptedProtocol main = node.main();
        node.deliver(main, node.sealed(main, ScriptedProtocol.Note.signed("vote")));
        Envelope.Route r = node.route(main);
        Envelope.Route earlier = new Envelope.Route(r.context(), 2, 221, 1, r.receiverIncarnation());
        node.deliver(main, Envelope.seal(earlier, ScriptedProtocol.Note.signed("old vote"), ContractNode.PEER));
        node.deliver(main, Envelope.seal(r, ScriptedProtocol.Note.signed("forged"), ContractNode.NODE));
        node.deliver(main, Envelope.seal(r, ScriptedProtocol.Note.signed("unsigned"), null));
        stage.settle();
        assertThat(main.events(Event.Received.class).stream().map(e -> ((ScriptedProtocol.Note) e.message()).text()))
                .containsExactly("vote");
        assertThat(node.side().events(Event.Received.class)).isEmpty();
    }

    @Test
    void sixteenBadSignaturesCutAPeerOff() {
        ScriptedProtocol main = node.main();
        for (int i = 0; i < 16; i++) {
            node.deliver(
                    main, Envelope.seal(node.route(main), ScriptedProtocol.Note.signed("forged"), ContractNode.NODE));
        }
        stage.settle();
        node.deliver(main, node.sealed(main, ScriptedProtocol.Note.signed("too late")));
        stage.settle();
        assertThat(main.events(Event.Received.class)).isEmpty();
    }

    @Test
    void aPeerThatHasStoredALaterStartProvesARollback() {
        node.connect(223, 1, 1);
        stage.settle();
        assertThat(node.main().events(Event.RollbackSuspected.class))
                .as("the peer has stored this start")
                .isEmpty();
        node.connect(224, 1, 9);
        stage.settle();
        assertThat(node.main().events(Event.RollbackSuspected.class)).hasSize(1);
        assertThat(node.side().events(Event.RollbackSuspected.class)).hasSize(1);
        assertThat(node.transport.peers().hello(2).seen().boot()).isEqualTo(1);

        node.connect(225, 1, 9);
        stage.settle();
        assertThat(node.main().events(Event.RollbackSuspected.class))
                .as("once per start")
                .hasSize(1);
    }

    /** A false number once made a replica stop voting permanently, and f+1 such replicas stopped the group. */
    @Test
    void F04_aFalseNumberInAHelloChangesNothing() {
        Bytes cluster = ContractNode.CLUSTER;
        node.connect(224, 1, new SignedStart(1_001, 7, Bytes.EMPTY));
        node.connect(225, 1, new SignedStart(Long.MAX_VALUE, 7, Bytes.wrap(new byte[64])));
        node.connect(226, 1, SignedStart.sign(ContractNode.PEER, cluster, 1, 9, 7));
        node.connect(227, 1, SignedStart.sign(ContractNode.NODE, cluster, 2, 9, 7));
        SignedStart real = SignedStart.sign(ContractNode.NODE, cluster, 1, 9, 7);
        node.connect(228, 1, new SignedStart(10, 7, real.signature()));
        stage.settle();
        assertThat(node.main().events(Event.RollbackSuspected.class)).isEmpty();

        node.connect(229, 1, real);
        stage.settle();
        assertThat(node.main().events(Event.RollbackSuspected.class)).hasSize(1);
    }

    @Test
    void F04_aStartThatThePeerDidNotSignIsNotStored() {
        SignedStart forged = SignedStart.sign(ContractNode.NODE, ContractNode.CLUSTER, 2, Long.MAX_VALUE, 7);
        node.transport.peers().connected(2, new PeerHello(forged, SignedStart.NONE));
        assertThat(node.transport.peers().hello(2).seen().boot()).isEqualTo(1);
    }

    @Test
    void aLossIsStoredUntilItIsRecovered() throws Exception {
        node.main().status(Role.RECOVERY, 0, 0, "state lost");
        node.connect(224, 1, 9);
        stage.settle();
        node.host.stop(() -> {});
        stage.settle();
        assertThat(recoveryAfterRestart()).isInstanceOf(Recovery.StateLoss.class);
    }

    @Test
    void aRecoveredLossIsRemovedFromTheDisk() throws Exception {
        node.main().status(Role.RECOVERY, 0, 0, "state lost");
        node.connect(222, 1, 9);
        stage.settle();
        node.main().status(Role.FOLLOWER, 0, 0, "");
        node.emit(node.main());
        node.host.stop(() -> {});
        stage.settle();
        assertThat(recoveryAfterRestart()).isInstanceOf(Recovery.Intact.class);
    }

    @Test
    void aLossThatOnlyTheProtocolNoticedOutlivesARestart() throws Exception {
        noticesALoss();
        node.host.stop(() -> {});
        stage.settle();
        assertThat(recoveryAfterRestart()).isInstanceOf(Recovery.StateLoss.class);
    }

    @Test
    void aLossThatOnlyTheProtocolFoundWhenItStartedOutlivesARestart() throws Exception {
        node.host.stop(() -> {});
        stage.settle();
        node = new ContractNode(stage, ContractNode.freshDisk(), Limits.DEFAULTS, "state lost");
        node.host.stop(() -> {});
        stage.settle();
        assertThat(recoveryAfterRestart()).isInstanceOf(Recovery.StateLoss.class);
    }

    @Test
    void aLossThatTheProtocolDetectedAndRecoveredIsRemovedFromTheDisk() throws Exception {
        noticesALoss();
        node.main().status(Role.FOLLOWER, 3, 2, "");
        node.emit(node.main(), new Effect.RoleChanged(Role.FOLLOWER, 3, 2));
        node.host.stop(() -> {});
        stage.settle();
        assertThat(recoveryAfterRestart()).isInstanceOf(Recovery.Intact.class);
    }

    /**
     * Neither the disk nor a peer's handshake shows the loss, but a message contains a promise that this node lacks.
     */
    private void noticesALoss() {
        node.main().status(Role.RECOVERY, 3, 0, "state lost");
        node.emit(node.main(), new Effect.RoleChanged(Role.RECOVERY, 3, 0));
    }

    private Recovery recoveryAfterRestart() throws Exception {
        return RecordLog.open(new LogSetup(
                        node.disk.inner().reopen(), ContractNode.MAIN, ContractNode.GENESIS, 1, Limits.DEFAULTS))
                .recovery();
    }

    @Test
    void anExceptionInAStepStopsTheNode() {
        node.main().behave((event, out) -> {
            throw new IllegalStateException("a bug");
        });
        node.emit(node.main());
        assertThat(node.failures).hasSize(1).first().asString().contains("a bug");
        node.emit(node.side(), send("hello", 0));
        assertThat(node.transport.sent()).isEmpty();
    }

    @Test
    void F09_anExceptionInTheStateMachineStopsNoNode() {
        LogEntry first = genesis(node.main());
        LogEntry second = entry(first, 1, open(CLIENT), commands(CLIENT, 1, "explode", "next"));
        node.emit(node.main(), write(1, second));
        node.emit(node.main(), apply(first, second));
        assertThat(node.failures).isEmpty();
        assertThat(node.machine.seen()).containsExactly("next");
    }

    @Test
    void aCleanStopOfALeaderWaitsForItsHandover() {
        node.lead(node.main());
        node.main().silentToOperators();
        List<String> done = new ArrayList<>();
        node.host.stop(() -> done.add("stopped"));
        stage.settle();
        assertThat(done).isEmpty();
        Event.AdminRequested asked =
                node.main().events(Event.AdminRequested.class).get(0);
        assertThat(asked.request()).isEqualTo(new AdminRequest.TransferLeadership(0));
        assertThat(node.side().events(Event.AdminRequested.class)).isEmpty();
        node.emit(node.main(), new Effect.AdminDone(asked.requestId(), new AdminRequest.Outcome.Leads(2, 2)));
        assertThat(done).containsExactly("stopped");
    }

    @Test
    void whatArrivesDuringAHandoverWaitsAndMovesOnUnproposed() {
        FakeClient client = new FakeClient(CLIENT);
        node.lead(node.main());
        node.emit(node.main(), new Effect.Intake(Effect.Proposals.HELD, 2));
        node.submit(client, open(CLIENT));
        assertThat(node.main().events(Event.Proposed.class)).isEmpty();
        assertThat(client.replies()).isEmpty();
        node.emit(node.main(), new Effect.RoleChanged(Role.FOLLOWER, 2, 0));
        assertThat(client.replies()).containsExactly("0+0 NOT_LEADER ask 2");
    }

    @Test
    void withoutSpaceABundleIsRefusedAtOnceAndNothingHasHappened() {
        FakeClient client = new FakeClient(CLIENT);
        node.lead(node.main());
        node.emit(node.main(), new Effect.Intake(Effect.Proposals.NO_SPACE, 0));
        node.submit(client, open(CLIENT));
        assertThat(client.replies()).containsExactly("0+0 NO_SPACE");
        assertThat(node.main().events(Event.Proposed.class)).isEmpty();
    }

    @Test
    void whatWaitedForAHandoverThatFailedIsProposed() {
        FakeClient client = new FakeClient(CLIENT);
        node.lead(node.main());
        node.emit(node.main(), new Effect.Intake(Effect.Proposals.HELD, 2));
        node.submit(client, open(CLIENT));
        node.emit(node.main(), new Effect.Intake(Effect.Proposals.TAKEN, 0));
        assertThat(node.main().events(Event.Proposed.class)).hasSize(1);
    }

    @Test
    void aCleanStopAnswersWhatIsPendingAndLeavesAWholeLog() throws Exception {
        FakeClient client = new FakeClient(CLIENT);
        node.lead(node.main());
        node.submit(client, open(CLIENT));
        LogEntry second = entry(genesis(node.main()), 1);
        node.emit(node.main(), write(1, second));
        List<String> done = new ArrayList<>();
        node.host.stop(() -> done.add("stopped"));
        stage.settle();
        assertThat(done).containsExactly("stopped");
        assertThat(client.replies()).containsExactly("0+0 LEADERSHIP_LOST?");
        assertThat(node.disk.closed()).isTrue();
        assertThat(node.transport.closed()).isTrue();
        assertThat(node.failures).isEmpty();
        assertThat(RecordLog.open(new LogSetup(
                                node.disk.inner().reopen(),
                                ContractNode.MAIN,
                                ContractNode.GENESIS,
                                1,
                                Limits.DEFAULTS))
                        .tail()
                        .hash())
                .isEqualTo(second.hash());
    }

    @Test
    void anEmptyBatchIsProposedWhenADeadlineIsDueAndOnlyOne() {
        LogEntry first = genesis(node.main());
        LogEntry second = entry(first, 1, open(CLIENT), commands(CLIENT, 1, "alarm"));
        node.emit(node.main(), write(1, second));
        node.lead(node.main());
        node.emit(node.main(), apply(first, second));
        assertThat(node.main().events(Event.Proposed.class)).isEmpty();
        node.main().behave((event, out) -> {
            if (event instanceof Event.Proposed proposed) {
                out.add(new Effect.Accepted(proposed.proposalId(), 3, 1));
            }
        });
        node.main().proposable(1_000);
        node.emit(node.main());
        node.emit(node.main());
        assertThat(node.main().events(Event.Proposed.class)).hasSize(1);
        assertThat(node.main().events(Event.Proposed.class).get(0).bundles()).isEmpty();
        node.emit(node.main(), new Effect.RoleChanged(Role.FOLLOWER, 2, 2));
        node.emit(node.main());
        assertThat(node.main().events(Event.Proposed.class))
                .as("not without leading")
                .hasSize(1);
    }
}
