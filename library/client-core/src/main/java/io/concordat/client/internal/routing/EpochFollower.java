package io.concordat.client.internal.routing;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.client.internal.link.Backoff;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the certificates of later epochs. Each node is asked by itself, one question at a time and with growing
 * pauses. So a false claim costs one failed verification a second, and does not delay the answers of other nodes.
 * Confined to the client's loop.
 */
public final class EpochFollower {
    private static final long LONGEST_PAUSE_NANOS = 1_000_000_000;
    /** A correct node may name an epoch shortly before it can prove it. Later attempts need a new claim. */
    private static final int ATTEMPTS_PER_CLAIM = 8;

    private final KnownEpochs known;
    private final Nodes nodes;
    private final Loop loop;
    private final Backoff backoff;
    private final SortedMap<Integer, Source> sources = new TreeMap<>();

    /** The futures complete on the loop, and within one attempt. */
    public interface Nodes {
        CompletableFuture<StatusReply> status(int node);

        /** The encoded {@link EpochUpdate} that follows {@code epoch}. */
        CompletableFuture<Bytes> epochsAfter(int node, long epoch);

        /** For the message of a later timeout. */
        void unproved(int node, String why);
    }

    private static final class Source {
        long claim;
        int failures;
        boolean paused;

        @Nullable
        CompletableFuture<Void> fetching;
    }

    public EpochFollower(KnownEpochs known, Nodes nodes, Loop loop, Backoff backoff) {
        this.known = known;
        this.nodes = nodes;
        this.loop = loop;
        this.backoff = backoff;
    }

    /** An answer of {@code node} has named {@code epoch}. */
    public void named(int node, long epoch) {
        if (lacks(epoch)) {
            Source source = sources.computeIfAbsent(node, n -> new Source());
            source.claim = epoch;
            if (!source.paused) {
                CompletableFuture<Void> unused = fetch(node);
            }
        }
    }

    /** Whether a node in {@code epoch} has certificates or a configuration that this client has not. */
    private boolean lacks(long epoch) {
        EpochHistory history = known.history();
        return epoch > history.epoch() || (epoch > 0 && epoch == history.epoch() && history.configuration() == null);
    }

    /**
     * Learns what {@code node} can prove, and completes with its status. The status comes first, because a node that
     * cannot change closes the connection when it is asked for epochs.
     */
    public CompletableFuture<StatusReply> refresh(int node) {
        return nodes.status(node)
                .thenCompose(status -> catchUp(node, status.getEpoch()).thenApply(done -> status));
    }

    /**
     * Learns what the members can prove. Completes normally when a quorum has answered, because one of its voters has
     * ended any epoch that is over. Otherwise when all have answered or failed, or after {@code timeoutNanos}.
     */
    public CompletableFuture<Void> refreshAll(long timeoutNanos) {
        Roster roster = known.history().roster();
        CompletableFuture<Void> done = new CompletableFuture<>();
        Futures.whenDone(done, loop.schedule(timeoutNanos, () -> done.complete(null))::cancel);
        List<Integer> voters = new ArrayList<>();
        List<CompletableFuture<Void>> asked = new ArrayList<>();
        for (ClusterMember member : roster.members()) {
            asked.add(refresh(member.node()).thenRun(() -> {
                if (member.voter()) {
                    voters.add(member.node());
                }
                if (voters.size() >= roster.quorum()) {
                    done.complete(null);
                }
            }));
        }
        Futures.whenDone(Futures.all(asked), () -> done.complete(null));
        return done;
    }

    /** Completes normally when {@code node} has proved {@code epoch}, or has failed to. */
    public CompletableFuture<Void> catchUp(int node, long epoch) {
        return lacks(epoch) ? fetch(node) : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> fetch(int node) {
        Source source = sources.computeIfAbsent(node, n -> new Source());
        CompletableFuture<Void> running = source.fetching;
        if (running == null) {
            running = new CompletableFuture<>();
            source.fetching = running;
            ask(node, source, running);
        }
        return running.copy();
    }

    private void ask(int node, Source source, CompletableFuture<Void> done) {
        CompletableFuture<?> unused = nodes.epochsAfter(node, known.history().epoch())
                .whenComplete((update, failure) -> {
                    boolean learned = failure == null && learn(node, update);
                    if (learned && lacks(Math.max(source.claim, known.history().epoch()))) {
                        ask(node, source, done);
                        return;
                    }
                    source.fetching = null;
                    if (!lacks(source.claim)) {
                        source.failures = 0;
                    } else {
                        pause(node, source);
                    }
                    done.complete(null);
                });
    }

    private void pause(int node, Source source) {
        if (source.paused) {
            return;
        }
        source.paused = true;
        source.failures = Math.min(source.failures + 1, 2 * ATTEMPTS_PER_CLAIM);
        if (source.failures >= ATTEMPTS_PER_CLAIM) {
            source.claim = 0;
        }
        loop.schedule(backoff.delay(source.failures, LONGEST_PAUSE_NANOS), () -> {
            source.paused = false;
            named(node, source.claim);
        });
    }

    private boolean learn(int node, Bytes update) {
        try {
            ByteReader in = new ByteReader(update);
            EpochUpdate decoded = EpochUpdate.decode(in);
            in.end();
            return known.learn(decoded);
        } catch (MalformedException e) {
            nodes.unproved(
                    node,
                    "its epochs do not continue those of this client, which needs the cluster.toml of epoch 0: "
                            + e.getMessage());
            return false;
        }
    }
}
