package io.concordat.engine.internal.order.peers;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.loops.InlineTime;
import io.concordat.engine.internal.loops.SerialExecutor;
import io.concordat.engine.internal.snapshot.TransferQueue;
import io.concordat.pacing.internal.Budget;
import io.concordat.pacing.internal.PeerAccount;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.transport.Transport.Lane;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** All that one peer may use of this node, whatever the number of groups. Thread-safe. */
public final class PeerResources {
    public final PeerAccount account;
    public final TransferQueue transfers;
    public final SenderGuard guard = new SenderGuard();

    private final PeerThreads threads;
    private final InlineTime inlineTime;
    private final Executor pool;
    private final Map<Lane, VerificationLane> connections = new EnumMap<>(Lane.class); // under this

    /** {@code whole} is a setup with all groups, as that of group 0. */
    PeerResources(int peer, HostSetup whole, InlineTime inlineTime, AtomicInteger busyPeers) {
        HostRuntime runtime = whole.runtime();
        Loop own = runtime.newPooledLoop("peer-" + peer);
        this.inlineTime = inlineTime;
        this.pool = runtime.pool();
        this.account = new PeerAccount(whole.limits(), whole.groups().size());
        this.transfers = new TransferQueue(runtime.clock(), own, TransferQueue.rate(whole.settings()));
        this.threads = new PeerThreads(own, pool, runtime.poolThreads(), busyPeers);
    }

    void resize(HostSetup whole) {
        account.resize(whole.limits(), whole.groups().size());
        transfers.setRate(TransferQueue.rate(whole.settings()));
    }

    /** One for all groups, because they share the socket and the I/O thread. */
    public synchronized VerificationLane connection(Lane lane) {
        return connections.computeIfAbsent(lane, same -> {
            Budget held = account.unverified.part();
            return new VerificationLane(pool, inlineTime, held, held.mostAtOnce(), lane == Lane.CONTROL);
        });
    }

    /** For the frames of one group on the {@link #connection} of {@code lane}. */
    public SerialExecutor newQueue(Lane lane) {
        return threads.newQueue(lane);
    }
}
