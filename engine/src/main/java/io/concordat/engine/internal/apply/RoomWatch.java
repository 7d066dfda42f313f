package io.concordat.engine.internal.apply;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EtcdQuota;
import io.concordat.engine.internal.execution.StateLimit;
import io.concordat.engine.internal.execution.StateUse;
import io.concordat.memory.internal.GroupUse;
import io.concordat.runtime.internal.Logs;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Reports how full a state is, and warns in the log before commands are refused. */
public final class RoomWatch {
    private static final Logger LOG = Logs.of(RoomWatch.class);

    /** The use must grow by so many percent of the limit before the next warning, in case it hovers. */
    private static final int STEP = 9;

    private final String group;
    private volatile StateUse ofGroup;
    private volatile StateUse ofClient;
    private volatile StateUse ofEtcd;
    private volatile GroupUse use;
    private long notedPercent;

    RoomWatch(String group, StateUse ofGroup, List<StateUse> ofFullestClients, Map<String, Long> metrics) {
        this.group = group;
        this.ofGroup = ofGroup;
        this.ofClient = ofFullestClients.get(0);
        this.ofEtcd = useOfEtcd(metrics);
        this.use = new GroupUse(ofGroup.bytes(), byKey(ofFullestClients), ofEtcd.bytes());
    }

    /**
     * After each batch: keeps {@link #use} current, because a burst can fill a limit between two refreshes. Finding the
     * fullest keys visits all keys, so that waits until the state has moved by a hundredth of a limit. Metrics would
     * call the user's code, so an etcd store is charged with all growth since the last refresh.
     */
    void executed(long stateBytes, Supplier<List<StateUse>> ofFullestClients) {
        long limit = Math.min(ofGroup.limit().bytes(), ofClient.limit().bytes());
        if (Math.abs(stateBytes - use.state()) > limit / 100) {
            long etcd = ofEtcd.limit().bytes() == 0 ? 0 : ofEtcd.bytes() + Math.max(0, stateBytes - ofGroup.bytes());
            use = new GroupUse(stateBytes, byKey(ofFullestClients.get()), etcd);
        }
    }

    private static Map<Bytes, Long> byKey(List<StateUse> uses) {
        return uses.stream().collect(Collectors.toMap(StateUse::key, StateUse::bytes));
    }

    /** For the administrator who plans a change. */
    public GroupUse use() {
        return use;
    }

    /** On the applying loop, about once a second. */
    void refresh(StateUse ofGroup, List<StateUse> ofFullestClients, Map<String, Long> metrics) {
        this.ofGroup = ofGroup;
        this.ofClient = ofFullestClients.get(0);
        this.ofEtcd = useOfEtcd(metrics);
        this.use = new GroupUse(ofGroup.bytes(), byKey(ofFullestClients), ofEtcd.bytes());
        long percent = fullest().percent();
        String warning = warning();
        if (!warning.isEmpty() && percent >= notedPercent + STEP) {
            LOG.warn(warning);
            notedPercent = percent;
        }
        notedPercent = Math.min(notedPercent, percent);
    }

    /** The quota of an etcd store is below the limits of its group, so the store is full before they are near. */
    private static StateUse useOfEtcd(Map<String, Long> metrics) {
        long quota = metrics.getOrDefault("etcd.quota-bytes", 0L);
        return new StateUse(
                quota == 0 ? 0 : metrics.getOrDefault("etcd.bytes", 0L), new StateLimit(EtcdQuota.KEY, quota));
    }

    private StateUse fullest() {
        return Collections.max(List.of(ofGroup, ofClient, ofEtcd), Comparator.comparingLong(StateUse::percent));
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
        return Math.max(ofGroup.percent(), ofClient.percent());
    }
}
