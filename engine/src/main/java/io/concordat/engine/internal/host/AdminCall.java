package io.concordat.engine.internal.host;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.error.ErrorCode;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire;
import java.util.function.LongSupplier;

/**
 * One request to the node itself, which gets one answer. Thread-safe.
 *
 * @param epoch the epoch that the answer names
 */
record AdminCall(ClientConnection client, int group, ClientWire.AdminRequest request, LongSupplier epoch) {
    int operation() {
        return request.getOperation();
    }

    /** The same call, whose answer names the present epoch however late it leaves. */
    AdminCall inPresentEpoch() {
        long present = epoch.getAsLong();
        return new AdminCall(client, group, request, () -> present);
    }

    void answer(Bytes payload) {
        send(ClientWire.AdminReply.newBuilder(), payload);
    }

    void refuse(ErrorCode code, String message) {
        send(ClientWire.AdminReply.newBuilder().setError(code.name()).setMessage(message), Bytes.EMPTY);
    }

    private void send(ClientWire.AdminReply.Builder header, Bytes payload) {
        header.setId(request.getId()).setEpoch(epoch.getAsLong());
        client.send(Frame.of(Frame.Kind.ADMIN_REPLY, group, Protobuf.encode(header), payload));
    }
}
