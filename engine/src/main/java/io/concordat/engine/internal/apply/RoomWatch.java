package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.StateUse;
import io.concordat.runtime.internal.Logs;
import org.slf4j.Logger;

/** Reports how full a state is, and warns in the log before commands are refused. */
public final class RoomWatch {
    private static final Logger LOG = Logs.of(RoomWatch.class);

    /** The use must grow by so many percent of the limit before the next warning, in case it hovers. */
    private static final int STEP = 9;

    private final String group;
    private volatile StateUse ofGroup;
    private volatile StateUse ofClient;
    private long notedPercent;

    RoomWatch(String group, GroupMachine machine) {
        this.group = group;
        this.ofGroup = machine.useOfGroup();
        this.ofClient = machine.useOfFullestClient();
    }

    /** On the applying loop, about once a second. */
    void refresh(GroupMachine machine) {
        ofGroup = machine.useOfGroup();
        ofClient = machine.useOfFullestClient();
        long percent = fullest().percent();
        String warning = warning();
        if (!warning.isEmpty() && percent >= notedPercent + STEP) {
            LOG.warn(warning);
            notedPercent = percent;
        }
        notedPercent = Math.min(notedPercent, percent);
    }

    private StateUse fullest() {
        return ofClient.percent() > ofGroup.percent() ? ofClient : ofGroup;
    }

    /** Empty while there is enough room. */
    public String warning() {
        return fullest().warning(group).orElse("");
    }

    public StateUse ofGroup() {
        return ofGroup;
    }

    /** Of the limit that is nearest: that of the group, or that of a client key. */
    public long usedPercent() {
        return fullest().percent();
    }
}
