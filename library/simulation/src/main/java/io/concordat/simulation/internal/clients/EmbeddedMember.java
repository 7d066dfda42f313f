package io.concordat.simulation.internal.clients;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.engine.internal.host.ReplicaHost;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A simulated member, as the program that embeds it sees it. */
public record EmbeddedMember(ReplicaHost host, int node, int group) implements ClientGroup.OwnMember {
    /** The group as that program gets it from its node. */
    public Group through(ClientCore client, Duration timeout) {
        return new ClientGroup("simulated", client, timeout, timeout).withMember(this);
    }

    @Override
    public CompletableFuture<Outcome> queryStale(Bytes query, long position, long timeoutNanos) {
        return host.queryStale(group, query, position, timeoutNanos, Runnable::run);
    }

    @Override
    public boolean isUpToDateFollower() {
        return host.isUpToDateFollower(group);
    }
}
