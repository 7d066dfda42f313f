package io.concordat.engine.internal.apply;

import io.concordat.api.internal.MessageQueue;
import io.concordat.api.internal.OutboxName;
import io.concordat.api.internal.OutboxPage;
import io.concordat.api.internal.OutboxRequest;
import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.engine.internal.order.peers.PeerOutput;
import io.concordat.engine.internal.snapshot.Fingerprint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Gives the relays of this member their {@link ConfirmedMessages}, in one epoch. Confined to the applying loop. */
final class RelayAnswers {
    private static final long NOTE_NANOS = 20_000_000;

    private final GroupLoops loops;
    private final PeerOutput peers;
    private final DivergenceWatch divergence;
    private final Signer member;

    /** Only the outboxes that a relay has read, so that other members and groups pay nothing. */
    private final Map<String, ConfirmedMessages> outboxes = new TreeMap<>();

    private long nextNoteNanos;

    RelayAnswers(GroupLoops loops, PeerOutput peers, DivergenceWatch divergence, Signer member) {
        this.member = member;
        this.loops = loops;
        this.peers = peers;
        this.divergence = divergence;
    }

    /** Throws {@link IllegalStateException} if the outbox cannot be read. */
    Bytes answer(OutboxRequest.Local request, GroupMachine machine) {
        try {
            return request instanceof OutboxRequest.Seal wanted
                    ? machine.outboxes().seal(wanted, member).encode()
                    : page((OutboxRequest.ReadAhead) request, machine).encode();
        } catch (MachineFailure e) {
            throw new IllegalStateException(request.name() + " cannot be read: " + e.thrownText(), e);
        }
    }

    private OutboxPage page(OutboxRequest.ReadAhead read, GroupMachine machine) {
        OutboxName name = read.name();
        String refusal = machine.outboxes().refusal(name);
        if (refusal != null) {
            return OutboxPage.refused(refusal);
        }
        long acknowledged = read.acknowledged();
        if (acknowledged > 0
                && machine.outboxes().read(name, queue -> queue.firstAfter(acknowledged - 1) == acknowledged)) {
            return OutboxPage.refused("message " + acknowledged + " is still in " + name + " after its acknowledgement:"
                    + " give untilRevision11 the command for which the machine calls sent on that outbox");
        }
        long confirmed = advance(name.outbox(), machine);
        OutboxPage page = machine.outboxes()
                .page(name, new MessageQueue.Window(read.after(), confirmed, Integer.MAX_VALUE, read.bytes()));
        if (page.rest() == OutboxPage.Rest.UNCONFIRMED) {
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
            } catch (MachineFailure e) {
                // The group continues. The relay gets this failure at its next read.
                outboxes.remove(name);
            }
        }
    }

    void stateReplaced() {
        outboxes.clear();
    }

    private long advance(String name, GroupMachine machine) {
        long lastNumber = machine.outboxes().read(new OutboxName(name, null), MessageQueue::lastNumber);
        return outboxes.computeIfAbsent(name, same -> new ConfirmedMessages())
                .advance(machine.appliedIndex(), lastNumber, divergence.keyedConfirmedIndex());
    }
}
