package io.concordat.engine.internal.apply;

import io.concordat.config.Settings;
import io.concordat.engine.internal.epoch.kept.KeptSchema;
import io.concordat.engine.internal.epoch.kept.SchemaFile;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.schema.MachineSchema;
import io.concordat.engine.internal.execution.schema.MisreadState;
import io.concordat.engine.internal.execution.schema.StoredPart;
import io.concordat.engine.internal.execution.schema.StoredSchema;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps code from running on a state that it would misread, and stores its schema once it has proved to be the code of
 * that state. Only this member's own schema is compared. Confined to the applying loop, after {@link #opened}.
 */
final class SchemaCheck {
    private final ReplicaEpoch epoch;
    private final KeptSchema kept;
    private final Settings own;
    /** The maps that calls have created before the schema was stored. */
    private final List<StoredPart> undeclared = new ArrayList<>();
    /** The schema of the running code, until it is stored. */
    private @Nullable StoredSchema pending;

    SchemaCheck(ReplicaEpoch epoch, KeptSchema kept, Settings own) {
        this.epoch = epoch;
        this.kept = kept;
        this.own = own;
    }

    /**
     * Throws {@link MisreadState}.
     *
     * @param hasData false while the log has no command
     * @param newRules whether the state was written by another version, although no upgrade has checked this one
     */
    void opened(GroupMachine machine, boolean hasData, boolean newRules) {
        MachineSchema schema = machine.schema();
        // Only a program's own groups have a feed. The built-in services have no parts.
        if (schema == null || (schema.stored().isEmpty() && epoch.group().changes() == null)) {
            return;
        }
        SchemaFile file = kept.file();
        // After a crash, a start may execute the end of an earlier epoch again.
        if (file != null && hasData && !kept.isOfThisProcess() && file.epoch() <= epochNumber()) {
            String group = epoch.group().name();
            if (file.schema().version().equals(schema.stored().version())) {
                MisreadState.refuse(group, schema.misreadsAtRestart(file.schema()), own);
            } else if (newRules) {
                MisreadState.refuse(group, schema.misreadsAsSuccessor(file.schema()), own);
            }
        }
        pending = schema.stored();
    }

    boolean isPending() {
        return pending != null;
    }

    private long epochNumber() {
        return epoch.history().epoch();
    }

    /**
     * The state is in use. Without a stored schema, only an equal replay shows that this code has written it.
     *
     * @param replayedEqually false if the state of the last stop had to replace that of the replay
     */
    void passed(boolean replayedEqually) {
        StoredSchema running = pending;
        if (running != null && (replayedEqually || kept.file() != null)) {
            pending = null;
            kept.adopt(running, epochNumber());
            undeclared.forEach(kept::add);
            undeclared.clear();
        }
    }

    /** A call has created this map without a family. */
    void created(StoredPart map) {
        if (pending == null) {
            kept.add(map);
        } else if (undeclared.stream().noneMatch(map::equals)) {
            undeclared.add(map);
        }
    }

    /** As {@link GroupMachine#schema}, with what this member has learned about earlier versions and calls. */
    @Nullable
    MachineSchema of(GroupMachine machine) {
        MachineSchema schema = machine.schema();
        if (schema == null || schema.stored().isEmpty()) {
            return schema;
        }
        SchemaFile file = kept.file();
        StoredSchema known = file == null ? schema.stored() : schema.stored().after(file.schema());
        for (StoredPart map : undeclared) {
            known = known.with(map);
        }
        return schema.describedBy(known);
    }
}
