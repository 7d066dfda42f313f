package io.concordat.etcd.internal.port;

import com.google.protobuf.Message;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.Protobuf;
import io.concordat.etcd.internal.exchange.Call;
import io.concordat.etcd.internal.exchange.Credentials;
import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.Requests;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.net.SocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One gRPC call. Listener methods run on the connection's thread. */
final class GrpcExchange extends ServerCall.Listener<Bytes> implements Responder {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final ServerCall<Bytes, Message> grpc;
    private final Call<?> call;
    private final Connections connections;
    private final boolean needsLeader;
    private final Credentials credentials;
    private @Nullable Receiver<Message> receiver;
    private AnswerBudget.@Nullable Charge charge;
    private boolean begun;
    private volatile boolean ended;

    private GrpcExchange(ServerCall<Bytes, Message> grpc, Call<?> call, Metadata headers, Connections connections) {
        this.grpc = grpc;
        this.call = call;
        this.connections = connections;
        this.needsLeader = "true".equals(headers.get(HAS_LEADER));
        this.credentials =
                ClientNames.of(headers, connections.of(grpc.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    }

    static ServerCall.Listener<Bytes> start(
            ServerCall<Bytes, Message> grpc, Call<?> call, Metadata headers, Connections connections) {
        GrpcExchange exchange = new GrpcExchange(grpc, call, headers, connections);
        exchange.receiver = call.open(exchange);
        grpc.request(1);
        return exchange;
    }

    private Receiver<Message> receiver() {
        return Objects.requireNonNull(receiver);
    }

    @Override
    public void onMessage(Bytes encoded) {
        if (encoded.length() > Requests.MAX_BYTES) {
            end(EtcdError.TOO_LARGE.exception());
            return;
        }
        try {
            receiver().received(Protobuf.decode(call.request().getParserForType(), encoded));
        } catch (MalformedException e) {
            end(new EtcdException(EtcdException.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage()));
        }
    }

    @Override
    public void onHalfClose() {
        if (!ended) {
            receiver().halfClosed();
        }
    }

    @Override
    public void onReady() {
        receiver().writable();
    }

    @Override
    public void onCancel() {
        onComplete();
    }

    @Override
    public void onComplete() {
        synchronized (this) {
            ended = true;
            if (charge != null) {
                charge.release();
            }
        }
        receiver().closed();
    }

    @Override
    public boolean ready() {
        return !ended && grpc.isReady();
    }

    @Override
    public synchronized void send(Message response) {
        if (!ended && !call.streams() && response.getSerializedSize() > AnswerBudget.LARGE_BYTES) {
            SocketAddress client = grpc.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            charge = connections.answers.admit(response.getSerializedSize(), () -> connections.disconnect(client));
            if (charge == null) {
                end(EtcdError.TIMED_OUT.exception());
            }
        }
        if (ended) {
            return;
        }
        if (!begun) {
            begun = true;
            grpc.sendHeaders(new Metadata());
        }
        grpc.sendMessage(response);
    }

    @Override
    public synchronized void end(@Nullable EtcdException error) {
        if (!ended) {
            ended = true;
            grpc.close(
                    error == null
                            ? Status.OK
                            : Status.fromCodeValue(error.status()).withDescription(error.text()),
                    new Metadata());
        }
    }

    @Override
    public void demand() {
        grpc.request(1);
    }

    @Override
    public Credentials credentials() {
        return credentials;
    }

    @Override
    public boolean needsLeader() {
        return needsLeader;
    }
}
