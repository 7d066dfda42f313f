package io.concordat.engine.internal.health;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.snapshot.Fingerprint;
import io.concordat.engine.internal.snapshot.SmallFiles;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * For each group of a node, the newest fingerprints that a quorum has confirmed. All groups share one file, which is
 * replaced in the background at most once a second, so the number of syncs grows neither with the batches nor with the
 * groups. Thread-safe.
 */
public final class ConfirmedStates {
    private static final Logger LOG = Logs.of(ConfirmedStates.class);
    private static final String FILE = "confirmed";
    private static final Bytes TAG = Bytes.utf8("concordat/confirmed/1\n");
    private static final int FINGERPRINT_BYTES = 17;
    private static final int MOST_BYTES = 16 << 20;
    private static final long PAUSE_NANOS = 1_000_000_000;

    private final Disk disk;
    private final Loop loop;
    private final Object writing = new Object();
    private final SortedMap<Integer, List<Fingerprint>> groups; // under this
    private boolean outdated; // under this
    private boolean scheduled; // under this

    /** Blocks. */
    public ConfirmedStates(Disk disk, HostRuntime runtime) {
        this.disk = disk;
        this.loop = runtime.newPooledLoop("confirmed");
        this.groups = read(disk);
    }

    /** The stored fingerprints, by group. Blocks. */
    public static SortedMap<Integer, List<Fingerprint>> read(Disk disk) {
        try {
            return decode(disk.snapshots(0).read(FILE, MOST_BYTES));
        } catch (NoSuchFileException e) {
            return new TreeMap<>();
        } catch (IOException | MalformedException e) {
            LOG.warn(
                    "The file snapshots/0/{} cannot be read ({}), so this start does not check that the logs give the"
                            + " same results as before. Check the disk.",
                    FILE,
                    e.getMessage());
            return new TreeMap<>();
        }
    }

    private static SortedMap<Integer, List<Fingerprint>> decode(Bytes file) throws MalformedException {
        SortedMap<Integer, List<Fingerprint>> found = new TreeMap<>();
        ByteReader in = new ByteReader(file);
        in.raw(TAG.length());
        while (in.remaining() > Hash.LENGTH) {
            found.put(in.u32(), in.list(FINGERPRINT_BYTES, one -> new Fingerprint(one.u8(), one.u64(), one.u64())));
        }
        if (!encode(found).equals(file)) {
            throw new MalformedException("its checksum is wrong");
        }
        return found;
    }

    private static Bytes encode(Map<Integer, List<Fingerprint>> groups) {
        ByteWriter out = new ByteWriter(256).raw(TAG);
        groups.forEach((group, parts) -> out.u32(group)
                .list(parts, (one, to) -> to.u8(one.part()).u64(one.index()).u64(one.value())));
        Bytes content = out.toBytes();
        return Bytes.concat(content, Hash.of(content).bytes());
    }

    /** For each part of the state, at most one from each epoch that a restart may execute. */
    public synchronized List<Fingerprint> of(int group) {
        return groups.getOrDefault(group, List.of());
    }

    /** The newest confirmed index of {@code group}; 0 for none. */
    public long indexOf(int group) {
        return of(group).stream().mapToLong(Fingerprint::index).max().orElse(0);
    }

    /** Replaces the earlier fingerprints of the same part, except for those up to the index {@code kept}. */
    public synchronized void advance(int group, Fingerprint confirmed, long kept) {
        List<Fingerprint> parts = new ArrayList<>(of(group));
        parts.removeIf(old -> old.part() == confirmed.part() && old.index() > kept && old.index() < confirmed.index());
        if (parts.stream().noneMatch(old -> old.part() == confirmed.part() && old.index() > kept)) {
            parts.add(confirmed);
        }
        if (!parts.equals(of(group))) {
            groups.put(group, List.copyOf(parts));
            changed();
        }
    }

    public synchronized void forget(int group) {
        if (groups.remove(group) != null) {
            changed();
        }
    }

    /** Forgets removed groups. Their numbers are never used again. */
    public synchronized void keepOnly(Collection<Integer> hosted) {
        groups.keySet().retainAll(hosted);
    }

    private void changed() {
        outdated = true;
        if (!scheduled) {
            scheduled = true;
            loop.execute(this::writeAndPause);
        }
    }

    private void writeAndPause() {
        synchronized (this) {
            scheduled = outdated;
            if (!scheduled) {
                return;
            }
        }
        tryToWrite();
        loop.schedule(PAUSE_NANOS, this::writeAndPause);
    }

    /** Writes without the pause. {@code then} runs afterwards, even if that has failed. */
    public void flush(Runnable then) {
        loop.execute(() -> {
            tryToWrite();
            then.run();
        });
    }

    private void tryToWrite() {
        try {
            write();
        } catch (IOException e) {
            LOG.debug("the file '{}' is written later: {}", FILE, e.getMessage());
        }
    }

    /** Returns when all earlier changes are durable. */
    public void write() throws IOException {
        synchronized (writing) {
            Bytes content;
            synchronized (this) {
                if (!outdated) {
                    return;
                }
                outdated = false;
                content = encode(groups);
            }
            try {
                SmallFiles.replace(disk.snapshots(0), FILE, content);
            } catch (IOException e) {
                synchronized (this) {
                    outdated = true;
                }
                throw e;
            }
        }
    }
}
