package io.concordat.engine.internal.execution;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.legacy.OldCommandMarks;
import io.concordat.engine.internal.state.FingerprintRule;
import io.concordat.engine.internal.state.MerkleState;

/** The steps of execution that depend on the engine revision of the epoch, as the newest revision takes them. */
public interface EpochRules {
    EpochRules PRESENT = new EpochRules() {};

    /** Before each batch. Not when the group is opened: the base of an epoch must be equal whoever writes it. */
    default void prepare(MerkleState state) {
        state.becomeTree();
    }

    /** The answer to OPEN. The first OPEN has set the time to live, and a later one may have asked for another. */
    default Bytes grant(long timeToLiveNanos) {
        return new ByteWriter(8).u64(timeToLiveNanos).toBytes();
    }

    /**
     * When an idle group records the time on its way from {@code now} to {@code timer}: after an eighth of the way, but
     * not within five seconds. Under PBFT a primary that ignores a due batch is replaced, so all members must agree.
     */
    default long timeRecordedAt(long now, long timer) {
        return now + Math.max(5_000_000_000L, (timer - now) / 8);
    }

    default FingerprintRule fingerprints() {
        return FingerprintRule.PRESENT;
    }

    /** Appends the {@link CommandMark} under which the reply to {@code command} is cached. */
    default void mark(Bytes command, ByteWriter out) {
        CommandMark.append(command, out);
    }

    /** Replies outlast an epoch, so an earlier revision may have made the {@code mark}. */
    default boolean isMarkOf(Bytes mark, Bytes command) {
        return CommandMark.isMarkOf(mark, command) || OldCommandMarks.isMarkOf(mark, command);
    }
}
