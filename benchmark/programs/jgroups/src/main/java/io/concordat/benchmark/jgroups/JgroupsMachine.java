package io.concordat.benchmark.jgroups;

import io.concordat.benchmark.load.PlainLedger;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jgroups.raft.StateMachine;

/** The ledger as a state machine of jgroups-raft. */
final class JgroupsBalances implements StateMachine {
    private final PlainLedger ledger = new PlainLedger();

    @Override
    public byte[] apply(byte[] request, int offset, int length, boolean replies) {
        long balance = ledger.execute(ByteBuffer.wrap(request, offset, length));
        return ByteBuffer.allocate(Long.BYTES).putLong(balance).array();
    }

    @Override
    public void readContentFrom(DataInput in) throws IOException {
        ledger.load(in);
    }

    @Override
    public void writeContentTo(DataOutput out) throws IOException {
        ledger.save(out);
    }
}
