package io.concordat.engine.internal.epoch.kept;

import io.concordat.change.internal.SchemaEntries;
import io.concordat.engine.internal.execution.schema.SchemaEncoding;
import io.concordat.engine.internal.execution.schema.StoredPart;
import io.concordat.engine.internal.execution.schema.StoredSchema;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The schema of the code that has written a group's state at this member. Thread-safe; blocks on the disk. */
public final class KeptSchema {
    private final Disk disk;
    private final int id;
    private final String group;
    private boolean loaded;
    private @Nullable SchemaFile file;
    private boolean unwritten;
    private boolean ofThisProcess;

    KeptSchema(Disk disk, int id, String group) {
        this.disk = disk;
        this.id = id;
        this.group = group;
    }

    /** Null if the data has none. */
    public synchronized @Nullable SchemaFile file() {
        if (!loaded) {
            file = SchemaFile.read(disk, id, group);
            loaded = true;
        }
        return file;
    }

    /** For a backup. */
    public SchemaEntries entries() {
        SchemaFile stored = file();
        return stored == null ? SchemaEntries.NONE : SchemaEncoding.encode(stored.schema());
    }

    /** Whether the code that runs now has stored it, so that there is nothing to compare. */
    public synchronized boolean isOfThisProcess() {
        return ofThisProcess;
    }

    /** Replaces it by the schema of the code that runs in {@code epoch}, unless it is that of a later epoch. */
    public synchronized void adopt(StoredSchema running, long epoch) {
        SchemaFile before = file();
        if (before == null) {
            store(new SchemaFile(epoch, running));
        } else if (before.epoch() <= epoch) {
            boolean sameVersion = before.schema().version().equals(running.version());
            store(new SchemaFile(sameVersion ? before.epoch() : epoch, running.after(before.schema())));
        } else {
            return;
        }
        ofThisProcess = true;
    }

    /** As {@link StoredSchema#with}. */
    public synchronized void add(StoredPart undeclared) {
        SchemaFile before = file;
        if (before != null && ofThisProcess) {
            store(new SchemaFile(before.epoch(), before.schema().with(undeclared)));
        }
    }

    private void store(SchemaFile next) {
        unwritten |= !next.equals(file);
        file = next;
        try {
            if (unwritten) {
                next.write(disk, id);
                unwritten = false;
            }
        } catch (IOException e) {
            Logs.of(KeptSchema.class)
                    .warn(
                            "group {}: its schema cannot be stored ({}), so the next start may miss changed records."
                                    + " Check the disk.",
                            group,
                            e.getMessage());
        }
    }
}
