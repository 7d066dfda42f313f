package io.concordat.node.internal.restore;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.config.Settings;
import io.concordat.crypto.Verifier;
import io.concordat.engine.internal.host.restore.LogSurvey;
import io.concordat.engine.internal.log.ExecutedVersion;
import io.concordat.engine.internal.log.ExecutionRules;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.directory.EpochFiles;
import io.concordat.node.internal.directory.HomeSwap;
import io.concordat.node.internal.directory.LocalCluster;
import io.concordat.node.internal.directory.SingleMemberFile;
import io.concordat.node.internal.legacy.ReleasedSingleMember;
import io.concordat.storage.InspectedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The logs of a stopped member, by group. Reading them needs no state machine. */
public final class MemberLogs {
    private final Disk disk;
    private final int node;
    private final ClusterFile file;
    private final Configuration first;
    private final Configuration entered;
    private final EpochHistory deciding;
    private final Verifier verifier = new Verifier.Ed25519Verifier();

    /** A group of one whose logs begin in an epoch of which they have no record. */
    private final @Nullable LocalCluster released;

    /** {@code file}: epoch 0. */
    public MemberLogs(Disk disk, int node, ClusterFile file) throws IOException {
        this(disk, node, file, null);
    }

    private MemberLogs(Disk disk, int node, ClusterFile file, @Nullable LocalCluster released) throws IOException {
        this.disk = disk;
        this.node = node;
        this.file = file;
        this.released = released;
        List<GroupDefinition> groups = new ArrayList<>();
        for (ClusterFile.GroupEntry group : file.groups()) {
            // Only the code can tell the versions of services; see MemberCode.first.
            List<String> versions = group.services().isEmpty()
                    ? List.of(Objects.requireNonNullElse(ExecutedVersion.of(disk, group.id()), ""))
                    : Collections.nCopies(group.services().size(), "");
            groups.add(new GroupDefinition(group.id(), group.name(), group.services(), versions, 0));
        }
        this.first = Configuration.first(
                file.roster(), file.enrolled(), groups, ConfigKeys.explicit(file.settings()), file.revision());
        StoredLog main = Objects.requireNonNull(StoredLog.open(disk, node, file.history(), verifier));
        this.deciding = main.history();
        this.entered = Objects.requireNonNull(configuration(main, deciding.epoch()));
    }

    private MemberLogs(MemberLogs of, Configuration entered) {
        this.disk = of.disk;
        this.node = of.node;
        this.file = of.file;
        this.released = of.released;
        this.first = of.first;
        this.deciding = of.deciding;
        this.entered = entered;
    }

    /** With the groups and types of another {@link #configuration()}. */
    MemberLogs as(Configuration configuration) {
        return new MemberLogs(this, configuration);
    }

    /** Uses the logs while no node can start on them. */
    public interface Reading<T> {
        T from(MemberLogs logs) throws IOException;
    }

    /** Changes no byte of {@code home}, which is the directory of a node or of a group of one, or a copy. */
    public static <T> T read(Path home, Consumer<String> warnings, Reading<T> reading) throws IOException {
        requireMember(home);
        LocalCluster alone = SingleMemberFile.read(home);
        try (InspectedDirectory data = new InspectedDirectory(home.resolve(NodeFile.DATA));
                Disk disk = data.read(warnings)) {
            ClusterFile file = firstFile(home, alone, disk);
            return reading.from(new MemberLogs(
                    disk, data.node(file.id()), file, alone != null && alone.genesisEpoch() > 0 ? alone : null));
        }
    }

    static void requireMember(Path home) {
        FileErrors.requireAccess(home.resolve(NodeFile.DATA));
        HomeSwap.requireFinished(home);
        if (!Files.isDirectory(home.resolve(NodeFile.DATA))) {
            throw ConfigRefused.usage(
                    home + " is not the directory of a member", "a directory that contains data/, such as DIR/node-1");
        }
    }

    /** Epoch 0. {@code alone}: null unless this is a group of one. */
    static ClusterFile firstFile(Path home, @Nullable LocalCluster alone, Disk disk) throws IOException {
        return alone == null
                ? EpochFiles.read(home, ClusterFile.read(home.resolve(ClusterFile.NAME)))
                        .first()
                : alone.file("raft", recordedLimits(disk));
    }

    /** A group of one gets its first settings from its program. The log has recorded those that decide results. */
    private static Settings recordedLimits(Disk disk) throws StorageException {
        ExecutionRules rules = ExecutedVersion.rules(disk, 0);
        TreeMap<String, String> limits = rules == null ? new TreeMap<>() : new TreeMap<>(rules.values());
        limits.keySet().removeIf(key -> !key.startsWith("limits.") || key.equals(GroupLimits.BY_GROUP));
        return Settings.of(limits);
    }

    public Disk disk() {
        return disk;
    }

    int node() {
        return node;
    }

    Configuration first() {
        return first;
    }

    ClusterFile file() {
        return file;
    }

    /** The configuration of the epoch that group 0 has entered. */
    public Configuration configuration() {
        return entered;
    }

    /** Null if the log no longer has it. */
    public @Nullable Configuration configuration(StoredLog log, long epoch) throws StorageException {
        return epoch == 0 ? first : log.configuration(epoch);
    }

    /** Throws {@link ConfigRefused} if there is no such group. */
    public static GroupDefinition named(Configuration configuration, String group) {
        return configuration
                .group(group)
                .orElseThrow(() -> ConfigRefused.usage(
                        "there is no group '" + group + "'",
                        "one of "
                                + ClusterFile.shown(
                                        configuration.groups().stream()
                                                .map(GroupDefinition::name)
                                                .toList()
                                                .toString(),
                                        400)));
    }

    /** Null if the member has nothing of the group yet. */
    public @Nullable StoredLog of(GroupDefinition group) throws StorageException {
        return released == null
                ? StoredLog.open(disk, node, deciding.forGroup(group.id(), group.since()), verifier)
                : new StoredLog(disk, node, ReleasedSingleMember.history(released, first.next(), group.id()));
    }

    /** As {@link #of}, but throws {@link ConfigRefused} instead. */
    public StoredLog require(GroupDefinition group) throws StorageException {
        StoredLog log = of(group);
        if (log == null) {
            throw ConfigRefused.usage("this member has nothing of the group " + group.name(), "another member");
        }
        return log;
    }

    /** One that has got no entry yet. */
    public LogSurvey survey(StoredLog log) throws IOException {
        return new LogSurvey(disk, log, verifier);
    }
}
