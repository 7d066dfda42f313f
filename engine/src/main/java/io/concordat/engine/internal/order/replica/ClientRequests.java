package io.concordat.engine.internal.order.replica;

import io.concordat.batch.Bundle;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.Dismissal;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.context.ReplicaLoop;
import io.concordat.engine.internal.execution.apply.Applier;
import io.concordat.engine.internal.order.idle.Ticker;
import io.concordat.engine.internal.order.intake.Admission;
import io.concordat.engine.internal.order.intake.Arrival;
import io.concordat.engine.internal.order.intake.Batcher;
import io.concordat.engine.internal.order.intake.OwnConnection;
import io.concordat.engine.internal.order.intake.PendingReads;
import io.concordat.engine.internal.order.intake.RequestDeadlines;
import io.concordat.engine.internal.order.intake.Routes;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.runtime.Budget;
import io.concordat.runtime.internal.Logs;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Takes admitted requests to the parts of a replica that handle them, and refuses those that are open when it ends.
 * Called on I/O threads and in verification lanes, unless a method says otherwise.
 */
final class ClientRequests implements Admission.Owner {
    private static final Logger LOG = Logs.of(ClientRequests.class);

    /** A bundle may be among the entries that another member has executed, so its outcome is unknown. */
    private static final ClientFrames.Refusal CHANGING =
            new ClientFrames.Refusal(ErrorCode.LEADERSHIP_LOST, "the configuration is changing", 0, false);

    private final ReplicaLoop replica;
    private final ReplicaContext context;
    private final Ticker ticker;
    private final Handlers to;
    private final UnseatingLimit moves;
    /** Confined to the loop. */
    private boolean left;

    /** One for each kind of request. */
    record Handlers(
            Applier applier,
            Batcher batcher,
            Routes routes,
            PendingReads reads,
            StatusReporter reporter,
            ProofService proofs,
            AdminRequests admin) {}

    ClientRequests(ReplicaLoop replica, ReplicaContext context, Ticker ticker, Handlers handlers) {
        this.replica = replica;
        this.context = context;
        this.ticker = ticker;
        this.to = handlers;
        this.moves = new UnseatingLimit(
                context.setup().settings(), context.history().roster().voters().size());
    }

    @Override
    public Effect.RoleChanged role() {
        return replica.role();
    }

    @Override
    public void missed() {
        ticker.demanded();
    }

    @Override
    public void bundle(Arrival arrival) {
        // A bundle that found no room is not verified.
        boolean late = arrival.held() != null && to.applier.mayRepeat(arrival.bundle());
        onLoop(arrival, taken -> take(taken, late));
    }

    private void take(Arrival arrival, boolean late) {
        if (context.everyMember() && to.routes.crossesAnswer(arrival)) {
            arrival.taken().run();
            arrival.giveBack();
        } else if (late) {
            repeat(arrival);
        } else {
            order(arrival);
        }
    }

    /** A late copy takes no slot. Like any bundle, it shows where the session wants its next replies and events. */
    private void repeat(Arrival arrival) {
        if (to.batcher.route(arrival)) {
            to.applier.repeat(arrival, () -> onLoop(arrival, this::order));
        } else {
            order(arrival);
        }
    }

    private void order(Arrival arrival) {
        to.batcher.bundle(arrival);
    }

    private void onLoop(Arrival arrival, Consumer<Arrival> handler) {
        replica.postFrom(arrival.from(), context.parts().node.inlineTime(), () -> handler.accept(arrival), () -> {
            arrival.taken().run();
            if (left) {
                arrival.from().send(context.frames().refused(arrival.bundle(), CHANGING));
            }
        });
    }

    /** Proposes a bundle that this member has signed, like one of a client. */
    void ownBundle(Bundle bundle) {
        Budget held = new Budget(Long.MAX_VALUE);
        held.add(bundle.encoded().length());
        Arrival arrival =
                new Arrival(new OwnConnection(bundle.clientKey()), bundle, held, RequestDeadlines.NEVER, () -> {});
        replica.post(() -> order(arrival));
    }

    @Override
    public void query(PendingReads.Read query) {
        replica.postFrom(
                query.from(), context.parts().node.inlineTime(), () -> to.reads.add(query), () -> refuseIfLeft(query));
    }

    /** A linearizable answer covers every position that the group has reached, and its wait has a limit. */
    @Override
    public void staleQuery(PendingReads.Read query, long position) {
        replica.postHere(
                () -> {
                    if (position <= to.applier.applied()) {
                        to.applier.read(position, List.of(query));
                    } else {
                        to.reads.add(query);
                    }
                },
                () -> refuseIfLeft(query));
    }

    private void refuseIfLeft(PendingReads.Read query) {
        if (left) {
            query.answer(context.frames().noAnswer(query.id(), CHANGING));
        }
    }

    @Override
    public void status(ClientConnection from, ClientWire.StatusRequest request, Runnable done) {
        to.reporter.requested(from, request, done);
    }

    @Override
    public void proof(ClientConnection from, Frame frame, Budget share) throws MalformedException {
        to.proofs.requested(from, frame, share);
    }

    @Override
    public void admin(ClientConnection from, long id, AdminRequest asked) {
        administer(from, id, asked, answer -> to.admin.request(asked, answer));
    }

    @Override
    public void dismiss(ClientConnection from, long id, Dismissal dismissal) {
        ticker.demanded();
        administer(from, id, dismissal, answer -> answer.accept(to.admin.dismiss(dismissal)));
    }

    private void administer(
            ClientConnection from, long id, Object asked, Consumer<Consumer<AdminRequest.Outcome>> onLoop) {
        Consumer<AdminRequest.Outcome> answer = outcome -> {
            LOG.info(
                    "group {}: an administrator asked for {}: {}",
                    context.group().name(),
                    asked,
                    outcome);
            from.send(context.frames().adminReply(id, role().leader(), outcome));
        };
        replica.postHere(
                () -> {
                    Optional<AdminRequest.Outcome> refusal = asked instanceof AdminRequest.TakeSnapshot
                            ? Optional.empty()
                            : moves.refusal(from.clientKey(), context.now());
                    refusal.ifPresentOrElse(answer, () -> onLoop.accept(answer));
                },
                () -> answer.accept(new AdminRequest.Outcome.Refused(ErrorCode.NOT_LEADER, "")));
    }

    @Override
    public void closed(ClientConnection connection) {
        to.reporter.closed(connection);
        replica.post(() -> to.batcher.closed(connection));
    }

    /** The epoch has ended. Requests that still arrive are refused too. On the loop. */
    void leave() {
        left = true;
        to.batcher.leave(CHANGING);
        refuseOthers(CHANGING);
    }

    /** The replica stops permanently. On the loop. */
    void stop(ClientFrames.Refusal why) {
        to.batcher.stop(why);
        refuseOthers(why);
    }

    private void refuseOthers(ClientFrames.Refusal why) {
        to.admin.refuseAll(why);
        to.reads.refuseAll(why);
    }
}
