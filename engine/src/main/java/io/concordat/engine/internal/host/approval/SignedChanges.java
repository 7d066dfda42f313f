package io.concordat.engine.internal.host.approval;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.snapshot.SmallFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The changes for which this member has signed READY on the strength of approvals. Whoever has kept the signatures can
 * use them until the epoch ends, so they are stored for that long. Each entry takes as many administrators as a change,
 * so no single key can make the file grow. Blocks; not thread-safe.
 */
final class SignedChanges {
    static final String FILE = "signed-changes";

    private static final Logger LOG = Logs.of(SignedChanges.class);
    private static final Bytes TAG = Bytes.utf8("concordat/signed-changes/1\n");
    private static final int KEY_BYTES = 32;
    private static final int MOST_BYTES = 256 << 20;

    private final Disk disk;
    private final Bytes cluster;
    /** Read at the first use, because most clusters need no approvals. */
    private @Nullable List<Signed> stored;

    /** {@code approvers}: the keys whose approvals counted. */
    record Signed(Configuration next, List<Bytes> approvers) {
        Hash digest() {
            return next.digest();
        }
    }

    SignedChanges(Disk disk, Bytes cluster) {
        this.disk = disk;
        this.cluster = cluster;
    }

    /** The signed changes that {@code present} has not voided. */
    List<Signed> after(Configuration present) throws IOException {
        if (stored == null) {
            stored = read();
        }
        return stored.stream()
                .filter(signed -> signed.next().epoch() > present.epoch())
                .toList();
    }

    /** Durable when it returns. */
    void add(Configuration present, Signed signed) throws IOException {
        List<Signed> earlier = after(present);
        if (!earlier.contains(signed)) {
            List<Signed> all =
                    Stream.concat(earlier.stream(), Stream.of(signed)).toList();
            SmallFiles.replace(disk.snapshots(0), FILE, encode(cluster, all));
            stored = all;
        }
    }

    private List<Signed> read() throws IOException {
        try {
            return decode(disk.snapshots(0).read(FILE, MOST_BYTES));
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (MalformedException e) {
            // A refusal to sign would prevent the one cure, which is another change.
            LOG.warn(
                    "The file snapshots/0/{} is damaged ({}), so this node cannot list the changes that it has signed."
                            + " Check the disk. The next change of the cluster voids them.",
                    FILE,
                    e.getMessage());
            return List.of();
        }
    }

    private List<Signed> decode(Bytes file) throws MalformedException {
        ByteReader in = new ByteReader(file);
        in.raw(TAG.length());
        Bytes writtenIn = in.raw(cluster.length());
        List<Signed> all = in.list(
                KEY_BYTES,
                one -> new Signed(
                        Configuration.decode(one.sized(Configuration.MAX_BYTES)),
                        one.list(KEY_BYTES, key -> key.raw(KEY_BYTES))));
        if (!encode(writtenIn, all).equals(file)) {
            throw new MalformedException("its checksum is wrong");
        }
        // A recovery continues under another id, for which the signatures are not valid.
        return writtenIn.equals(cluster) ? all : List.of();
    }

    private static Bytes encode(Bytes cluster, List<Signed> all) {
        Bytes content = new ByteWriter(4_096)
                .raw(TAG)
                .raw(cluster)
                .list(all, (one, out) -> out.sized(one.next().encode()).list(one.approvers(), (key, to) -> to.raw(key)))
                .toBytes();
        return Bytes.concat(content, Hash.of(content).bytes());
    }
}
