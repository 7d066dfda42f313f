package io.concordat.engine.internal.replica.idle;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.protocol.Message;
import io.concordat.transport.Transport.Lane;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One heartbeat for all quiescent groups of a node. Like the heartbeats that it replaces, it relies on the connection
 * and is not signed.
 *
 * @param digest the digest of the states of the sender's quiescent groups; 0 if it has none
 * @param held the digest of the receiver's states that the sender holds
 * @param states by group; left empty when the receiver holds them already
 */
record SharedHeartbeat(long digest, long held, SortedMap<Integer, Long> states) implements Message {
    /** No cluster has this group, so a release without shared heartbeats ignores the frame. */
    static final int GROUP = Integer.MAX_VALUE;

    static final int MOST_STATES = 1 << 14;

    private static final int KIND = 1;
    private static final int STATE_BYTES = Integer.BYTES + Long.BYTES;

    static SharedHeartbeat decode(Codec.Input input) throws MalformedException {
        int length = input.payload().length();
        if (input.kind() != KIND || length % STATE_BYTES != 0 || length / STATE_BYTES > MOST_STATES) {
            throw new MalformedException("a shared heartbeat of kind " + input.kind() + " with " + length + " bytes");
        }
        SortedMap<Integer, Long> states = new TreeMap<>();
        ByteReader list = new ByteReader(input.payload());
        while (list.remaining() > 0) {
            states.put(list.u32(), list.u64());
        }
        return ByteReader.all(input.body(), in -> new SharedHeartbeat(in.u64(), in.u64(), states));
    }

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public long term() {
        return 0;
    }

    @Override
    public long index() {
        return 0;
    }

    @Override
    public Lane lane() {
        return Lane.CONTROL;
    }

    @Override
    public boolean signed() {
        return false;
    }

    @Override
    public Bytes body() {
        return new ByteWriter(2 * Long.BYTES).u64(digest).u64(held).toBytes();
    }

    @Override
    public List<Bytes> payload() {
        if (states.isEmpty()) {
            return List.of();
        }
        ByteWriter list = new ByteWriter(states.size() * STATE_BYTES);
        states.forEach((group, state) -> list.u32(group).u64(state));
        return List.of(list.toBytes());
    }
}
