package io.concordat.etcd.internal.port;

import com.google.protobuf.Message;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Protobuf;
import io.concordat.etcd.internal.exchange.Call;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Describes the calls to grpc-java. Requests arrive as bytes, so that an oversized one gets etcd's error. */
final class GrpcServices {
    private GrpcServices() {}

    static List<ServerServiceDefinition> of(List<Call<?>> calls, Connections connections) {
        Map<String, ServerServiceDefinition.Builder> services = new TreeMap<>();
        for (Call<?> call : calls) {
            MethodDescriptor<Bytes, Message> method = MethodDescriptor.newBuilder(new RequestBytes(), new Responses())
                    .setFullMethodName(call.method())
                    .setType(
                            call.streams()
                                    ? MethodDescriptor.MethodType.BIDI_STREAMING
                                    : MethodDescriptor.MethodType.UNARY)
                    .build();
            services.computeIfAbsent(
                            call.method().substring(0, call.method().indexOf('/')), ServerServiceDefinition::builder)
                    .addMethod(method, (grpc, headers) -> GrpcExchange.start(grpc, call, headers, connections));
        }
        return services.values().stream()
                .map(ServerServiceDefinition.Builder::build)
                .toList();
    }

    private static final class RequestBytes implements MethodDescriptor.Marshaller<Bytes> {
        @Override
        public InputStream stream(Bytes request) {
            return Protobuf.string(request).newInput();
        }

        @Override
        public Bytes parse(InputStream in) {
            try {
                return Bytes.wrap(in instanceof KnownLength ? in.readNBytes(in.available()) : in.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static final class Responses implements MethodDescriptor.Marshaller<Message> {
        @Override
        public InputStream stream(Message response) {
            return ProtoLiteUtils.<Message>marshaller(response.getDefaultInstanceForType()).stream(response);
        }

        @Override
        public Message parse(InputStream in) {
            throw new UnsupportedOperationException("a server reads no responses");
        }
    }
}
