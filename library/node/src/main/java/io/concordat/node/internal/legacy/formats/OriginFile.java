package io.concordat.node.internal.legacy.formats;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Membership;
import io.concordat.engine.internal.legacy.FormatOneLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The file {@code origin} of a member whose cluster began in data format 1. The hash chain of such a cluster starts
 * with the client keys of that time. A member that has lost its data needs them again, so they are kept beside {@code
 * cluster.toml}. The file is equal at all members and holds no secret.
 */
public final class OriginFile {
    /** Follows the engine's revision in the handshake, so that members with another first entry are refused. */
    public static final String REVISION_SUFFIX = " after data format 1 (each node needs the file origin)";

    private static final Logger LOG = Logs.of(OriginFile.class);
    private static final String TITLE = "concordat-origin 1\n";
    private static final int MAX_BYTES = 1 << 20;

    private final Path file;
    private final ClusterFile cluster;

    public OriginFile(Path home, ClusterFile cluster) {
        this.file = home.resolve("origin");
        this.cluster = cluster;
    }

    /** Gives empty logs their first entry, and writes the file if it is missing. Other clusters are not changed. */
    public void reconcile(DataDirectory directory, Disk disk) throws IOException {
        Membership origin = find(directory, disk);
        if (origin == null) {
            return;
        }
        directory.markMigrated();
        for (GroupEntry group : cluster.groups()) {
            if (FormatOneLog.genesis(disk, group.id()) == null) {
                FormatOneLog.begin(disk, new GroupContext(cluster.id(), group.id(), origin.epoch()), origin);
            }
        }
        if (!Files.exists(file)) {
            write(origin);
        }
    }

    private @Nullable Membership find(DataDirectory directory, Disk disk) throws IOException {
        for (GroupEntry group : cluster.groups()) {
            Membership stored = FormatOneLog.genesis(disk, group.id());
            if (stored != null && !stored.clientKeys().isEmpty()) {
                return stored;
            }
            if (stored != null && Files.exists(file)) {
                read(); // a foreign file is no reason to empty a directory
                throw refused("was missing when " + directory.path() + " was started empty. " + Advice.FETCH_AGAIN);
            }
        }
        if (Files.exists(file)) {
            return read();
        }
        Membership configured = cluster.genesis();
        return directory.migrated()
                ? new Membership(configured.epoch(), configured.members(), configured.clientKeys())
                : null;
    }

    private Membership read() throws IOException {
        String text = Files.size(file) > MAX_BYTES ? null : DurableFiles.read(file);
        if (text == null || !text.startsWith(TITLE)) {
            throw refused("is damaged. Copy it from another node");
        }
        Membership origin;
        try {
            origin = Membership.decode(
                    Bytes.fromHex(text.substring(TITLE.length()).strip()));
        } catch (MalformedException | IllegalArgumentException e) {
            throw refused("is damaged (" + e.getMessage() + "). Copy it from another node");
        }
        if (!origin.members().equals(cluster.genesis().members())) {
            throw refused("belongs to another cluster. Remove it, or copy it from a node of this cluster");
        }
        return origin;
    }

    private void write(Membership origin) {
        try {
            DurableFiles.write(file, TITLE + origin.encode().toHex() + "\n");
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be written ({}). The node runs, but needs this file if it loses its data. Start one node"
                            + " with a writable directory, and copy the file from there",
                    file,
                    e.toString());
        }
    }

    private StorageException refused(String why) {
        return new StorageException(ErrorCode.WRONG_CONFIGURATION, file + " " + why);
    }
}
