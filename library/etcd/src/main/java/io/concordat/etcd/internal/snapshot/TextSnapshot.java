package io.concordat.etcd.internal.snapshot;

import com.google.protobuf.Message;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.exchange.JsonRequests;
import io.concordat.etcd.internal.state.StoreBuilder;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import io.concordat.etcd.internal.wire.Lease.LeaseGrantRequest;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredRole;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads a {@link SnapshotText}. */
final class TextSnapshot {
    private static final int BLOCK_BYTES = 64 << 10;

    private final StoreBuilder store;
    private long revision = 1;

    private TextSnapshot(StoreBuilder store) {
        this.store = store;
    }

    /** Whether a text snapshot begins with these bytes. The snapshot of an empty store has only empty lines. */
    static boolean begins(Bytes start) {
        String text = start.toUtf8();
        return text.startsWith("\n".repeat(32))
                || Stream.of(SnapshotText.LEASE, SnapshotText.KEY, SnapshotText.ROLE, SnapshotText.USER)
                        .anyMatch(kind -> text.startsWith(kind + " {"));
    }

    /** {@code length}: without the hash. */
    static void copy(SnapshotFile file, long length, StoreBuilder store) throws IOException, MalformedException {
        TextSnapshot snapshot = new TextSnapshot(store);
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (long at = 0; at < length; at += BLOCK_BYTES) {
            byte[] block = file.read(at, Math.min(BLOCK_BYTES, length - at));
            int from = 0;
            for (int i = 0; i < block.length; i++) {
                if (block[i] == '\n') {
                    line.write(block, from, i - from);
                    snapshot.add(line.toString(StandardCharsets.UTF_8));
                    line.reset();
                    from = i + 1;
                }
            }
            line.write(block, from, block.length - from);
            if (line.size() > SnapshotFile.MAX_PART_BYTES) {
                throw new MalformedException("a line has no end");
            }
        }
    }

    private void add(String line) throws MalformedException {
        String[] parts = line.split(" ", 2);
        String json = parts[parts.length - 1];
        switch (parts[0]) {
            case "" -> {}
            case SnapshotText.LEASE -> {
                LeaseGrantRequest lease = parse(json, LeaseGrantRequest.getDefaultInstance());
                store.lease(lease.getID(), lease.getTTL());
            }
            case SnapshotText.KEY -> store.key(withRevisions(parse(json, KeyValue.getDefaultInstance())));
            case SnapshotText.ROLE -> store.role(parse(json, StoredRole.getDefaultInstance()));
            case SnapshotText.USER -> store.user(parse(json, StoredUser.getDefaultInstance()));
            case SnapshotText.AUTHENTICATION -> store.enableAuthentication();
            default -> throw new MalformedException("a line is of a kind that this release does not know");
        }
    }

    /** A key that release 0.3 has saved gets those that its put into an empty store would give. */
    private KeyValue withRevisions(KeyValue kv) {
        return kv.getModRevision() != 0
                ? kv
                : kv.toBuilder()
                        .setCreateRevision(++revision)
                        .setModRevision(revision)
                        .setVersion(1)
                        .build();
    }

    @SuppressWarnings("unchecked") // The parser of a message gives its type.
    private static <M extends Message> M parse(String json, M type) throws MalformedException {
        byte[] text = json.getBytes(StandardCharsets.UTF_8);
        List<Bytes> first = new ArrayList<>(1);
        JsonRequests.read(text, text.length, type.getDescriptorForType(), one -> !first.add(Protobuf.bytes(one)));
        return (M) Protobuf.decode(type.getParserForType(), first.get(0));
    }
}
