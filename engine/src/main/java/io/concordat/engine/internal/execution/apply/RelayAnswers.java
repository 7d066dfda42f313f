package io.concordat.engine.internal.execution.apply;

import io.concordat.api.internal.OutboxPage;
import io.concordat.api.internal.OutboxRead;
import io.concordat.api.internal.OutboxView;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.order.loops.GroupLoops;
import io.concordat.engine.internal.order.peers.PeerOutput;
import io.concordat.engine.internal.state.snapshot.Fingerprint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Gives the relays of this member their {@link ConfirmedMessages}, in one epoch. Confined to the applying loop. */
final class RelayAnswers {
    private static final long NOTE_NANOS = 20_000_000;

    private final GroupLoops loops;
    private final PeerOutput peers;
    private final DivergenceWatch divergence;

    /** Only the outboxes that a relay has read, so that other members and groups pay nothing. */
    private final Map<String, ConfirmedMessages> outboxes = new TreeMap<>();

    private long nextNoteNanos;

    RelayAnswers(GroupLoops loops, PeerOutput peers, DivergenceWatch divergence) {
        this.loops = loops;
        this.peers = peers;
        this.divergence = divergence;
    }

    /** Throws {@link IllegalStateException} if the outbox cannot be read. */
    OutboxPage answer(OutboxRead read, GroupMachine machine) {
        long confirmed = advance(read.outbox(), machine);
        OutboxPage page = machine.readOutbox(read.outbox(), outbox -> outbox.page(read, confirmed));
        if (page.awaitsQuorum()) {
            askVoters(machine.appliedIndex());
        }
        return page;
    }

    /** The next round of fingerprints may be a second away. */
    private void askVoters(long index) {
        Fingerprint wanted = new Fingerprint(Fingerprint.KEYED_WANTED, index, 0);
        loops.protocol.execute(() -> divergence.voters().forEach(voter -> peers.send(voter, wanted)));
    }

    /** Under load, a read waits behind the committed commands. With notes only at reads, a message would wait twice. */
    void executed(GroupMachine machine) {
        if (outboxes.isEmpty() || machine.effectiveNanos() < nextNoteNanos) {
            return;
        }
        nextNoteNanos = machine.effectiveNanos() + NOTE_NANOS;
        for (String name : List.copyOf(outboxes.keySet())) {
            try {
                advance(name, machine);
            } catch (IllegalStateException e) {
                // The group continues. The relay gets this failure at its next read.
                outboxes.remove(name);
            }
        }
    }

    void stateReplaced() {
        outboxes.clear();
    }

    private long advance(String name, GroupMachine machine) {
        long lastNumber = machine.readOutbox(name, OutboxView::lastNumber);
        return outboxes.computeIfAbsent(name, same -> new ConfirmedMessages())
                .advance(machine.appliedIndex(), lastNumber, divergence.keyedConfirmedIndex());
    }
}
