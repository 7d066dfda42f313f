package io.concordat.api.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * Consecutive messages of one history, for a relay. Under PBFT, clients compare these bytes between members.
 *
 * @param refusal why the relay may not read or acknowledge; empty if it may
 * @param byEngine whether the engine revision takes an {@link OutboxRequest.Acknowledge}
 * @param history has numbered the messages; empty for those from before revision 11
 * @param messages for each one, its u64 number and its sized bytes
 */
public record OutboxPage(String refusal, boolean byEngine, Rest rest, Bytes history, Bytes messages) {
    /** What follows the page. */
    public enum Rest {
        NOTHING,
        /** Messages that can be read at once. */
        MORE,
        /** Messages that no quorum has confirmed yet. */
        UNCONFIRMED
    }

    public static OutboxPage refused(String why) {
        return new OutboxPage(why, true, Rest.NOTHING, Bytes.EMPTY, Bytes.EMPTY);
    }

    public Bytes encode() {
        ByteWriter head = new ByteWriter(64).raw(OutboxRequest.MARK).sized(Bytes.utf8(refusal));
        return Bytes.concat(
                head.flag(byEngine)
                        .flag(rest == Rest.MORE)
                        .flag(rest == Rest.UNCONFIRMED)
                        .sized(history)
                        .toBytes(),
                messages);
    }

    public static OutboxPage decode(Bytes bytes) throws MalformedException {
        ByteReader in = new ByteReader(bytes);
        in.raw(OutboxRequest.MARK.length());
        String refusal = in.sized(in.remaining()).toUtf8();
        boolean byEngine = in.flag();
        boolean more = in.flag();
        Rest rest = in.flag() ? Rest.UNCONFIRMED : more ? Rest.MORE : Rest.NOTHING;
        return new OutboxPage(refusal, byEngine, rest, in.sized(in.remaining()).compact(), in.raw(in.remaining()));
    }
}
