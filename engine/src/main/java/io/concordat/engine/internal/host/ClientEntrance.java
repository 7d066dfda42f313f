package io.concordat.engine.internal.host;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.internal.NodeOperations;
import io.concordat.engine.internal.execution.waiting.OpenHintQuestion;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.error.ErrorCode;
import io.concordat.feed.internal.FeedQuestion;
import io.concordat.feed.internal.HintQuestion;
import io.concordat.feed.internal.Hints;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.wire.ClientWire;
import java.util.function.BooleanSupplier;

/**
 * Where every frame of a client enters the engine. The node itself answers listeners, waiting calls and most requests
 * of administrators. All other frames go to their group, and there to {@code replica.ClientRequests}. Called on I/O
 * threads.
 */
final class ClientEntrance implements ClientReceiver {
    private final HostedGroups groups;
    private final BooleanSupplier stopping;
    private final FeedService feeds;
    private final NodeAdministration administration;

    ClientEntrance(HostedGroups groups, NodeAdministration administration, BooleanSupplier stopping) {
        this.groups = groups;
        this.stopping = stopping;
        this.feeds = new FeedService(groups);
        this.administration = administration;
    }

    @Override
    public void opened(ClientConnection client) {}

    @Override
    public void received(ClientConnection client, Frame frame) {
        try {
            if (!stopping.getAsBoolean() && !(frame.kind() == Frame.Kind.ADMIN && nodeAnswers(client, frame))) {
                handToGroup(client, frame);
            }
        } catch (MalformedException e) {
            client.close(ErrorCode.MALFORMED + ": " + e.getMessage());
        }
    }

    private boolean nodeAnswers(ClientConnection client, Frame frame) throws MalformedException {
        ClientWire.AdminRequest request = Protobuf.decode(ClientWire.AdminRequest.parser(), frame.header());
        AdminCall call = new AdminCall(
                client, frame.group(), request, () -> groups.history().epoch());
        switch (call.operation()) {
            case NodeOperations.CHANGES -> feeds.ask(call, ByteReader.all(frame.joinedPayload(), FeedQuestion::decode));
            case NodeOperations.HINTS -> askForHints(call, ByteReader.all(frame.joinedPayload(), HintQuestion::decode));
            default -> {
                return administration.answers(call.inPresentEpoch(), frame);
            }
        }
        return true;
    }

    private void askForHints(AdminCall call, HintQuestion question) {
        GroupHost group = groups.get(call.group());
        if (group == null) {
            call.refuse(ErrorCode.NOT_READY, "this node does not host the group");
        } else {
            group.askForHints(new AskedHints(call, question));
        }
    }

    private void handToGroup(ClientConnection client, Frame frame) {
        GroupHost group = groups.get(frame.group());
        if (group != null) {
            group.received(client, frame);
        } else if (!groups.answersFor(client, frame)) {
            client.close(ErrorCode.MALFORMED + ": this node hosts no group " + frame.group());
        }
    }

    @Override
    public void closed(ClientConnection client) {
        groups.all().forEach(group -> group.closed(client));
    }

    private record AskedHints(AdminCall call, HintQuestion question) implements OpenHintQuestion {
        @Override
        public ClientConnection from() {
            return call.client();
        }

        @Override
        public void answer(Hints hints) {
            call.answer(hints.encode());
        }

        @Override
        public void refuse(ErrorCode code, String why) {
            call.refuse(code, why);
        }
    }
}
