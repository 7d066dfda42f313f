package io.concordat.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.concordat.etcd.internal.wire.Kv.CompactionRequest;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeResponse;
import io.concordat.etcd.internal.wire.Kv.Done;
import io.concordat.etcd.internal.wire.Kv.Empty;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.PutResponse;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RangeResponse;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Kv.TxnResponse;
import io.concordat.etcd.internal.wire.Lease.LeaseGrantRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseGranted;
import io.concordat.etcd.internal.wire.Lease.LeaseId;
import io.concordat.etcd.internal.wire.Lease.LeaseTimeToLiveRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseTimeToLiveResponse;
import io.concordat.etcd.internal.wire.Maintenance.StatusResponse;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** gRPC without a client library, which would retry and hide fields. */
final class RawClient implements AutoCloseable {
    static final long WAIT_SECONDS = 60;

    private final ManagedChannel channel;

    RawClient(int port) {
        this(NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext());
    }

    RawClient(NettyChannelBuilder builder) {
        channel = builder.maxInboundMessageSize(64 << 20).directExecutor().build();
    }

    /** One call. Its responses wait until they are taken; it reads only as far as they are taken. */
    static final class Exchange<R extends Message> extends ClientCall.Listener<R> implements AutoCloseable {
        private final BlockingQueue<Object> arrived = new LinkedBlockingQueue<>();
        private final ClientCall<Message, R> call;
        private final Class<R> type;

        private Exchange(ClientCall<Message, R> call, Class<R> type) {
            this.call = call;
            this.type = type;
        }

        @Override
        public void onMessage(R message) {
            arrived.add(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            arrived.add(status);
        }

        Exchange<R> send(Message request) {
            call.sendMessage(request);
            return this;
        }

        Exchange<R> halfClose() {
            call.halfClose();
            return this;
        }

        /** A response, or the status at the end. */
        Object take() {
            call.request(1);
            try {
                return Objects.requireNonNull(arrived.poll(WAIT_SECONDS, TimeUnit.SECONDS), "no answer in time");
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        boolean hasArrived() {
            return !arrived.isEmpty();
        }

        R next() {
            Object next = take();
            if (next instanceof Status status) {
                throw status.asRuntimeException();
            }
            return type.cast(next);
        }

        String nextText() {
            Object next = take();
            return next instanceof Status status
                    ? status.getCode() + (status.isOk() ? "" : " " + status.getDescription())
                    : Texts.of((Message) next);
        }

        @Override
        public void close() {
            call.cancel("the test is done with it", null);
        }
    }

    /** {@code method}: without the package if that is etcdserverpb. */
    <R extends Message> Exchange<R> open(String method, R response, boolean needsLeader) {
        return open(method, ProtoLiteUtils.<Message>marshaller(Empty.getDefaultInstance()), response, needsLeader);
    }

    /** Sends bytes that need not be a message. */
    <R extends Message> Exchange<R> callWithBytes(String method, ByteString request, R response) {
        MethodDescriptor.Marshaller<Message> fixed = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(Message ignored) {
                return request.newInput();
            }

            @Override
            public Message parse(InputStream stream) {
                throw new UnsupportedOperationException("a client parses no request");
            }
        };
        return open(method, fixed, response, false)
                .send(Empty.getDefaultInstance())
                .halfClose();
    }

    @SuppressWarnings("unchecked") // The class of a message is its type.
    private <R extends Message> Exchange<R> open(
            String method, MethodDescriptor.Marshaller<Message> requests, R response, boolean needsLeader) {
        MethodDescriptor<Message, R> descriptor = MethodDescriptor.newBuilder(
                        requests, ProtoLiteUtils.marshaller(response))
                .setType(MethodType.BIDI_STREAMING)
                .setFullMethodName(method.contains(".") ? method : "etcdserverpb." + method)
                .build();
        ClientCall<Message, R> call = channel.newCall(descriptor, CallOptions.DEFAULT);
        Exchange<R> exchange = new Exchange<>(call, (Class<R>) response.getClass());
        Metadata headers = new Metadata();
        if (needsLeader) {
            headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        }
        call.start(exchange, headers);
        return exchange;
    }

    <R extends Message> Exchange<R> call(String method, Message request, R response) {
        return open(method, response, false).send(request).halfClose();
    }

    /** The response or the error as text. */
    String ask(String method, Message request, String text, Message response) {
        return call(method, Texts.parse(request, text), response).nextText();
    }

    String range(String text) {
        return ask("KV/Range", RangeRequest.getDefaultInstance(), text, RangeResponse.getDefaultInstance());
    }

    String put(String text) {
        return ask("KV/Put", PutRequest.getDefaultInstance(), text, PutResponse.getDefaultInstance());
    }

    /** Returns the revision. */
    long put(String key, ByteString value) {
        PutRequest request =
                PutRequest.newBuilder().setKey(Texts.bytes(key)).setValue(value).build();
        return call("KV/Put", request, PutResponse.getDefaultInstance())
                .next()
                .getHeader()
                .getRevision();
    }

    String delete(String text) {
        return ask(
                "KV/DeleteRange",
                DeleteRangeRequest.getDefaultInstance(),
                text,
                DeleteRangeResponse.getDefaultInstance());
    }

    String txn(String text) {
        return ask("KV/Txn", TxnRequest.getDefaultInstance(), text, TxnResponse.getDefaultInstance());
    }

    String compact(long revision) {
        return ask(
                "KV/Compact",
                CompactionRequest.getDefaultInstance(),
                "revision: " + revision,
                Done.getDefaultInstance());
    }

    String grant(long id, long seconds) {
        String text = "ID: " + id + " TTL: " + seconds;
        return ask("Lease/LeaseGrant", LeaseGrantRequest.getDefaultInstance(), text, LeaseGranted.getDefaultInstance());
    }

    String revoke(long id) {
        return ask("Lease/LeaseRevoke", LeaseId.getDefaultInstance(), "ID: " + id, Done.getDefaultInstance());
    }

    LeaseTimeToLiveResponse timeToLive(long id) {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
        return call("Lease/LeaseTimeToLive", request, LeaseTimeToLiveResponse.getDefaultInstance())
                .next();
    }

    StatusResponse status() {
        return call("Maintenance/Status", Empty.getDefaultInstance(), StatusResponse.getDefaultInstance())
                .next();
    }

    Exchange<WatchResponse> watch(boolean needsLeader) {
        return open("Watch/Watch", WatchResponse.getDefaultInstance(), needsLeader);
    }

    static WatchRequest create(String text) {
        return Texts.parse(WatchRequest.getDefaultInstance(), "create_request { " + text + " }");
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
