package io.concordat.simulation;

import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A durable store of any size that costs no memory: a count of commands, followed by zeros. */
final class PaddedStore implements DurableStore {
    private final TreeMap<String, Long> saved = new TreeMap<>();
    /** Checkpoints that came from another member. They share no files, so each is a whole copy. */
    final Set<String> copies = new TreeSet<>();

    private final long size;
    long count;
    int executions;
    int streams;
    int received;
    int mostCopies;
    long bytesRead;
    /** Reading fails from here on, as with a damaged table file. */
    long unreadableFrom = Long.MAX_VALUE;

    /** How often a checkpoint has replaced a later state. */
    int setbacks;

    boolean refusesCheckpoints;
    Runnable beforeCommand = () -> {};
    Consumer<String> afterCheckpoint = name -> {};

    PaddedStore(long size) {
        this.size = size;
    }

    StateMachine machine() {
        return new StateMachine() {
            @Override
            public DurableStore durableStore() {
                return PaddedStore.this;
            }

            @Override
            public Bytes apply(Command command) {
                beforeCommand.run();
                count++;
                executions++;
                return Bytes.EMPTY;
            }

            @Override
            public Bytes query(Query query) {
                return Bytes.EMPTY;
            }
        };
    }

    private Summary of(long value) {
        return new Summary(Hash.of(Bytes.utf8(Long.toString(value))), value == 0 ? 0 : size);
    }

    @Override
    public Summary summary() {
        return of(count);
    }

    @Override
    public void save(String checkpoint) throws IOException {
        if (refusesCheckpoints) {
            throw new IOException("no space left");
        }
        saved.put(checkpoint, count);
        afterCheckpoint.accept(checkpoint);
    }

    @Override
    public void revert(String checkpoint) {
        setbacks += saved.get(checkpoint) < count ? 1 : 0;
        count = saved.get(checkpoint);
    }

    @Override
    public InputStream read(String checkpoint) {
        streams++;
        long value = saved.get(checkpoint);
        byte[] head = ByteBuffer.allocate(8).putLong(value).array();
        long length = of(value).bytes();
        return new InputStream() {
            private long at;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int most) throws IOException {
                if (at >= length) {
                    return -1;
                }
                if (at >= unreadableFrom) {
                    throw new IOException("block checksum mismatch");
                }
                int some = (int) Math.min(most, length - at);
                Arrays.fill(into, offset, offset + some, (byte) 0);
                for (long i = at; i < Math.min(head.length, at + some); i++) {
                    into[offset + (int) (i - at)] = head[(int) i];
                }
                at += some;
                bytesRead += some;
                return some;
            }
        };
    }

    @Override
    public Summary receive(String checkpoint, InputStream content) throws IOException {
        byte[] head = content.readNBytes(8);
        long value = head.length == 0 ? 0 : ByteBuffer.wrap(head).getLong();
        content.transferTo(OutputStream.nullOutputStream());
        received++;
        saved.put(checkpoint, value);
        copies.add(checkpoint);
        mostCopies = Math.max(mostCopies, copies.size());
        return of(value);
    }

    @Override
    public List<String> checkpoints() {
        return List.copyOf(saved.keySet());
    }

    @Override
    public void delete(String checkpoint) {
        saved.remove(checkpoint);
        copies.remove(checkpoint);
    }
}
