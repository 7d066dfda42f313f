package io.concordat.etcd.internal.exchange;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Function;

/**
 * One call of the API.
 *
 * @param method its name in gRPC: service, a slash, method
 * @param paths the paths of the JSON gateway, after the version
 * @param request an empty request
 * @param streams whether it may have more than one response
 */
public record Call<Q extends Message>(
        String method, List<String> paths, Q request, boolean streams, Function<Responder, Receiver<Q>> handler) {
    /** For transports, which parse with {@link #request} and so pass only messages of its type. */
    @SuppressWarnings("unchecked")
    public Receiver<Message> open(Responder responder) {
        return (Receiver<Message>) handler.apply(responder);
    }
}
