package io.concordat.engine.internal.execution;

import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.config.internal.ByteSizes;

/**
 * One limit of a group's state. Refusals contain its texts, so they change only with the engine revision.
 *
 * @param setting the one that raises it
 */
public record StateLimit(String setting, long bytes) {
    public String subject(String group) {
        return (setting.equals(GroupLimits.PER_CLIENT) ? "a client key in group " : "the state of group ") + group;
    }

    public String describe() {
        return "its limit of " + ByteSizes.exact(bytes) + " (" + setting + ")";
    }

    public String cure() {
        return "Delete data, or raise that setting with `concordat config set`.";
    }
}
