package io.concordat.node.internal.local;

import io.concordat.api.StateMachine;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.node.internal.member.LastingParts;
import io.concordat.node.internal.member.NodeEpochs;
import io.concordat.node.internal.member.NodeHeap;
import io.concordat.transport.internal.InProcessNetwork;
import java.io.IOException;
import java.util.function.Supplier;

/** The epochs of a {@link LocalMember}. */
final class LocalEpochs extends NodeEpochs {
    private final LocalSite site;
    private final InProcessNetwork network;

    LocalEpochs(LastingParts parts, Configuration first, LocalSite site, InProcessNetwork network) {
        super(parts, first, site.known(), false);
        this.site = site;
        this.network = network;
    }

    @Override
    public Supplier<StateMachine> watched(GroupDefinition group, Supplier<StateMachine> machines) {
        return site.watched(group, machines);
    }

    @Override
    public boolean keepsChanges(GroupDefinition group) {
        return true;
    }

    /** Several members in one JVM are a test, which does not fill the limits. */
    @Override
    public long spareHeap(NodeHeap heap) {
        return site.alone() ? heap.check(Long.MAX_VALUE) : 0;
    }

    @Override
    public double bufferShare(NodeHeap heap) {
        return heap.bufferShare(Long.MAX_VALUE);
    }

    @Override
    public void raiseFormat() throws IOException {
        site.raiseFormat();
    }

    @Override
    public void store(EpochHistory history) throws IOException {
        site.store(history);
    }

    @Override
    public void learned(EpochHistory history) {
        super.learned(history);
        network.follow(newest());
    }
}
