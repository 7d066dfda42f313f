package io.concordat.benchmark.jgroups;

import io.concordat.benchmark.load.PlainMachine;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jgroups.raft.StateMachine;

/** A plain machine as a state machine of jgroups-raft. */
final class JgroupsMachine implements StateMachine {
    private final PlainMachine machine;

    JgroupsMachine(PlainMachine machine) {
        this.machine = machine;
    }

    @Override
    public byte[] apply(byte[] request, int offset, int length, boolean replies) {
        long reply = machine.execute(ByteBuffer.wrap(request, offset, length));
        return ByteBuffer.allocate(Long.BYTES).putLong(reply).array();
    }

    @Override
    public void readContentFrom(DataInput in) throws IOException {
        machine.load(in);
    }

    @Override
    public void writeContentTo(DataOutput out) throws IOException {
        machine.snapshot().writeTo(out);
    }
}
