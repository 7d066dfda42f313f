package io.concordat.engine.internal.execution;

import io.concordat.api.internal.MessageQueue;
import io.concordat.api.internal.OpenOutboxes;
import io.concordat.api.internal.OutboxName;
import io.concordat.api.internal.OutboxPage;
import io.concordat.api.internal.OutboxRequest;
import io.concordat.api.internal.OutboxRequest.Acknowledge;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Roster;
import io.concordat.crypto.Signer;
import io.concordat.engine.internal.execution.usage.TimedCall;
import io.concordat.error.ErrorCode;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may read and remove the messages of a machine's outboxes, and does it in place of the machine.
 *
 * <p>A party acknowledges with a key of its own. The leader's relay cannot, because in epoch 0 the members need not
 * agree on whose key a client key is. So its member seals each acknowledgement with the key with which it votes.
 *
 * <p>Confined to the thread that executes. Its methods throw {@link MachineFailure} if the state cannot be read.
 */
public final class OutboxCalls {
    private static final Bytes SEAL_DOMAIN = Bytes.utf8("concordat/outbox-seal/1\n");
    private static final int KEY_BYTES = 32;

    private final GroupContext context;
    private final Supplier<OpenOutboxes> open;
    private final MachineCalls calls;
    private final CurrentCommand moment;
    private @Nullable ChangeJudge epoch;

    OutboxCalls(GroupContext context, Supplier<OpenOutboxes> open, MachineCalls calls, CurrentCommand moment) {
        this.context = context;
        this.open = open;
        this.calls = calls;
        this.moment = moment;
    }

    /** {@code judge} has the voters of the epoch, and verifies their signatures. */
    void follow(ChangeJudge judge) {
        epoch = judge;
    }

    private Roster roster() {
        return Objects.requireNonNull(epoch, "the voters are unknown").history().roster();
    }

    /** Why no relay can serve {@code name}; null if one can. */
    public @Nullable String refusal(OutboxName name) {
        String absence = open.get().absence(name);
        return absence == null && name.party() == null && roster().byzantine()
                ? open.get().distrust(name.outbox())
                : absence;
    }

    /** For a name without a {@link #refusal}. */
    public <T> T read(OutboxName name, Function<MessageQueue, T> reader) {
        return calls.query(TimedCall.LOCAL, () -> reader.apply(open.get().named(name)));
    }

    public OutboxPage page(OutboxName name, MessageQueue.Window window) {
        return read(name, queue -> queue.page(window, moment.rules.servesOutboxes()));
    }

    /** Answers the query of a party's relay. A {@code StateOutbox} is only read by its members. */
    Bytes answer(Bytes query) {
        String refusal = "only a party's messages can be read with a query";
        try {
            if (OutboxRequest.decode(query) instanceof OutboxRequest.Read read
                    && read.name().party() != null) {
                refusal = refusal(read.name());
                if (refusal == null) {
                    return page(read.name(), MessageQueue.Window.OLDEST).encode();
                }
            }
        } catch (MalformedException e) {
            // The same answer as for any other wrong request.
        }
        return OutboxPage.refused(refusal).encode();
    }

    public Acknowledge seal(OutboxRequest.Seal wanted, Signer member) {
        Acknowledge plain = new Acknowledge(wanted.name(), wanted.history(), wanted.through(), Bytes.EMPTY);
        return plain.withSeal(Bytes.concat(member.publicKey(), member.sign(sealedBytes(plain))));
    }

    private Bytes sealedBytes(Acknowledge request) {
        ByteWriter out =
                new ByteWriter(192).raw(SEAL_DOMAIN).raw(context.cluster()).u32(context.group());
        return out.raw(request.withSeal(Bytes.EMPTY).encode()).toBytes();
    }

    /** Executes the present command, which is marked. Throws {@link CommandRefused} before it writes. */
    void acknowledge(Bytes client) {
        Acknowledge request = decode(moment.bytes());
        OutboxName name = request.name();
        String refusal = refusal(name);
        if (refusal != null) {
            throw new CommandRefused(ErrorCode.WRONG_CONFIGURATION, refusal);
        } else if (name.party() == null && !isSealed(request)) {
            throw new CommandRefused(ErrorCode.WRONG_IDENTITY, "only a voter's relay acknowledges " + name);
        } else if (name.party() != null && !isOfParty(name, client)) {
            throw new CommandRefused(
                    ErrorCode.WRONG_IDENTITY, "only a key of that party with a right to write acknowledges " + name);
        }
        if (calls.reading("apply", () -> isOfOtherHistory(request, open.get().named(name)))) {
            throw new CommandRefused(
                    ErrorCode.CAS_MISMATCH,
                    "message " + request.through() + " of " + name + " is not the one that the relay has read");
        }
        // A party must not hold up the group with its whole backlog.
        remove(name, request.through(), name.party() == null ? Integer.MAX_VALUE : MessageQueue.PAGE_MESSAGES);
    }

    private static Acknowledge decode(Bytes command) {
        try {
            if (OutboxRequest.decode(command) instanceof Acknowledge request) {
                return request;
            }
        } catch (MalformedException e) {
            // The same result as for any other wrong request, so that it does not depend on this process.
        }
        throw new CommandRefused(ErrorCode.MALFORMED, "the command is meant for an outbox, but acknowledges nothing");
    }

    private boolean isSealed(Acknowledge request) {
        Bytes seal = request.seal();
        Bytes key = seal.slice(0, Math.min(KEY_BYTES, seal.length()));
        return roster().voters().stream().anyMatch(voter -> voter.key().equals(key))
                && Objects.requireNonNull(epoch)
                        .verifier()
                        .verify(key, sealedBytes(request), seal.slice(KEY_BYTES, seal.length() - KEY_BYTES));
    }

    private boolean isOfParty(OutboxName name, Bytes client) {
        return moment.rights().writesSomething(client)
                && calls.reading("partyOf", () -> open.get().isOwn(name, moment));
    }

    /** A relay that outlives a return to older disks knows messages whose numbers now belong to others. */
    private static boolean isOfOtherHistory(Acknowledge request, MessageQueue queue) {
        return queue.holdsUpTo(request.through())
                && (request.through() > queue.lastNumber()
                        || !queue.historyOf(request.through()).equals(request.history()));
    }

    /** Why {@code name} stands for no queue; null if it does. */
    @Nullable
    String absence(OutboxName name) {
        return open.get().absence(name);
    }

    /** Returns how many messages it has removed. */
    int remove(OutboxName name, long through, int most) {
        return calls.writing("apply", () -> open.get().named(name).remove(through, most));
    }
}
