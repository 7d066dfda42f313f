package io.concordat.engine;

import io.concordat.api.StateMachine;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.engine.internal.execution.EpochRules;
import io.concordat.engine.internal.execution.ExecutionTerms;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.execution.usage.NodeUsage;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.runtime.HostRuntime;
import io.concordat.transport.Transport;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.wire.CertificateWire.CertificateStatus;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The components of a node. Production and simulator use the same record, so the simulator runs production code.
 *
 * @param signing whether peer envelopes and bundles must bear signatures (false only in an insecure cluster)
 * @param genesis the voters of the epoch for which this setup was made, not those of the first epoch
 */
public record HostSetup(
        int self,
        Bytes cluster,
        Membership genesis,
        boolean signing,
        EpochStart epoch,
        Limits limits,
        ProtocolFactory protocol,
        List<HostedGroup> groups,
        Disk disk,
        Transport transport,
        HostRuntime runtime,
        Signer signer,
        Verifier verifier,
        NodeFacts facts) {
    /** Whether a piece of a snapshot, or an answer with old entries, is in transit from or to {@code node}. */
    public boolean bulkInTransit(int node) {
        return transport.inTransit(node, Lane.BULK);
    }

    /** The one place where a running node chooses the rules of its engine revision. */
    public EpochRules rules() {
        return new OldEpochRules(epoch.revision());
    }

    public ExecutionTerms terms(GroupContext group) {
        return new ExecutionTerms(group, limits, epoch, rules());
    }

    public Settings settings() {
        return epoch.settings();
    }

    /**
     * One group to host; {@code id} is its number on the wire, 0 for "main" of a cluster made by init.
     *
     * @param machines makes a new machine for each state that one is opened on: at the start, for a snapshot that was
     *     installed, after a failed command
     * @param changes gets what was executed here; null when no program listens
     */
    public record HostedGroup(int id, String name, Supplier<StateMachine> machines, @Nullable ChangeFeed changes) {
        public HostedGroup(int id, String name, Supplier<StateMachine> machines) {
            this(id, name, machines, null);
        }

        /** Reuses one machine for all states: {@link StateMachine#open} must reset it. */
        public HostedGroup(int id, String name, StateMachine machine) {
            this(id, name, () -> machine);
        }
    }

    /** Facts about the process, for status requests. */
    public interface NodeFacts {
        int MOST_QUERIES = 32;

        /** CPU seconds this process has used. */
        double cpuSeconds();

        boolean tls();

        /** Whether writes are really synced. */
        boolean sync();

        /** What the transport has refused or dropped since the start, by reason. */
        default SortedMap<String, Long> wire() {
            return Collections.emptySortedMap();
        }

        /** The part of the node's heap that no limit claims. */
        default long spareHeapBytes() {
            return 0;
        }

        /** How many queries the node's readers run at once. */
        default int queriesAtOnce() {
            return MOST_QUERIES;
        }

        /** The state of the certificates from an authority, if the node has any. Never blocks. */
        default Optional<CertificateStatus> certificates() {
            return Optional.empty();
        }

        /** The object in which the engine records the usage. Asked once. */
        default NodeUsage usage() {
            return new NodeUsage();
        }

        /** Called once when storage or an invariant has failed; the node must stop. May be called on any thread. */
        void failed(String reason);

        /**
         * Bytes of {@code member} were refused: malformed, with a wrong signature, or from a member that is cut off
         * after too many invalid messages. Called on any thread.
         */
        default void refused(int member, String why) {}
    }
}
