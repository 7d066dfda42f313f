package io.concordat.engine.internal.host.restore;

import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.execution.FrozenGroup;
import java.io.IOException;

/** The state of each group of a lost cluster, asked for one after the other. */
public interface SavedStates {
    FrozenGroup of(GroupDefinition group) throws IOException;

    /** Whether other versions than those of {@code group} have written its state. */
    default boolean newRules(GroupDefinition group) {
        return false;
    }
}
