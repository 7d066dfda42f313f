package io.concordat.node;

import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMachine.Frozen;
import io.concordat.bytes.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;

/** Hands out numbers that must never repeat. It keeps them in a structure of its own, of more than one chunk. */
final class Tickets implements StateMachine {
    private static final int PADDING = 1_500_000;

    private long last;
    private long issued;

    @Override
    public Bytes apply(Command command) {
        issued++;
        return Bytes.utf8(Long.toString(++last));
    }

    /** How many were handed out. */
    @Override
    public Bytes query(Query query) {
        return Bytes.utf8(Long.toString(issued));
    }

    @Override
    public void restored(long floor) {
        last = Math.max(last, floor);
    }

    @Override
    public Frozen freeze() {
        long[] copy = {issued, last};
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(copy[0]);
            data.write(new byte[PADDING]);
            data.writeLong(copy[1]);
        };
    }

    @Override
    public void restore(InputStream from) throws IOException {
        DataInputStream data = new DataInputStream(from);
        issued = data.readLong();
        data.skipNBytes(PADDING);
        last = data.readLong();
    }
}
