package io.concordat.engine.internal.group;

import io.concordat.api.Condition;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.internal.Release;
import io.concordat.change.internal.RemovedGroup;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.order.intake.ClientFrames;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.internal.ProofFrames;
import io.concordat.transport.internal.QueryFrames;
import io.concordat.transport.wire.ClientWire;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** How a node answers clients for a group whose state it does not have yet, or not any more. */
public final class NoReplica {
    public static final String WAITS = "it waits for the other members to send the state";

    private NoReplica() {}

    public static StatusReply status(HostSetup setup, String group, SortedMap<String, String> conditions) {
        return StatusReply.newBuilder()
                .setNode(setup.self())
                .setGroup(group)
                .setProtocol(setup.protocol().name())
                .setRole("learner")
                .setCpuSeconds(setup.facts().cpuSeconds())
                .setTls(setup.facts().tls())
                .setSigned(setup.signing())
                .setSync(setup.facts().sync())
                .putAllConditions(conditions)
                .setRelease(Release.NUMBER)
                .setChanges(true)
                .build();
    }

    public static StatusReply statusOfRemoved(HostSetup setup, long epoch) {
        return status(setup, "", new TreeMap<>(Map.of(Condition.CLOSED, RemovedGroup.message("")))).toBuilder()
                .setEpoch(epoch)
                .build();
    }

    /** The answer names {@code epoch}, so the client fetches the proof of the removal. */
    public static void answerForRemoved(ClientConnection client, Frame frame, HostSetup setup, long epoch) {
        // The request may repeat one that was executed.
        ClientFrames.Refusal gone = new ClientFrames.Refusal(RemovedGroup.CODE, RemovedGroup.message(""), 0, false);
        answer(client, frame, epoch, gone, () -> statusOfRemoved(setup, epoch));
    }

    public static void answer(ClientConnection client, Frame frame, Supplier<StatusReply> status) {
        answer(client, frame, 0, new ClientFrames.Refusal(ErrorCode.NOT_LEADER, WAITS), status);
    }

    private static void answer(
            ClientConnection client, Frame frame, long epoch, ClientFrames.Refusal why, Supplier<StatusReply> status) {
        ClientFrames frames = new ClientFrames(frame.group(), epoch);
        try {
            if (frame.kind() == Frame.Kind.QUERY) {
                QueryFrames.questions(frame)
                        .forEach(each ->
                                client.send(frames.noAnswer(each.header().getId(), why)));
                return;
            }
            client.send(
                    switch (frame.kind()) {
                        case BUNDLE -> frames.refused(Bundle.decode(frame.joinedPayload(), EpochRecords.ANY_SIZE), why);
                        case STATUS -> {
                            long id = Protobuf.decode(ClientWire.StatusRequest.parser(), frame.header())
                                    .getId();
                            yield Frame.of(
                                    Frame.Kind.STATUS_REPLY,
                                    frame.group(),
                                    Protobuf.encode(status.get().toBuilder().setId(id)),
                                    Bytes.EMPTY);
                        }
                        case ADMIN ->
                            frames.adminReply(
                                    Protobuf.decode(ClientWire.AdminRequest.parser(), frame.header())
                                            .getId(),
                                    0,
                                    new AdminRequest.Outcome.Refused(why.error(), why.message()));
                        case PROOF ->
                            ProofFrames.refusal(
                                    frame.group(),
                                    ProofFrames.question(frame).id(),
                                    ErrorCode.NOT_READY,
                                    why.message());
                        default -> throw new MalformedException("a client does not send " + frame.kind());
                    });
        } catch (MalformedException e) {
            client.close(ErrorCode.MALFORMED + ": " + e.getMessage());
        }
    }
}
