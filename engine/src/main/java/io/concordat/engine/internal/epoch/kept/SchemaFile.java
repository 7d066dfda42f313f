package io.concordat.engine.internal.epoch.kept;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.SchemaEntries;
import io.concordat.engine.internal.execution.schema.SchemaEncoding;
import io.concordat.engine.internal.execution.schema.StoredSchema;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.snapshot.SmallFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * The file beside a group's snapshots that holds its schema: the epoch, u64, the {@link SchemaEntries}, and a SHA-256
 * of both. No hash of the state covers it, and no other member gets it.
 *
 * @param epoch in which this member has first run that version
 */
public record SchemaFile(long epoch, StoredSchema schema) {
    private static final String NAME = "schema";

    /** Null if there is none. The data is whole without it, so damage only counts as a missing schema. */
    public static @Nullable SchemaFile read(Disk disk, int id, String group) {
        try {
            ByteReader in =
                    new ByteReader(disk.snapshots(id).read(NAME, SchemaEntries.MAX_BYTES + Hash.LENGTH + Long.BYTES));
            Bytes content = in.raw(Math.max(0, in.remaining() - Hash.LENGTH));
            Hash checksum = new Hash(in.raw(Hash.LENGTH));
            if (!Hash.of(content).equals(checksum)) {
                throw new MalformedException("it does not match its checksum");
            }
            in = new ByteReader(content);
            long epoch = in.u64();
            StoredSchema schema = SchemaEncoding.decode(SchemaEntries.decode(in.raw(in.remaining())));
            return schema == null ? null : new SchemaFile(epoch, schema);
        } catch (NoSuchFileException none) {
            return null;
        } catch (IOException | MalformedException e) {
            Logs.of(SchemaFile.class)
                    .warn(
                            "group {}: its stored schema cannot be read ({}), so this code is not compared with it."
                                    + " Check the disk. The schema of this code replaces it.",
                            group,
                            e.getMessage());
            return null;
        }
    }

    /** Durable when it returns. */
    public void write(Disk disk, int id) throws IOException {
        Bytes content = new ByteWriter(1_024)
                .u64(epoch)
                .raw(SchemaEncoding.encode(schema).encode(SchemaEntries.MAX_BYTES))
                .toBytes();
        SmallFiles.replace(
                disk.snapshots(id), NAME, Bytes.concat(content, Hash.of(content).bytes()));
    }
}
