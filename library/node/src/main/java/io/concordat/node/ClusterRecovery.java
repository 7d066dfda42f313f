package io.concordat.node;

import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.FounderKeys;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.KeyEndings;
import io.concordat.change.internal.KeyInheritance;
import io.concordat.change.internal.MemberKeys;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.UserMachine;
import io.concordat.engine.internal.execution.schema.MisreadState;
import io.concordat.engine.internal.host.restore.ReplayedNode;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.FileErrors;
import io.concordat.files.KeyFiles;
import io.concordat.files.NodeFile;
import io.concordat.machine.internal.MachineOfType;
import io.concordat.machine.internal.MachineVersions;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.node.internal.directory.EpochFiles;
import io.concordat.node.internal.directory.HomeSwap;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.node.internal.restore.BorrowedStores;
import io.concordat.node.internal.restore.FloorChoice;
import io.concordat.node.internal.restore.KeptKeys;
import io.concordat.node.internal.restore.LaterKeys;
import io.concordat.node.internal.restore.LostKeys;
import io.concordat.node.internal.restore.MemberCode;
import io.concordat.node.internal.restore.MemberLogs;
import io.concordat.node.internal.restore.OtherMembers;
import io.concordat.node.internal.restore.RecoveryPreview;
import io.concordat.node.internal.restore.SuccessorCluster;
import io.concordat.node.internal.restore.WholeStateJob;
import io.concordat.storage.StoppedDirectory;
import io.concordat.storage.internal.files.DataFiles;
import io.concordat.text.internal.Logs;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Continues a cluster that has lost its quorum for good, from the directory of one stopped member.
 *
 * <pre>{@code
 * ClusterRecovery.of(Path.of("c/node-1")).host("ledger", Ledger::new).run();
 * }</pre>
 *
 * <p>The member becomes the only one of a new cluster under Raft, as after {@link ClusterRestore}. Acknowledged
 * commands that its log lacks are lost, and unacknowledged ones in it take effect. The old files are kept in the
 * directory. If the process dies meanwhile, a second run finishes the work. The log is executed, so the heap must hold
 * the states that are not on disk. Run it with {@code -XX:+ExitOnOutOfMemoryError} if a machine may catch that error,
 * because the state would then be wrong. Not thread-safe.
 */
public final class ClusterRecovery {
    private final Path home;
    private final SortedMap<String, Supplier<StateMachine>> machines = new TreeMap<>();
    private final List<String> lostKeys = new ArrayList<>();
    private final List<String> keptKeys = new ArrayList<>();
    private final SortedMap<String, Long> until = new TreeMap<>();
    private ObjLongConsumer<String> progress = (group, index) -> {};
    private ObjIntConsumer<String> storeProgress = (group, percent) -> {};
    private @Nullable Path stores;
    private @Nullable Path secret;
    private long leastFloor;
    private Consumer<String> warnings = Logs.of(ClusterRecovery.class)::warn;
    private Runnable beforeStep = () -> {};

    private ClusterRecovery(Path home) {
        this.home = home;
    }

    /** {@code home}: a directory {@code node-I}. */
    public static ClusterRecovery of(Path home) {
        return new ClusterRecovery(home);
    }

    /** The machine of a program's group, as for {@link io.concordat.NodeBuilder#host(String, Supplier)}. */
    public ClusterRecovery host(String group, Supplier<StateMachine> machine) {
        machines.merge(group, machine, MachineVersions::append);
        return this;
    }

    /** As {@link io.concordat.NodeBuilder#hostType}. */
    public ClusterRecovery hostType(String type, Function<String, StateMachine> ofGroup) {
        return host(type, new MachineOfType(type, ofGroup));
    }

    /**
     * The directory of the member's {@link RocksDbStores}, if it is not {@code data/stores}. Host the machines without
     * those stores, which are then only read. Move the directory aside before the new cluster starts.
     */
    public ClusterRecovery stores(Path directory) {
        stores = directory;
        return this;
    }

    /**
     * For a cluster that has formed from a secret: the secret in {@code secretFile} gets that power in the new cluster,
     * under Raft. Without this call none has it.
     */
    public ClusterRecovery secret(Path secretFile) {
        secret = secretFile;
        return this;
    }

    /**
     * Fences and revisions continue above {@code least}, also if the wall clock in microseconds is lower. It is needed
     * if this clock is behind, or if an earlier restore has run under a clock that was ahead.
     */
    public ClusterRecovery floor(long least) {
        leastFloor = least;
        return this;
    }

    /**
     * Leaves out a lost key, by its name or in hex. If fewer administrators remain than {@code admin.approvals}
     * requires, that setting falls to their number.
     */
    public ClusterRecovery dropKey(String nameOrKey) {
        lostKeys.add(nameOrKey);
        return this;
    }

    /**
     * Keeps a client key without a name, given in hex. A cluster that {@code init} has made before release 0.16 cannot
     * tell such keys from those of its lost members, so they are left out otherwise.
     */
    public ClusterRecovery keepKey(String key) {
        keptKeys.add(key);
        return this;
    }

    /**
     * Continues {@code group} from its state after the entry {@code index}. Its later commands are dropped without
     * being executed. Other groups keep those that this member has. The newest keys, settings and versions that it
     * knows stay, so a member that was stopped early needs the file {@code epochs} of one that ran until the end. A
     * durable store must be that of this member.
     */
    public ClusterRecovery until(String group, long index) {
        until.put(group, index);
        return this;
    }

    /**
     * What {@link #run} would drop and keep, as sentences for an operator. It changes nothing and needs no machine.
     *
     * @throws IOException also if an index of {@link #until} is out of reach; the message names the possible range
     */
    public List<String> preview() throws IOException {
        return MemberLogs.read(home, warnings, logs -> RecoveryPreview.of(logs, until));
    }

    /** Gets the group and the index of each entry before it is executed. */
    public ClusterRecovery onProgress(ObjLongConsumer<String> listener) {
        progress = listener;
        return this;
    }

    /** Gets a group, and the percentage of its durable store that has been read, first to check and then to copy it. */
    public ClusterRecovery onStoreProgress(ObjIntConsumer<String> listener) {
        storeProgress = listener;
        return this;
    }

    /** Gets what an operator must know, such as clocks that contradict each other. By default it is logged. */
    public ClusterRecovery onWarning(Consumer<String> listener) {
        warnings = listener;
        return this;
    }

    /** {@code step} runs before each file is moved, so that a test can stop the work there. */
    ClusterRecovery beforeStep(Runnable step) {
        beforeStep = step;
        return this;
    }

    /**
     * If the directory above is that of the whole cluster, its {@code cluster.toml} is replaced too. Without a valid
     * {@code admin.toml} there or in the member's directory, a new one is written to the latter, unless changes
     * need several administrators.
     *
     * @throws ConfigRefused if a file or a machine is missing or wrong, or the other members have a quorum; then
     *     nothing was changed
     * @throws IOException also if the directory is damaged or in use, or an index of {@link #until} is out of reach
     */
    public RestoredCluster run() throws IOException {
        FileErrors.requireAccess(home.resolve(NodeFile.DATA));
        NodeFile own = NodeFile.read(home);
        try (StoppedDirectory data = new StoppedDirectory(home.resolve(NodeFile.DATA));
                HomeSwap swap = new HomeSwap(home, beforeStep)) {
            if (!HomeSwap.interrupted(home)) {
                Path scratch = swap.scratch();
                try (BorrowedStores borrowed = new BorrowedStores(home, stores, () -> scratch, storeProgress)) {
                    prepare(NodeDirectory.read(home, own), data, swap, borrowed);
                }
            } else if (!until.isEmpty()) {
                warnings.accept("An interrupted recovery is being finished, with the indexes that were chosen then.");
            }
            Path usual = home.resolve(NodeFile.DATA).resolve(DataFiles.STORES);
            boolean elsewhere =
                    stores != null && Files.exists(stores) && !(Files.exists(usual) && Files.isSameFile(stores, usual));
            RestoredCluster made = swap.finish(warnings);
            if (elsewhere) {
                warnings.accept("The new cluster needs empty stores. Before you start it, move " + stores
                        + " aside, and keep it with the old files.");
            }
            return made;
        } catch (OutOfMemoryError e) {
            throw WholeStateJob.RECOVERY.explained(e);
        } catch (MachineFailure | UserMachine.ApplyFailedException e) {
            throw new ConfigRefused(
                    ErrorCode.FAILED,
                    e.getMessage() + ". Nothing was changed",
                    e.getCause() instanceof OutOfMemoryError
                            ? "a larger -Xmx: " + WholeStateJob.RECOVERY.reason()
                            : "a state machine that executes the log");
        } catch (MisreadState e) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_VERSION, String.valueOf(e.getMessage()), "the code that has written the state");
        } catch (IOError e) {
            throw StorageException.failed(e.getMessage() + ". Nothing was changed", e);
        }
    }

    private void prepare(NodeDirectory directory, StoppedDirectory data, HomeSwap swap, BorrowedStores borrowed)
            throws IOException {
        requireNoQuorum(directory);
        ClusterFile first = directory.epochs().first();
        ReplayedNode survivor;
        try (Disk disk = data.read(first.id(), directory.own().node())) {
            survivor = replay(new MemberLogs(disk, directory.own().node(), first), directory.epochs(), borrowed);
        }
        survivor.requireReadable(directory.own().settings());
        if (!until.isEmpty()) {
            requirePresent(survivor.configuration(), first);
        }
        // Not refused, because it may be the only member that is left.
        for (String group : survivor.outvoted()) {
            warnings.accept("In group " + group + " the state of this member has differed from that of a quorum, and"
                    + " the new cluster may continue with it. If you can, recover another member or restore a backup.");
        }
        for (String group : survivor.rewritten()) {
            warnings.accept("In group " + group + " this code gives acknowledged commands other results than they had,"
                    + " and the new cluster continues with the new results. To keep the old ones, recover another"
                    + " member with the previous code.");
        }
        ClusterMember self = directory.self(directory.epochs().known()).asVoter(true);
        Configuration known = withLaterKeys(survivor.configuration(), first);
        Configuration newest = new LostKeys(lostKeys).droppedFrom(known, warnings);
        Configuration admitted = admitted(newest.withEndedKeys(known, KeyEndings.lost(known, newest)), first, self);
        // PBFT needs four members, and only a running cluster can add them.
        Configuration alone = Invitation.tidied(admitted.withRoster(new Roster("raft", List.of(self))));
        List<EnrolledClient> clients = new ArrayList<>(alone.clients());
        // A further key would give one party a second approval.
        ClientFile admin = Threshold.isJoint(newest.settings()) || hasAdministrator(first, newest)
                ? null
                : new ClientFile(Ed25519Key.generate(new SecureRandom()), true);
        if (admin != null) {
            clients.add(new EnrolledClient("", admin.key().publicKey(), true));
        }
        ClientFile program =
                hasRevokedKey(alone) ? new ClientFile(Ed25519Key.generate(new SecureRandom()), false) : null;
        Configuration keyed = alone.withClients(clients);
        if (program != null) {
            keyed = withProgramKey(keyed, self, program.key().publicKey());
        }
        long floor = new FloorChoice(Instant.now(), leastFloor, warnings).after(RestoreFloor.highestIn(newest));
        SuccessorCluster cluster = new SuccessorCluster(
                keyed,
                floor,
                SuccessorCluster.rightful(secret, newest, directory.epochs().known()));
        cluster.warnOfChanges(newest, warnings);
        Path fresh = swap.begin();
        EpochHistory history = cluster.writeData(node -> fresh, survivor);
        NewHome files = cluster.home(fresh, cluster.first().nodes().get(0).node(), history);
        if (admin != null) {
            files.secret(ClientFile.ADMIN, admin.write());
        }
        if (program != null) {
            files.secret(ClientFile.NAME, program.write());
        }
        files.write();
        swap.commit(
                first.id(), cluster.result(survivor.indexes()), directory.own().reserveBytes());
    }

    /** What the directory of the whole cluster knows, which this member may have missed. Without one, only epoch 0. */
    private EpochHistory sharedHistory(ClusterFile first) {
        Path shared = HomeSwap.clusterDirectory(home, first.id().toHex());
        return shared == null ? first.history() : EpochsFile.newest(List.of(shared), first);
    }

    /** A revocation counts even if this member has missed it. */
    private Configuration withLaterKeys(Configuration own, ClusterFile first) {
        Configuration later = sharedHistory(first).configuration();
        return later != null && later.epoch() > own.epoch() ? LaterKeys.appliedTo(own, later) : own;
    }

    /** Without the keys of the other members. Files tell which they are where an old configuration does not. */
    private Configuration admitted(Configuration newest, ClusterFile first, ClusterMember self) {
        Path shared = HomeSwap.clusterDirectory(home, first.id().toHex());
        KeyFiles files = new KeyFiles(shared == null ? home : shared, first.id());
        FounderKeys founders = new FounderKeys(first.enrolled(), files.ofNodes());
        Configuration named = newest;
        for (ClusterMember member : newest.roster().members()) {
            named = founders.named(named, member);
        }
        List<String> kept = new ArrayList<>(keptKeys);
        named.clients().stream()
                .filter(client -> client.name().isEmpty()
                        && ClientFile.NAME.equals(files.paths().get(client.key())))
                .forEach(client -> kept.add(client.key().toHex()));
        List<ClusterMember> unnamed = first.roster().members().stream()
                .filter(founder -> !first.names().containsValue(ClusterFile.nameOfKeyOf(founder.node())))
                .toList();
        return new KeptKeys(true, kept).among(named, unnamed, self.node(), warnings);
    }

    /** The member may still have a key, whose file it has lost. */
    private static Configuration withProgramKey(Configuration alone, ClusterMember self, Bytes key) {
        Bytes earlier = MemberKeys.of(alone, self).orElse(Bytes.EMPTY);
        return Invitation.tidied(KeyInheritance.replaced(alone, earlier, Invitation.ofNode(self.node(), key)));
    }

    private ReplayedNode replay(MemberLogs logs, EpochFiles epochs, BorrowedStores borrowed) throws IOException {
        Map<Integer, Long> ends = new TreeMap<>();
        for (Map.Entry<String, Long> each : until.entrySet()) {
            StoredLog log = logs.require(MemberLogs.named(logs.configuration(), each.getKey()));
            ends.put(log.history().group(), each.getValue());
        }
        MachineCatalog catalog = MachineCatalog.forReplay(machines);
        ReplayedNode replayed = new ReplayedNode(
                logs.disk(),
                epochs.first().history(),
                epochs.known().configuration(),
                new MemberCode(logs, catalog, borrowed, false, progress),
                ends);
        if (until.isEmpty() && replayed.indexes().values().stream().allMatch(index -> index <= 1)) {
            throw ConfigRefused.usage(
                    home + " contains no commands; nothing was changed", "another member, or a backup");
        }
        catalog.require(replayed.configuration());
        return replayed;
    }

    /** A member that was stopped to save its log has missed what followed, such as the revocation of the culprit. */
    private void requirePresent(Configuration known, ClusterFile first) {
        Path shared = HomeSwap.clusterDirectory(home, first.id().toHex());
        if (shared != null && sharedHistory(first).epoch() > known.epoch()) {
            throw ConfigRefused.usage(
                    home + " has missed changes of the cluster, so revoked keys could return; nothing was changed",
                    "a member that ran until the end, or a copy of " + shared.resolve(EpochsFile.NAME) + " in " + home);
        }
        for (String group : until.keySet()) {
            if (known.group(group).isEmpty()) {
                throw ConfigRefused.usage(
                        "the group " + group + " has been removed; nothing was changed", "a restore from a backup");
            }
        }
    }

    /** The administrator's key may have been lost with the other machines, and the file that is left may be revoked. */
    private boolean hasAdministrator(ClusterFile first, Configuration newest) {
        Path shared = HomeSwap.clusterDirectory(home, first.id().toHex());
        return isAdministrator(home, newest) || (shared != null && isAdministrator(shared, newest));
    }

    /** The last survivor may be a member that was removed, and that has lost its client key with the removal. */
    private boolean hasRevokedKey(Configuration newest) {
        try {
            Bytes key = ClientFile.read(home.resolve(ClientFile.NAME)).key().publicKey();
            return newest.clients().stream().noneMatch(client -> client.key().equals(key));
        } catch (ConfigRefused missingOrDamaged) {
            return false;
        }
    }

    private static boolean isAdministrator(Path directory, Configuration newest) {
        try {
            Bytes key =
                    ClientFile.read(directory.resolve(ClientFile.ADMIN)).key().publicKey();
            // The key of a secret follows from the cluster's id, so it ends with the old cluster.
            return newest.clients().stream()
                    .anyMatch(client -> client.admin()
                            && !client.isOfSecret()
                            && client.key().equals(key));
        } catch (ConfigRefused missingOrDamaged) {
            return false;
        }
    }

    /** Beside a cluster that works, a recovered one would give each lock a second holder. */
    private void requireNoQuorum(NodeDirectory directory) {
        EpochHistory own = directory.epochs().known();
        EpochHistory shared = sharedHistory(directory.epochs().first());
        String sign = OtherMembers.signOfService(directory, shared.epoch() > own.epoch() ? shared : own, warnings);
        if (sign != null) {
            throw ConfigRefused.usage(
                    sign + ", so a recovery would make a second cluster; nothing was changed",
                    "a start of this member, or a stop of all members for good before `concordat recover`");
        }
    }
}
