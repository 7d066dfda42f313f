package io.concordat.engine.internal.apply;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.settings.EtcdQuota;
import io.concordat.engine.internal.execution.StateLimit;
import io.concordat.engine.internal.execution.StateUse;
import io.concordat.text.internal.Logs;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Reports how full a state is, and warns in the log before commands are refused. */
public final class RoomWatch {
    private static final Logger LOG = Logs.of(RoomWatch.class);

    /** The use must grow by so many percent of the limit before the next warning, in case it hovers. */
    private static final int STEP = 9;

    private final String group;
    private final EpochStart epoch;
    private volatile StateUse ofGroup;
    private volatile StateUse ofClient;
    private volatile StateUse ofEtcd;
    private volatile GroupUse use;
    private volatile String warning;

    /** By client key, so that one warning does not hide another. The empty key stands for the group. */
    private final Map<Bytes, Long> notedPercent = new TreeMap<>();

    RoomWatch(
            String group,
            EpochStart epoch,
            StateUse ofGroup,
            List<StateUse> ofFullestClients,
            Map<String, Long> metrics) {
        this.group = group;
        this.epoch = epoch;
        this.ofGroup = ofGroup;
        this.ofClient = ofFullestClients.get(0);
        this.ofEtcd = useOfEtcd(metrics);
        this.use = new GroupUse(ofGroup.bytes(), byKey(ofFullestClients), ofEtcd.bytes());
        this.warning = warningOf(urgent(ofFullestClients));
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
        List<StateUse> urgent = urgent(ofFullestClients);
        this.warning = warningOf(urgent);
        if (urgent.stream().anyMatch(each -> each.percent() >= notedPercent.getOrDefault(each.key(), 0L) + STEP)) {
            LOG.warn(warning);
            urgent.forEach(each -> notedPercent.put(each.key(), each.percent()));
        }
        Stream.concat(Stream.of(ofWhole()), ofFullestClients.stream().filter(each -> !each.key()
                        .isEmpty()))
                .forEach(each ->
                        notedPercent.computeIfPresent(each.key(), (key, noted) -> Math.min(noted, each.percent())));
    }

    /** The quota of an etcd store is below the limits of its group, so the store is full before they are near. */
    private static StateUse useOfEtcd(Map<String, Long> metrics) {
        long quota = metrics.getOrDefault("etcd.quota-bytes", 0L);
        return new StateUse(
                quota == 0 ? 0 : metrics.getOrDefault("etcd.bytes", 0L), new StateLimit(EtcdQuota.KEY, quota));
    }

    private StateUse ofWhole() {
        return ofEtcd.percent() > ofGroup.percent() ? ofEtcd : ofGroup;
    }

    /** The uses to warn of: those of keys if a share is the nearest limit, else that of the group or its store. */
    private List<StateUse> urgent(List<StateUse> ofFullestClients) {
        List<StateUse> nearest = ofClient.percent() > ofWhole().percent() ? ofFullestClients : List.of(ofWhole());
        return nearest.stream()
                .filter(each -> each.percent() >= GroupUse.WARNING_PERCENT)
                .toList();
    }

    private String warningOf(List<StateUse> urgent) {
        if (urgent.isEmpty()) {
            return "";
        }
        StateUse first = urgent.get(0);
        return first.key().isEmpty() ? first.warning(group) : ShareWarning.of(group, urgent, epoch);
    }

    /** Empty while there is enough room. */
    public String warning() {
        return warning;
    }

    public StateUse ofGroup() {
        return ofGroup;
    }

    /** The used share of the limit that is nearest: that of the group, or that of a client key. */
    public long usedPercent() {
        return Math.max(ofGroup.percent(), ofClient.percent());
    }
}
