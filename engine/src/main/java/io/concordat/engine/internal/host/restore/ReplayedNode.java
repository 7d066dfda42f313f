package io.concordat.engine.internal.host.restore;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Settings;
import io.concordat.engine.internal.epoch.kept.SchemaFile;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.schema.MachineSchema;
import io.concordat.engine.internal.execution.schema.MisreadState;
import io.concordat.engine.internal.execution.schema.StoredSchema;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one stopped member has of its cluster: the state of each group after its log, and the configuration. */
public final class ReplayedNode implements SavedStates {

    private final SortedMap<Integer, LogReplay.Result> groups = new TreeMap<>();
    private final SortedMap<String, Long> indexes = new TreeMap<>();
    private final SortedMap<Integer, StoredSchema> schemas = new TreeMap<>();
    private final Map<Integer, Long> until;
    private final Configuration configuration;

    /**
     * Executes the logs.
     *
     * @param origin group 0 in epoch 0
     * @param known the newest configuration in the member's file of epochs
     * @param until the last entry to keep, for the groups that do not keep their whole log
     */
    public ReplayedNode(
            Disk disk,
            EpochHistory origin,
            @Nullable Configuration known,
            LogReplay.Code code,
            Map<Integer, Long> until)
            throws IOException {
        this.until = until;
        StoredLog deciding = Objects.requireNonNull(StoredLog.open(disk, code.self(), origin, code.verifier()));
        LogReplay.Result main = replay(disk, deciding, code, "0");
        groups.put(0, main);
        EpochHistory entered = deciding.history();
        for (GroupDefinition group : main.newest().groups()) {
            if (group.id() != 0
                    && group.since() <= entered.epoch()
                    && (known == null || !known.hasRemoved(group.id()))) {
                StoredLog log =
                        StoredLog.open(disk, code.self(), entered.forGroup(group.id(), group.since()), code.verifier());
                if (log != null) {
                    groups.put(group.id(), replay(disk, log, code, group.name()));
                }
            }
        }
        // The file of epochs may be ahead of the logs. A key that was revoked there must stay revoked.
        this.configuration = Stream.concat(
                        groups.values().stream().map(LogReplay.Result::newest), Stream.ofNullable(known))
                .max(Comparator.comparingLong(Configuration::epoch))
                .orElseThrow();
        for (GroupDefinition group : configuration.groups()) {
            long index = groups.containsKey(group.id()) ? of(group).index() : 0;
            indexes.put(group.name(), index);
            if (index == 0) {
                groups.put(group.id(), LogReplay.empty(origin.cluster(), configuration, group, code));
            }
        }
    }

    private LogReplay.Result replay(Disk disk, StoredLog log, LogReplay.Code code, String name) throws IOException {

        SchemaFile stored = SchemaFile.read(disk, log.history().group(), name);
        if (stored != null) {
            schemas.put(log.history().group(), stored.schema());
        }
        try {
            Long last = until.get(log.history().group());
            return last == null ? LogReplay.run(disk, log, code) : LogReplay.until(disk, log, code, last);
        } catch (StorageException e) {
            throw new StorageException(e.code(), "group " + name + ": " + e.getMessage(), e);
        }
    }

    public Configuration configuration() {
        return configuration;
    }

    /** Throws {@link MisreadState} as a start of this member would, given its own {@code settings}. */
    public void requireReadable(Settings settings) {
        groups.forEach((id, result) -> {
            StoredSchema stored = schemas.get(id);
            MachineSchema code = result.schema();
            if (stored != null
                    && code != null
                    && stored.version().equals(code.stored().version())) {
                MisreadState.refuse(result.executedAs().name(), code.misreadsAtRestart(stored), settings);
            }
        });
    }

    @Override
    public @Nullable StoredSchema schema(GroupDefinition group) {
        return schemas.get(group.id());
    }

    /** The groups whose snapshot may hold a state that has differed from that of a quorum. */
    public List<String> outvoted() {
        return namesOf(LogReplay.Result::outvoted);
    }

    /** The groups in which the code has produced another state than a quorum had confirmed. */
    public List<String> rewritten() {
        return namesOf(LogReplay.Result::rewritten);
    }

    private List<String> namesOf(Predicate<LogReplay.Result> chosen) {
        return groups.values().stream()
                .filter(chosen)
                .map(each -> each.executedAs().name())
                .toList();
    }

    /** 0 for a group of which the member has nothing. */
    public SortedMap<String, Long> indexes() {
        return indexes;
    }

    @Override
    public FrozenGroup of(GroupDefinition group) {
        return result(group).state();
    }

    @Override
    public boolean newRules(GroupDefinition group) {
        GroupDefinition executed = result(group).executedAs();
        return !executed.services().equals(group.services())
                || !executed.versions().equals(group.versions());
    }

    private LogReplay.Result result(GroupDefinition group) {
        return Objects.requireNonNull(groups.get(group.id()));
    }
}
