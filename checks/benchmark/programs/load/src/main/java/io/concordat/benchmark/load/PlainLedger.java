package io.concordat.benchmark.load;

import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The ledger for libraries that replicate only bytes. One thread changes it, and any thread may read it. */
public final class PlainLedger implements PlainMachine {
    private final Map<String, Long> balances = new ConcurrentHashMap<>();

    /** A request with the amount 0 only reads. */
    public static byte[] request(String account, long amount) {
        byte[] name = account.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Long.BYTES + name.length)
                .putLong(amount)
                .put(name)
                .array();
    }

    /** Returns the balance after the request. */
    @Override
    public long execute(ByteBuffer request) {
        long amount = request.getLong();
        byte[] name = new byte[request.remaining()];
        request.get(name);
        String account = new String(name, StandardCharsets.UTF_8);
        return amount == 0 ? balance(account) : balances.merge(account, amount, Long::sum);
    }

    public long balance(String account) {
        return balances.getOrDefault(account, 0L);
    }

    @Override
    public Snapshot snapshot() {
        Map<String, Long> copy = new HashMap<>(balances);
        return out -> {
            out.writeInt(copy.size());
            for (Map.Entry<String, Long> entry : copy.entrySet()) {
                out.writeUTF(entry.getKey());
                out.writeLong(entry.getValue());
            }
        };
    }

    @Override
    public void load(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            balances.put(in.readUTF(), in.readLong());
        }
    }
}
