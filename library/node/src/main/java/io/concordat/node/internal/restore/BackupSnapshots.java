package io.concordat.node.internal.restore;

import io.concordat.bytes.MalformedException;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.execution.schema.SchemaEncoding;
import io.concordat.engine.internal.execution.schema.StoredSchema;
import io.concordat.engine.internal.snapshot.DamagedSnapshotException;
import io.concordat.engine.internal.snapshot.ForeignSnapshot;
import io.concordat.files.BackupFile;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.remote.Backup;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** The snapshots in a backup. Its methods throw {@code ConfigRefused} if one is damaged. */
public record BackupSnapshots(BackupFile backup) {
    /** Reads all of them. */
    public Backup verify() throws IOException {
        return verify((group, percent) -> {}, group -> {});
    }

    /**
     * @param progress gets a group, and the percentage of its store that has been read
     * @param unproved gets the groups with a store that only its own code can judge
     */
    public Backup verify(ObjIntConsumer<String> progress, Consumer<String> unproved) throws IOException {
        // The state of a later revision may pass every hash, and still mean something else.
        ConfigurationChecks.ofRevision(backup.head().configuration());
        SortedMap<String, Long> indexes = new TreeMap<>();
        for (GroupDefinition group : backup.configuration().groups()) {
            try {
                of(group).verify();
            } catch (DamagedSnapshotException e) {
                throw damaged(group, e);
            }
            if (!provesStore(group, percent -> progress.accept(group.name(), percent))) {
                unproved.accept(group.name());
            }
            indexes.put(group.name(), backup.snapshot(group.id()).index());
        }
        return new Backup(backup.name(), backup.bytes(), backup.head().history().epoch(), indexes);
    }

    /** A store's digest follows from its writes, so the members may agree on it although the entries are wrong. */
    private boolean provesStore(GroupDefinition group, IntConsumer percent) throws IOException {
        ForeignSnapshot snapshot = of(group);
        boolean proved = snapshot.manifest().store() == null || snapshot.keyedStore(percent) != null;
        if (!proved && MachineOnDisk.isAmong(group.versions())) {
            throw BackupFile.damaged(
                    backup.name(),
                    "group " + group.name() + ": the entries of its store do not give the agreed digest");
        }
        return proved;
    }

    /** Null if the backup has none. One that a faulty member has spoiled must not keep the data from being restored. */
    public @Nullable StoredSchema schemaOf(GroupDefinition group) throws IOException {
        try {
            return SchemaEncoding.decode(backup.schema(group.id()));
        } catch (MalformedException e) {
            return null;
        }
    }

    public ForeignSnapshot of(GroupDefinition group) throws IOException {
        int id = group.id();
        try {
            return new ForeignSnapshot(backup.snapshot(id), backup.manifest(id), number -> backup.chunk(id, number));
        } catch (MalformedException e) {
            throw damaged(group, e);
        }
    }

    private RuntimeException damaged(GroupDefinition group, Exception cause) {
        return BackupFile.damaged(backup.name(), "group " + group.name() + ": " + cause.getMessage());
    }
}
