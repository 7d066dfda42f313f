package io.concordat.client.internal.feed;

import io.concordat.api.Changes;
import io.concordat.api.Subscription;
import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.change.internal.RemovedGroup;
import io.concordat.client.ClientException;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Rejection;
import io.concordat.client.internal.link.RequestFailures;
import io.concordat.client.internal.routing.RollCall;
import io.concordat.config.internal.FaultModel;
import io.concordat.error.ErrorCode;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.feed.internal.FeedPosition;
import io.concordat.feed.internal.FeedQuestion;
import io.concordat.runtime.internal.WakeUp;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Follows the changes of a group for one listener. It asks the voters of the newest epoch ({@link FeedSource}), takes
 * what enough of them vouch for ({@link FeedTally}), and passes that to the listener ({@link FeedDelivery}). Only the
 * client has the position, so any voter can continue where another has stopped. Confined to the client's loop.
 */
public final class RemoteFeed {

    /** Every voter is asked at least so often, so that a new epoch or a revoked right is noticed. */
    private static final long REFRESH_NANOS = FeedQuestion.LONGEST_WAIT.toNanos();

    private static final long NOT_REFUSED = Long.MAX_VALUE;

    private final ClientCore client;
    private final ClientContext context;
    private final int preferred;
    private final boolean fromTheBeginning;
    private final FeedDelivery delivery;
    private final WakeUp wakeUp;
    private long afterIndex;
    private FeedTally tally;
    private List<FeedSource> sources = List.of();
    private long epoch = -1;
    private int quorum;

    private long refusedSince = NOT_REFUSED;
    private long unservedSince = Long.MAX_VALUE;

    private RemoteFeed(ClientCore client, String group, int preferred, long afterIndex, Changes.Listener listener) {
        this.client = client;
        this.context = client.context;
        this.preferred = preferred;
        this.fromTheBeginning = afterIndex == 0;
        this.afterIndex = afterIndex;
        this.tally = new FeedTally(afterIndex);
        this.delivery = new FeedDelivery(context, group, listener, this::advance);
        this.wakeUp = new WakeUp(context.loop, context.clock, this::advance);
    }

    /** Any thread. The subscription ends with the client. A {@code preferred} learner is the only source. */
    public static Subscription start(
            ClientCore client, String group, int preferred, long afterIndex, Changes.Listener listener) {
        RemoteFeed feed =
                new RemoteFeed(client, group, preferred, afterIndex, Objects.requireNonNull(listener, "listener"));
        client.services.add(
                () -> {
                    feed.delivery.end(
                            client.context.isRemoved()
                                    ? new ClientException(RemovedGroup.CODE, RemovedGroup.message(group))
                                    : null);
                    return CompletableFuture.completedFuture(null);
                },
                feed.delivery.ended());
        client.context.loop.execute(feed::advance);
        return feed.delivery;
    }

    private void advance() {
        if (!delivery.isOver() && !context.isRemoved()) {
            followEpoch();
            takeVouched();
            endIfRefused();
            endIfIndexIsForeign();
        }
        if (delivery.isOver()) {
            sources.forEach(FeedSource::stop);
            wakeUp.cancel();
        } else {
            sources.forEach(this::askIfDue);
        }
        delivery.handOver();
    }

    private void followEpoch() {
        long newest = client.epoch();
        if (fromTheBeginning && afterIndex != client.floor) {
            // The floor changes only before the group's first answer.
            afterIndex = client.floor;
            tally = new FeedTally(afterIndex);
        } else if (newest == epoch) {
            return;
        }
        epoch = newest;
        List<Integer> voters = context.setup.nodes();
        boolean byzantine = context.setup.replies().everyMember();
        if (newest > 0) {
            // The client itself enters an epoch a moment after it has verified it.
            Roster roster = client.history().roster(newest);
            voters = roster.voters().stream().map(ClusterMember::node).toList();
            byzantine = roster.byzantine();
        }
        if (client.isLearner(preferred)) {
            voters = List.of(preferred);
            tally.followLearner();
            // What a learner lacks may still be committed.
            quorum = Integer.MAX_VALUE;
        } else {
            tally.follow(voters.size(), byzantine ? FaultModel.of(true).tolerated(voters.size()) : 0);
            quorum = FaultModel.of(byzantine).quorum(voters.size());
        }
        sources.forEach(FeedSource::stop);
        sources = voters.stream()
                .map(node -> new FeedSource(node, client, newest, afterIndex, this::advance))
                .toList();
        refusedSince = NOT_REFUSED;
    }

    private void takeVouched() {
        long now = context.now();
        tally.refusedBy(sources.stream()
                .filter(source -> source.refusal() != null)
                .map(source -> source.node)
                .collect(Collectors.toSet()));
        while (delivery.hasRoom()) {
            FeedPiece piece = tally.next(now);
            if (piece != null) {
                client.groupAnswered();
                delivery.add(piece);
                continue;
            }
            long gap = tally.gap(now).orElse(-1);
            if (gap < 0) {
                wakeUp.by(tally.patienceEndsAt(now));
                return;
            }
            delivery.gap(gap);
        }
        tally.listenerIsBehind();
    }

    /**
     * A refusal needs f+1 voters, like everything else. It ends the subscription at once if too few others remain to
     * serve it, and otherwise when those have failed to for a while.
     */
    private void endIfRefused() {
        List<FeedSource> refusing =
                sources.stream().filter(source -> source.refusal() != null).toList();
        boolean served = sources.stream().filter(FeedSource::serves).count() >= tally.vouchers();
        if (served) {
            client.groupAnswered();
        }
        Rejection replaced = context.errors.replacement();
        if (!served && replaced != null) {
            delivery.end(new ClientException(replaced.code(), replaced.message()));
        } else if (served || refusing.size() < tally.vouchers()) {
            refusedSince = NOT_REFUSED;
        } else {
            refusedSince = Math.min(refusedSince, context.now());
            if (sources.size() - refusing.size() < tally.vouchers()
                    || context.now() - refusedSince >= FeedTally.PATIENCE_NANOS) {
                delivery.end(refusal(refusing));
            }
        }
        unservedSince = served ? Long.MAX_VALUE : Math.min(unservedSince, context.now());
        if (unservedSince <= context.now() - RollCall.SILENCE_NANOS && client.followsEpochs()) {
            // All voters that this client knows may have been replaced.
            client.router.rollCall.callOnce();
        }
    }

    /**
     * A committed entry is in the log of a correct voter of every quorum. So an index that a quorum lacks comes from
     * another history, and waiting for it would silently skip all changes up to that index.
     */
    private void endIfIndexIsForeign() {
        if (sources.stream().filter(FeedSource::lacksFirstIndex).count() >= quorum) {
            delivery.end(new ClientException(
                    ErrorCode.USAGE,
                    "the group has never reached index " + afterIndex
                            + ". If that index is from another cluster,"
                            + " or the group was created again since, load the state again and listen after"
                            + " its index"));
        }
    }

    /** With the reason that most of them give. */
    private ClientException refusal(List<FeedSource> refusing) {
        ErrorCode commonest = refusing.stream()
                .map(RemoteFeed::code)
                .max(Comparator.comparingLong(code ->
                        refusing.stream().filter(each -> code(each) == code).count()))
                .orElseThrow();
        return new ClientException(
                commonest,
                context.errors.withAdviceIfForeign(refusing.stream()
                        .map(each -> "node " + each.node + ": "
                                + RequestFailures.reason(Objects.requireNonNull(each.refusal())))
                        .collect(Collectors.joining("; ", "the members refuse to send changes (", ")"))));
    }

    private static ErrorCode code(FeedSource refusing) {
        return Objects.requireNonNull(refusing.refusal()).code();
    }

    private void askIfDue(FeedSource source) {
        int node = source.node;
        // All voters are asked, or a slow one could set the pace.
        boolean hasAnswered = tally.holdsPiecesOf(node) || tally.isLackingAt(node);
        long due = Math.max(source.freeAt(), hasAnswered ? source.askedAt() + REFRESH_NANOS : context.now());
        if (due > context.now()) {
            wakeUp.by(due);
        } else {
            FeedPosition from = tally.wantedOf(node);
            source.ask(from, page -> tally.received(node, from, page));
        }
    }
}
