package io.concordat.engine.internal.replica;

import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Membership.Member;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.crypto.Verifier.CachingVerifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.disk.StorageException;
import io.concordat.engine.internal.execution.ExecutionRules;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.LoadedSnapshot.SnapshotStart;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.ProtocolStart.ConfigurationAt;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a replica gets from the node that hosts it.
 *
 * @param opened the group's log as it was at the start
 * @param readLoop for reading the log; shared by the node's groups
 * @param failed stops the whole node; any thread, any number of times
 */
public record ReplicaContext(
        HostSetup setup,
        HostSetup.HostedGroup group,
        GroupContext groupContext,
        OpenedLog opened,
        SnapshotStore store,
        LogWriter writer,
        Loop readLoop,
        PeerIncarnations incarnations,
        CryptoCounters counters,
        Conditions conditions,
        Consumer<String> failed) {

    Limits limits() {
        return setup.limits();
    }

    Clock clock() {
        return setup.runtime().clock();
    }

    Executor pool() {
        return setup.runtime().pool();
    }

    int self() {
        return setup.self();
    }

    int groupId() {
        return groupContext.group();
    }

    /** Whether clients ask every member, and not the leader alone. */
    boolean everyMember() {
        return setup.protocol().replies().everyMember();
    }

    /** Stops the whole node. Any thread, any number of times. */
    void fail(String reason) {
        failed.accept("group " + group.name() + ": " + reason);
    }

    /**
     * What the disk holds of a group.
     *
     * @param restored the state from which execution continues; null when it begins with the first entry. Only the
     *     state machine may keep it, so that the heap does not hold it any longer when another snapshot is installed
     * @param ownMessages messages that this member has signed and may have to send again, and the bodies they refer to
     */
    public record OpenedGroup(
            OpenedLog log, SnapshotStore store, @Nullable LoadedSnapshot restored, List<RecordOp.Put> ownMessages) {
        public static OpenedGroup open(
                HostSetup host, HostSetup.HostedGroup group, GroupContext context, long incarnation)
                throws StorageException {
            LogSetup setup =
                    new LogSetup(host.disk(), context, host.genesis(), host.self(), host.limits(), incarnation);
            OpenedLog log = RecordLog.open(setup);
            try {
                SnapshotStore store = SnapshotStore.open(host.disk().snapshots(group.id()));
                LoadedSnapshot restored = SnapshotStart.load(store, log);
                if (adoptsRules(host, group, context, log, restored)) {
                    restored = null; // the heap may not hold it twice
                    log = RecordLog.open(setup);
                    restored = SnapshotStart.load(store, log);
                }
                if (restored != null && new RulesCheck(log, restored).changedAtSnapshot()) {
                    restored = restored.underNewRules();
                }
                // A snapshot that the last stop interrupted may have filled the disk.
                store.sweep();
                return new OpenedGroup(
                        log,
                        store,
                        restored,
                        OwnMessages.load(
                                log,
                                host,
                                restored == null
                                        ? 0
                                        : restored.manifest().mark().index()));
            } catch (StorageException e) {
                throw e;
            } catch (IOException e) {
                throw new StorageException(
                        ErrorCode.STORAGE_FAILED, "the snapshots cannot be opened: " + e.getMessage(), e);
            }
        }

        private static boolean adoptsRules(
                HostSetup host,
                HostSetup.HostedGroup group,
                GroupContext context,
                OpenedLog log,
                @Nullable LoadedSnapshot restored)
                throws StorageException {
            Limits limits = host.limits();
            ExecutionRules rules =
                    ExecutionRules.of(limits, host.settings(), MachineSource.version(group.name(), group.machines()));
            MachineSource machines = new MachineSource(group.machines(), new MachineCalls(group.name()), true);
            Supplier<GroupMachine> state = () -> restored == null
                    ? GroupMachine.empty(context, limits, host.settings(), machines)
                    : restored.restore(context, limits, host.settings(), machines);
            return new RulesCheck(log, restored).adopt(rules, context.epoch(), state);
        }
    }

    /**
     * Whose signatures are accepted. For members every key of any configuration in the log: a member may use a newer or
     * an older configuration than this one. For clients only the keys this node was started with: a revoked key does
     * not become valid because it is in the log. Thread-safe.
     */
    static final class EnrolledKeys {
        private final Map<Integer, Bytes> members = new TreeMap<>();
        private final Set<Bytes> clients = new TreeSet<>();
        private final Set<Bytes> admins = new TreeSet<>();
        private final Verifier verifier;
        private final Verifier caching;

        EnrolledKeys(Membership genesis, List<ConfigurationAt> configurations, Verifier verifier) {
            this.verifier = verifier;
            this.caching = new CachingVerifier(verifier);
            clients.addAll(genesis.clientKeys());
            admins.addAll(genesis.adminKeys());
            add(genesis);
            configurations.forEach(c -> add(c.membership()));
        }

        private void add(Membership membership) {
            for (Member member : membership.members()) {
                members.put(member.node(), member.publicKey());
            }
        }

        Verifier verifier() {
            return verifier;
        }

        /** For signatures that arrive several times, as those within certificates do. */
        Verifier cachingVerifier() {
            return caching;
        }

        @Nullable
        Bytes memberKey(int node) {
            return members.get(node);
        }

        /** Whether the client key of {@code bundle} may send such a bundle. */
        boolean maySend(Bundle bundle) {
            return (bundle.kind() == Bundle.Kind.END ? admins : clients).contains(bundle.clientKey());
        }
    }

    /** Counts signatures, verifications and evidence of a node, for status. Thread-safe. */
    public static final class CryptoCounters {
        final LongAdder signatures = new LongAdder();
        final LongAdder verifications = new LongAdder();
        final LongAdder byzantineReports = new LongAdder();

        Signer counting(Signer signer) {
            return new Signer() {
                @Override
                public Bytes publicKey() {
                    return signer.publicKey();
                }

                @Override
                public Bytes sign(Bytes message) {
                    signatures.increment();
                    return signer.sign(message);
                }
            };
        }

        Verifier counting(Verifier verifier) {
            return (key, message, signature) -> {
                verifications.increment();
                return verifier.verify(key, message, signature);
            };
        }
    }
}
