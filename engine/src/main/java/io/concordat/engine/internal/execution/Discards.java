package io.concordat.engine.internal.execution;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.internal.MessageQueue;
import io.concordat.api.internal.OutboxRequest;
import io.concordat.api.internal.OutboxRequest.Discard;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.text.internal.Logs;
import org.slf4j.Logger;

/**
 * Discards undelivered messages once enough administrators have asked for the same. A request arrives as an END bundle,
 * which the members order only for an administrator.
 *
 * <p>The state holds each administrator's last request under the bytes 0 and 'a' and its key: the epoch u64, and a
 * digest. A request counts only in its epoch, because a change may have revoked that key. Confined to the thread that
 * executes.
 */
final class Discards {
    private static final Logger LOG = Logs.of(Discards.class);
    private static final Bytes PREFIX = Bytes.wrap(new byte[] {0, 'a'});

    private final GroupContext context;
    private final KeyedState approvals;
    private final int needed;
    private final OutboxCalls outboxes;

    Discards(GroupContext context, KeyedState state, int needed, OutboxCalls outboxes) {
        this.context = context;
        this.approvals = state.scoped(PREFIX);
        this.needed = needed;
        this.outboxes = outboxes;
    }

    /**
     * Returns how many messages were removed. The approvals last until that is 0, because a batch removes only a page.
     * Throws {@link CommandRefused}, also after it has recorded an approval that does not suffice.
     */
    int approve(Bytes administrator, Bytes request) {
        Discard discard = decode(request);
        String absence = outboxes.absence(discard.name());
        if (absence != null) {
            throw new CommandRefused(ErrorCode.USAGE, absence);
        }
        long last = outboxes.read(discard.name(), MessageQueue::lastNumber);
        if (discard.through() <= 0 || discard.through() > last) {
            throw new CommandRefused(
                    ErrorCode.USAGE,
                    discard.name() + " has had no message " + discard.through() + "; its last number is " + last);
        }
        Bytes approval = new ByteWriter(Long.BYTES + Hash.LENGTH)
                .u64(context.epoch())
                .raw(Hash.of(context.cluster(), discard.encode()).bytes())
                .toBytes();
        if (!outboxes.read(discard.name(), queue -> queue.holdsUpTo(discard.through()))) {
            approvals.scan(KeyRange.all(), (key, other) -> !other.equals(approval) || approvals.remove(key));
            return 0;
        }
        approvals.put(administrator, approval);
        int given = count(approval);
        if (given < needed) {
            throw new CommandRefused(
                    ErrorCode.APPROVALS_NEEDED,
                    given + " of " + needed + " administrators have asked to discard the messages of " + discard.name()
                            + " through " + discard.through());
        }
        int removed = outboxes.remove(discard.name(), discard.through(), MessageQueue.PAGE_MESSAGES);
        LOG.info(
                "Audit: administrator {} has discarded {} undelivered messages of {} in group {},"
                        + " none above number {}.",
                administrator.toHex(),
                removed,
                discard.name(),
                context.group(),
                discard.through());
        return removed;
    }

    private int count(Bytes approval) {
        int[] given = {0};
        approvals.scan(KeyRange.all(), (key, other) -> {
            given[0] += other.equals(approval) ? 1 : 0;
            return other.u64(0) == context.epoch() || approvals.remove(key);
        });
        return given[0];
    }

    private static Discard decode(Bytes request) {
        try {
            if (OutboxRequest.decode(request) instanceof Discard discard) {
                return discard;
            }
        } catch (MalformedException e) {
            // The same result as for any other wrong request, so that it does not depend on this process.
        }
        throw new CommandRefused(ErrorCode.MALFORMED, "END: it is meant for an outbox, but discards nothing");
    }
}
