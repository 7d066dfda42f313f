package io.concordat.etcd.internal.calls;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The client of a watch that the front makes for itself. The consumers run on the hub's thread. */
record InnerWatch(BooleanSupplier isReady, Consumer<WatchResponse> messages, Consumer<EtcdException> failure)
        implements Responder {
    @Override
    public boolean ready() {
        return isReady.getAsBoolean();
    }

    @Override
    public void send(Message response) {
        messages.accept((WatchResponse) response);
    }

    /** The front asks only whether something has happened, so a long list of events is not read. */
    @Override
    public void send(Answer response) {
        send(response.head());
    }

    @Override
    public void end(@Nullable EtcdException error) {
        if (error != null) {
            failure.accept(error);
        }
    }
}
