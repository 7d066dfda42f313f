package io.concordat.engine.internal.host.restore;

import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.schema.StoredSchema;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The state of each group of a lost cluster, asked for one after the other. */
public interface SavedStates {
    FrozenGroup of(GroupDefinition group) throws IOException;

    /** The schema of the code which has written the state; null if it is not known. */
    default @Nullable StoredSchema schema(GroupDefinition group) throws IOException {
        return null;
    }

    /** Whether other versions than those of {@code group} have written its state. */
    default boolean newRules(GroupDefinition group) {
        return false;
    }
}
