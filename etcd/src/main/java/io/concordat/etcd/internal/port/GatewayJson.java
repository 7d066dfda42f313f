package io.concordat.etcd.internal.port;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.Requests;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Messages and errors as etcd's JSON gateway writes them. */
final class GatewayJson {
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final int MAX_DEPTH = 256;
    private static final int MAX_REQUESTS = 1_024;
    private static final int MAX_ERROR = 200;
    private static final JsonFactory SYNTAX = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    private GatewayJson() {}

    /** The objects of a body, one after the other. An empty body is one empty request. */
    static List<Message> requests(String body, Message empty) {
        List<Message> requests = new ArrayList<>();
        for (String object : body.isBlank() ? List.of("{}") : objects(body)) {
            Message.Builder builder = empty.newBuilderForType();
            try {
                PARSER.merge(object, builder);
            } catch (InvalidProtocolBufferException e) {
                String why = String.valueOf(e.getMessage());
                throw invalid(why.substring(0, Math.min(why.length(), MAX_ERROR)));
            }
            Message request = builder.build();
            if (request.getSerializedSize() > Requests.MAX_BYTES) {
                throw EtcdError.TOO_LARGE.exception();
            }
            requests.add(request);
        }
        return requests;
    }

    /** Checks the syntax, which the parser of messages reads leniently, and the depth, which it does not bound. */
    private static List<String> objects(String body) {
        List<String> objects = new ArrayList<>();
        try (JsonParser tokens = SYNTAX.createParser(body)) {
            while (tokens.nextToken() != null) {
                if (objects.size() == MAX_REQUESTS) {
                    throw EtcdError.TOO_LARGE.exception();
                }
                int from = (int) tokens.currentTokenLocation().getCharOffset();
                if (!tokens.isExpectedStartObjectToken()) {
                    throw invalid("a request is a JSON object");
                }
                tokens.skipChildren();
                objects.add(body.substring(from, (int) tokens.currentLocation().getCharOffset()));
            }
        } catch (IOException e) {
            throw invalid("invalid JSON: "
                    + (e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage()));
        }
        return objects;
    }

    private static EtcdException invalid(String text) {
        return new EtcdException(EtcdException.INVALID_ARGUMENT, text);
    }

    static String of(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("only a message of the type Any can fail to print", e);
        }
    }

    static String of(EtcdException error) {
        return "{\"error\":" + quoted(error) + ",\"message\":" + quoted(error) + ",\"code\":" + error.status() + "}";
    }

    static String inStream(EtcdException error) {
        return "{\"error\":{\"grpc_code\":" + error.status() + ",\"http_code\":"
                + status(error).code() + ",\"message\":" + quoted(error) + ",\"http_status\":\""
                + status(error).reasonPhrase() + "\"}}";
    }

    private static String quoted(EtcdException error) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(error.text())) + '"';
    }

    static HttpResponseStatus status(EtcdException error) {
        return switch (Status.fromCodeValue(error.status()).getCode()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case FAILED_PRECONDITION -> HttpResponseStatus.PRECONDITION_FAILED;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            default -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }

    static FullHttpResponse response(HttpResponseStatus status, String type, String body) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body.getBytes(StandardCharsets.UTF_8)));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        HttpUtil.setContentLength(response, response.content().readableBytes());
        return response;
    }

    static FullHttpResponse response(HttpResponseStatus status, String json) {
        return response(status, "application/json", json);
    }

    static FullHttpResponse response(EtcdException error) {
        return response(status(error), of(error));
    }
}
