package io.concordat.engine.internal.host;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.internal.NodeOperations;
import io.concordat.engine.internal.execution.waiting.OpenHintQuestion;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.error.ErrorCode;
import io.concordat.feed.internal.HintQuestion;
import io.concordat.feed.internal.Hints;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire;

/** Takes the questions of clients whose calls wait to their groups. They add nothing to the log. Thread-safe. */
record HintService(HostedGroups groups) {
    /** On an I/O thread. Returns false if {@code frame} is no such question. */
    boolean received(ClientConnection client, Frame frame) {
        if (frame.kind() != Frame.Kind.ADMIN) {
            return false;
        }
        try {
            ClientWire.AdminRequest request = Protobuf.decode(ClientWire.AdminRequest.parser(), frame.header());
            if (request.getOperation() != NodeOperations.HINTS) {
                return false;
            }
            HintQuestion question = ByteReader.all(frame.joinedPayload(), HintQuestion::decode);
            Asked asked = new Asked(groups, client, frame.group(), request.getId(), question);
            GroupHost group = groups.get(frame.group());
            if (group == null) {
                asked.refuse(ErrorCode.NOT_READY, "this node does not host the group");
            } else {
                group.askForHints(asked);
            }
        } catch (MalformedException e) {
            client.close(ErrorCode.MALFORMED + ": " + e.getMessage());
        }
        return true;
    }

    private record Asked(HostedGroups groups, ClientConnection from, int group, long id, HintQuestion question)
            implements OpenHintQuestion {
        @Override
        public void answer(Hints hints) {
            send(ClientWire.AdminReply.newBuilder(), hints.encode());
        }

        @Override
        public void refuse(ErrorCode code, String why) {
            send(ClientWire.AdminReply.newBuilder().setError(code.name()).setMessage(why), Bytes.EMPTY);
        }

        private void send(ClientWire.AdminReply.Builder header, Bytes payload) {
            header.setId(id).setEpoch(groups.history().epoch());
            from.send(Frame.of(Frame.Kind.ADMIN_REPLY, group, Protobuf.encode(header), payload));
        }
    }
}
