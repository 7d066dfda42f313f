package io.concordat.engine.internal.replica;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.Dismissal;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.intake.ClientFrames;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import io.concordat.text.internal.Logs;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Requests of administrators, and of the node itself, that the protocol has not answered yet. Confined to the loop. */
final class AdminRequests {
    private static final Logger LOG = Logs.of(AdminRequests.class);
    private static final int MOST_OPEN = 16;
    private static final long LONGEST_TRANSFER_NANOS = 5_000_000_000L; // a protocol answers long before

    private final ReplicaLoop replica;
    private final Protocol protocol;
    private final String group;
    private final UnseatingLimit moves;
    private final TreeMap<Long, Consumer<AdminRequest.Outcome>> open = new TreeMap<>();
    private long last;

    AdminRequests(ReplicaLoop replica, Protocol protocol, String group, UnseatingLimit moves) {
        this.replica = replica;
        this.protocol = protocol;
        this.group = group;
        this.moves = moves;
    }

    /** Any thread. */
    void ofAdministrator(Bytes key, AdminRequest asked, Consumer<AdminRequest.Outcome> requester) {
        Consumer<AdminRequest.Outcome> answer = logged(asked, requester);
        post(key, !(asked instanceof AdminRequest.TakeSnapshot), () -> request(asked, answer), answer);
    }

    /** Any thread. */
    void ofAdministrator(Bytes key, Dismissal asked, Consumer<AdminRequest.Outcome> requester) {
        Consumer<AdminRequest.Outcome> answer = logged(asked, requester);
        post(key, true, () -> answer.accept(dismiss(asked)), answer);
    }

    private Consumer<AdminRequest.Outcome> logged(Object asked, Consumer<AdminRequest.Outcome> requester) {
        return outcome -> {
            LOG.info("group {}: an administrator asked for {}: {}", group, asked, outcome);
            requester.accept(outcome);
        };
    }

    private void post(Bytes key, boolean unseats, Runnable work, Consumer<AdminRequest.Outcome> refused) {
        replica.postHere(
                () -> {
                    Optional<AdminRequest.Outcome> refusal = unseats ? moves.refusal(key) : Optional.empty();
                    refusal.ifPresentOrElse(refused, work);
                },
                () -> refused.accept(new AdminRequest.Outcome.Refused(ErrorCode.NOT_LEADER, "")));
    }

    void request(AdminRequest request, Consumer<AdminRequest.Outcome> requester) {
        if (open.size() >= MOST_OPEN) {
            requester.accept(new AdminRequest.Outcome.Refused(
                    ErrorCode.BUSY,
                    open.size() + " requests of administrators are already in progress; try again later"));
            return;
        }
        open.put(++last, requester);
        replica.step(new Event.AdminRequested(last, request));
    }

    /** For the needs of a member, which wants no answer. The protocol chooses the index. */
    void requestSnapshot() {
        request(new AdminRequest.TakeSnapshot(), outcome -> {});
    }

    /** To {@code node}, 0 for any other. {@code then} runs once another leads or the transfer failed. Any thread. */
    void transferLeadership(int node, Runnable then) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        CompletableFuture<Void> unused = over.thenRun(then);
        replica.postAlways(() -> {
            if (replica.stopped || !replica.role().role().leads()) {
                over.complete(null);
                return;
            }
            replica.loop.schedule(LONGEST_TRANSFER_NANOS, () -> over.complete(null));
            // The step that answers may also change the role, and the status must show that first.
            replica.guarded(() -> request(
                    new AdminRequest.TransferLeadership(node),
                    outcome -> replica.postAlways(() -> over.complete(null))));
        });
    }

    /** Answers at once, with the leader that this replica still follows. */
    private AdminRequest.Outcome dismiss(Dismissal dismissal) {
        Protocol.Status now = protocol.status();
        if (dismissal.epoch() != now.epoch()) {
            return new AdminRequest.Outcome.Refused(ErrorCode.NOT_READY, "it is in epoch " + now.epoch());
        }
        return protocol.dismissLeader(dismissal.view())
                ? new AdminRequest.Outcome.Leads(now.leader(), now.term())
                : new AdminRequest.Outcome.Refused(ErrorCode.USAGE, "this protocol cannot dismiss its leader");
    }

    void done(Effect.AdminDone done) {
        Consumer<AdminRequest.Outcome> requester = open.remove(done.requestId());
        if (requester != null) {
            requester.accept(done.outcome());
        }
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    void refuseAll(ClientFrames.Refusal why) {
        while (!open.isEmpty()) {
            open.pollFirstEntry().getValue().accept(new AdminRequest.Outcome.Refused(why.error(), why.message()));
        }
    }
}
