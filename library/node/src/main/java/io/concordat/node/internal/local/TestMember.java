package io.concordat.node.internal.local;

import io.concordat.api.StateMachine;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.StartRefused;
import io.concordat.files.ConfigRefused;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.TestCluster;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.node.internal.directory.NodeKeys;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.member.NodeStores;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.storage.internal.files.DurableFiles;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A member of a {@link TestCluster} over its restarts: its program, and what it has stored. */
public final class TestMember implements LocalSite {
    /** The machines that the next start hosts, by group. */
    public final SortedMap<String, Supplier<StateMachine>> program = new TreeMap<>();

    private final int id;
    private final NodeKeys keys;
    private final Function<GroupDefinition, GroupDiagnosis> diagnoses;
    private final boolean founder;
    private final Path stores = NodeStores.temporaryPath();
    private volatile EpochHistory known;
    private @Nullable InMemoryDisk disk;

    public TestMember(int id, Ed25519Key key, EpochHistory known, Function<GroupDefinition, GroupDiagnosis> diagnoses) {
        this.id = id;
        this.keys = NodeKeys.inMemory(key);
        this.known = known;
        this.diagnoses = diagnoses;
        this.founder = known.epoch() == 0;
    }

    public LocalMember start(LocalSetup setup) {
        try {
            MachineCatalog machines = new MachineCatalog(program, true);
            if (disk == null) {
                disk = new InMemoryDisk();
                setup.cluster().format(disk, id);
            } else {
                disk = disk.reopen();
            }
            return LocalMember.start(setup, new LocalMember.Own(id, machines, keys, disk, NodeStores.in(stores)), this);
        } catch (StartRefused | StorageException | ConfigRefused | MachineFailure e) {
            StartRefused why = HostedNode.refused(e);
            throw new IllegalStateException("member " + id + " does not start: " + why.getMessage(), why);
        }
    }

    /** Deletes its stores. Call it after the last stop. */
    public void discard() {
        NodeShutdown.closeEach(() -> DurableFiles.deleteTree(stores));
    }

    @Override
    public EpochHistory known() {
        return known;
    }

    @Override
    public void store(EpochHistory history) {
        known = history;
    }

    @Override
    public Supplier<StateMachine> watched(GroupDefinition group, Supplier<StateMachine> machines) {
        return diagnoses.apply(group).watch(id, founder && group.since() == 0, machines);
    }

    @Override
    public boolean alone() {
        return false;
    }

    @Override
    public void failed(String reason) {
        throw new IllegalStateException("a member has stopped: " + reason);
    }
}
