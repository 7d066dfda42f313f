package io.concordat.remote;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.StoredSnapshots;
import io.concordat.client.Administration;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.files.BackupWriter;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/**
 * Copies one snapshot into a backup, a chunk at a time. The id proves the manifest and the manifest each chunk, so no
 * source is trusted. Sources take turns, because a node keeps a snapshot only while it is read. Blocks.
 */
final class SnapshotDownload {
    /** A manifest ends with an entry per chunk: section u32, length u32, hash, checksum u32. */
    private static final int ENTRY_BYTES = 12 + Hash.LENGTH;

    /** A silent source must leave time for the next one, which keeps the snapshot for 30 s. */
    private static final Duration ONE_OF_SEVERAL = Duration.ofSeconds(10);

    private final Administration nodes;
    private final GroupDefinition group;
    private final SnapshotId id;
    private final Duration timeout;
    private final Deque<Integer> sources;
    private final StringBuilder failures = new StringBuilder();

    SnapshotDownload(Administration nodes, GroupDefinition group, CommonSnapshot.Found found, Duration timeout) {
        this.nodes = nodes;
        this.group = group;
        this.id = found.id();
        this.timeout = timeout;
        this.sources = new ArrayDeque<>(found.sources());
    }

    void copyTo(BackupWriter out) throws IOException {
        Bytes manifest = piece(StoredSnapshots.MANIFEST, id.manifest());
        out.snapshot(id, manifest);
        for (int number = 0; number < id.chunks(); number++) {
            int entry = manifest.length() - (id.chunks() - number) * ENTRY_BYTES;
            out.chunk(piece(number, new Hash(manifest.slice(entry + 8, Hash.LENGTH))));
        }
    }

    private Bytes piece(int number, Hash expected) {
        Bytes question =
                id.encode(new ByteWriter(160).u32(group.id())).u32(number).toBytes();
        for (Integer node = sources.poll(); node != null; node = sources.poll()) {
            Duration limit = sources.isEmpty() ? timeout : Collections.min(List.of(timeout, ONE_OF_SEVERAL));
            String failure = "it has sent other bytes than those of the snapshot";
            try {
                Bytes content = Blocking.await(nodes.operation(node, NodeOperations.SNAPSHOT_PIECE, question, limit));
                if (Hash.of(content).equals(expected)) {
                    sources.add(node);
                    return content;
                }
            } catch (ClientException e) {
                failure = String.valueOf(e.getMessage());
            }
            failures.append("; node ").append(node).append(": ").append(failure);
        }
        throw new ClientException(
                ErrorCode.NOT_READY,
                "group " + group.name() + ": no node serves the snapshot at " + id.index() + failures);
    }
}
