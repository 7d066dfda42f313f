package io.concordat.node.internal.restore;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.log.ExecutedVersion;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.snapshot.ForeignSnapshot;
import io.concordat.error.ErrorCode;
import io.concordat.files.BackupFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.directory.EpochFiles;
import io.concordat.node.internal.directory.LocalCluster;
import io.concordat.node.internal.directory.SingleMemberFile;
import io.concordat.storage.internal.history.EntryFile;
import io.concordat.storage.internal.history.GroupHistory;
import io.concordat.storage.internal.history.HistoryEpoch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What {@code log.history} has kept in the directory of a member, which may be running. Changes no byte. */
public final class MemberHistory {
    private final Path home;
    private final SortedMap<Integer, GroupHistory> groups;
    private final Consumer<String> warnings;

    /** Without entries or states, for a running member and for removed groups. */
    private final MemberLogs withoutLogs;

    public MemberHistory(Path home, Consumer<String> warnings) throws IOException {
        MemberLogs.requireMember(home);
        Path data = home.resolve(NodeFile.DATA);
        LocalCluster alone = SingleMemberFile.read(home);
        Disk rules = new InMemoryDisk();
        this.home = home;
        this.warnings = warnings;
        this.groups =
                GroupHistory.open(data, MemberLogs.firstFile(home, alone, rules).id(), warnings);
        for (Map.Entry<Integer, GroupHistory> group : groups.entrySet()) {
            Bytes record =
                    group.getValue().newest().map(HistoryEpoch::firstRules).orElse(null);
            if (record != null) {
                ExecutedVersion.copy(record, rules, group.getKey());
            }
        }
        ClusterFile file = MemberLogs.firstFile(home, alone, rules);
        MemberLogs first = new MemberLogs(rules, 0, file);
        // Read after the history, so that it has every group of the history that was not removed.
        Configuration newest = EpochFiles.history(home, file).configuration();
        this.withoutLogs = newest == null ? first : first.as(newest);
    }

    public static boolean exists(Path home) {
        return Files.isDirectory(home.resolve(NodeFile.DATA).resolve(EntryFile.FOLDER));
    }

    /** As {@link MemberLogs#read}. If the member runs or its logs do not open, {@code reading} gets empty ones. */
    public <T> T withLogs(MemberLogs.Reading<T> reading) throws IOException {
        AtomicBoolean opened = new AtomicBoolean();
        try {
            return MemberLogs.read(home, warnings, logs -> {
                opened.set(true);
                return reading.from(logs);
            });
        } catch (StorageException e) {
            if (opened.get()) {
                throw e;
            }
            if (groups.isEmpty()) {
                warnings.accept("this member has no history. The setting log.history keeps one.");
                throw e;
            }
            warnings.accept(
                    e.code() == ErrorCode.DIRECTORY_IN_USE
                            ? "the member is running, so only its history is read, which may lack the newest commands."
                            : "only the history is read, because the log does not open: " + e.getMessage());
            if (e.code() != ErrorCode.DIRECTORY_IN_USE) {
                warnings.accept("without the log, commands that were undone by an older copy cannot be told apart.");
            }
            return reading.from(withoutLogs);
        }
    }

    /** The removed groups that still have a history, oldest first, each with the last configuration that had it. */
    public Map<GroupDefinition, MemberLogs> removed(Configuration present) {
        Map<GroupDefinition, MemberLogs> removed = new LinkedHashMap<>();
        groups.forEach((id, kept) -> {
            if (present.hasRemoved(id)) {
                Configuration last = kept.newest().map(HistoryEpoch::charter).orElse(withoutLogs.first());
                last.group(id).ifPresent(group -> removed.put(group, withoutLogs.as(last)));
            }
        });
        return removed;
    }

    public HistoryLog of(MemberLogs logs, GroupDefinition group) throws StorageException {
        GroupHistory kept = groups.getOrDefault(group.id(), new GroupHistory(List.of(), warnings));
        boolean opened = !logs.disk().equals(withoutLogs.disk());
        StoredLog log = opened ? logs.of(group) : null;
        if (log != null) {
            return new HistoryLog(logs, kept, log.history(), true);
        }
        if (opened && kept.last() > 0) {
            warnings.accept("group " + group.name() + ": its history is not read, because no log confirms it.");
            kept = new GroupHistory(List.of(), warnings);
        }
        Configuration charter = kept.newest().map(HistoryEpoch::charter).orElse(null);
        EpochHistory epochs = logs.file().history().excerpt(group, kept.certificates(), charter);
        return new HistoryLog(logs, kept, epochs, false);
    }

    /** The group's state in a backup; null if the group is younger. Throws {@link ConfigRefused} for a foreign one. */
    public @Nullable ForeignSnapshot base(BackupFile backup, GroupDefinition group) throws IOException {
        if (!backup.head().history().cluster().equals(withoutLogs.file().id())) {
            throw ConfigRefused.usage(
                    backup.name() + " is a backup of another cluster",
                    "a backup of this cluster, taken after its last restore or recovery");
        }
        ConfigurationChecks.ofRevision(backup.configuration());
        return backup.configuration().group(group.id()).isEmpty() ? null : new BackupSnapshots(backup).of(group);
    }
}
