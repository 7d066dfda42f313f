package io.concordat.node.internal.restore;

import io.concordat.bytes.MalformedException;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.snapshot.DamagedSnapshotException;
import io.concordat.engine.internal.snapshot.ForeignSnapshot;
import io.concordat.files.BackupFile;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.remote.Backup;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;

/** The snapshots in a backup. Its methods throw {@code ConfigRefused} if one is damaged. */
public record BackupSnapshots(BackupFile backup) {
    /** Reads all of them. */
    public Backup verify() throws IOException {
        // The state of a later revision may pass every hash, and still mean something else.
        ConfigurationChecks.ofRevision(backup.head().configuration());
        SortedMap<String, Long> indexes = new TreeMap<>();
        for (GroupDefinition group : backup.configuration().groups()) {
            try {
                of(group).verify();
            } catch (DamagedSnapshotException e) {
                throw damaged(group, e);
            }
            indexes.put(group.name(), backup.snapshot(group.id()).index());
        }
        return new Backup(backup.name(), backup.bytes(), backup.head().history().epoch(), indexes);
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
