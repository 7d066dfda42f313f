package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.engine.HostSetup;
import io.concordat.pbft.PbftMessage.StateRequest;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import io.concordat.simulation.internal.byzantine.TamperingTransport.Changes;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.Envelope;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** B44: sends what the others would have to store for later: frames of a future epoch, and proposals after a gap. */
final class Hoarding extends Behaviour {
    /** For each group and receiver. Nothing but a limit stops a receiver from keeping them. */
    private static final int MESSAGES = 12;

    private static final int BYTES_EACH = 250_000;
    private static final long FUTURE_EPOCH = 1_000;
    private static final int SLOTS_AHEAD = 50;
    private static final int PERCENT = 10;

    private int proposals;

    @Override
    void tick(ByzantineReplica replica) {
        if (proposals == MESSAGES || replica.primary() != replica.start.self() || !replica.chance(PERCENT)) {
            return;
        }
        FloodBundles useless = FloodBundles.of(replica);
        if (useless != null) {
            Bundle large = useless.ofInventedSession(
                    Math.min(BYTES_EACH, replica.start.limits().bundleBytes() / 2));
            Batch batch = Batch.of(replica.executed() + SLOTS_AHEAD + ++proposals, 0, 1, List.of(large));
            replica.sendAll(replica.signer.proposal(replica.view(), batch));
        }
    }

    @Override
    Changes changes(HostSetup correct, ByzantineContext context, Runnable deviated) {
        Map<List<Integer>, Integer> sent = new ConcurrentHashMap<>();
        Bytes payload = Bytes.wrap(new byte[BYTES_EACH]);
        return new Changes() {
            @Override
            public List<Frame> toNode(int node, Frame frame) {
                if (frame.kind() != Frame.Kind.PEER
                        || frame.group() < 0
                        || sent.merge(List.of(node, frame.group()), 1, Integer::sum) > MESSAGES) {
                    return List.of(frame);
                }
                deviated.run();
                GroupContext future = new GroupContext(correct.cluster(), frame.group(), FUTURE_EPOCH);
                Frame head = Envelope.seal(
                        new Envelope.Route(future, correct.self(), 1, node, 1), new StateRequest(1), null);
                return List.of(frame, Frame.of(head.kind(), head.group(), head.header(), payload));
            }
        };
    }
}
