package io.concordat.benchmark.load;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A state machine for libraries that replicate only bytes. */
public interface PlainMachine {
    long execute(ByteBuffer request);

    /** Later requests do not change the result, so another thread may write it. */
    Snapshot snapshot();

    /** Replaces the state with a later one. */
    void load(DataInput in) throws IOException;

    interface Snapshot {
        void writeTo(DataOutput out) throws IOException;
    }
}
