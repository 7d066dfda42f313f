package io.concordat.engine.internal.group;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.Protobuf;
import io.concordat.change.internal.Release;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.context.NodeParts;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.transport.Frame;
import io.concordat.transport.ProofFrames;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.SortedMap;
import java.util.function.Supplier;

/** How a node answers clients for a group whose state it has not yet. */
public final class NoReplica {
    public static final String WAITS = "it waits for the other members to send the state";

    private NoReplica() {}

    public static StatusReply status(NodeParts node, String group, SortedMap<String, String> conditions) {
        HostSetup setup = node.setup();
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
                .setReadyKnown(true)
                .setRelease(Release.NUMBER)
                .setChanges(true)
                .build();
    }

    public static void answer(ClientConnection client, Frame frame, Supplier<StatusReply> status) {
        ClientFrames frames = new ClientFrames(frame.group(), 0);
        ClientFrames.Refusal elsewhere = new ClientFrames.Refusal(ErrorCode.NOT_LEADER, WAITS);
        try {
            client.send(
                    switch (frame.kind()) {
                        case BUNDLE ->
                            frames.refused(Bundle.decode(frame.joinedPayload(), EpochRecords.ANY_SIZE), elsewhere);
                        case QUERY ->
                            frames.noAnswer(
                                    Protobuf.decode(ClientWire.Query.parser(), frame.header())
                                            .getId(),
                                    elsewhere);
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
                                    new AdminRequest.Outcome.Refused(ErrorCode.NOT_LEADER, WAITS));
                        case PROOF ->
                            ProofFrames.refusal(
                                    frame.group(), ProofFrames.question(frame).id(), ErrorCode.NOT_READY, WAITS);
                        default -> throw new MalformedException("a client does not send " + frame.kind());
                    });
        } catch (MalformedException e) {
            client.close(ErrorCode.MALFORMED + ": " + e.getMessage());
        }
    }
}
