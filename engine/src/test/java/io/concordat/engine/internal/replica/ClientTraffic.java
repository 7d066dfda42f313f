package io.concordat.engine.internal.replica;

import static io.concordat.engine.internal.replica.ContractNode.CLIENT;
import static io.concordat.engine.internal.replica.ContractNode.apply;
import static io.concordat.engine.internal.replica.ContractNode.genesis;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.config.Limits;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.transport.Frame;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;

/** A node with clients, and a protocol that takes every proposal into its log. */
abstract class ClientTraffic {
    final StepStage stage = new StepStage();
    final FakeClient client = new FakeClient(CLIENT);
    ContractNode node = new ContractNode(stage, ContractNode.freshDisk(), limits(1 << 20, 1 << 20));
    private LogEntry last = genesis(node.main());
    private long ioSeq;
    boolean refuseProposals;

    /**
     * {@code pending} and {@code session}: bytes that may be admitted and not executed, of the group and of one
     * session.
     */
    static Limits limits(int pending, int session) {
        return limits(pending, session, Limits.DEFAULTS.sessions());
    }

    static Limits limits(int pending, int session, int sessions) {
        return Limits.DEFAULTS.with(Map.of(
                "pendingBytes",
                pending,
                "sessionPendingBytes",
                session,
                "pendingReads",
                4,
                "sessions",
                sessions,
                "sessionsPerClient",
                Math.min(sessions, Limits.DEFAULTS.sessionsPerClient())));
    }

    void restart(Limits limits) {
        node.host.stop(() -> {});
        stage.settle();
        node = new ContractNode(stage, ContractNode.freshDisk(), limits);
        last = genesis(node.main());
        ioSeq = 0;
    }

    @AfterEach
    void stop() {
        node.disk.release();
        node.host.stop(() -> {});
        stage.settle();
        stage.close();
    }

    /** From here on proposals are appended at once; {@link #commit} executes them. */
    void lead() {
        node.lead(node.main());
        node.main().behave((event, out) -> {
            if (event instanceof Event.Proposed proposed) {
                if (refuseProposals) {
                    out.add(new Effect.Refused(proposed.proposalId()));
                    return;
                }
                last = ContractNode.entry(ContractNode.MAIN, last, 1, proposed.bundles());
                ioSeq++;
                out.add(ContractNode.write(ioSeq, last));
                out.add(new Effect.Accepted(proposed.proposalId(), last.index(), 1));
            }
        });
    }

    void commit() throws Exception {
        List<LogEntry> ready = readBack(applied() + 1);
        node.emit(node.main(), apply(ready.toArray(LogEntry[]::new)));
    }

    /** Others have brought {@code bundles} to agreement; executed with what waits. */
    void agree(Bundle... bundles) throws Exception {
        last = ContractNode.entry(ContractNode.MAIN, last, 1, List.of(bundles));
        ioSeq++;
        node.emit(node.main(), ContractNode.write(ioSeq, last));
        commit();
    }

    private long applied() {
        List<Event.Applied> done = node.main().events(Event.Applied.class);
        return done.isEmpty() ? 0 : done.get(done.size() - 1).index();
    }

    private List<LogEntry> readBack(long from) {
        int before = node.main().events(Event.LogRead.class).size();
        node.emit(node.main(), new Effect.ReadLog(1, from, Long.MAX_VALUE, 1 << 30));
        return node.main().events(Event.LogRead.class).get(before).entries();
    }

    List<Long> proposedNumbers() {
        return node.main().events(Event.Proposed.class).stream()
                .flatMap(p -> p.bundles().stream())
                .map(Bundle::firstNumber)
                .toList();
    }

    List<StatusReply> status() throws Exception {
        List<StatusReply> replies = new ArrayList<>();
        for (Frame frame : client.frames(Frame.Kind.STATUS_REPLY)) {
            replies.add(StatusReply.parseFrom(frame.header().toArray()));
        }
        return replies;
    }
}
