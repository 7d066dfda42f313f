package io.concordat.etcd.internal.port;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;

/**
 * The text around the body of one response. Netty's encoder would make each slice a chunk, but etcd's clients expect
 * one chunk for each message of a stream.
 *
 * @param chunks whether the client knows chunks. One of HTTP/1.0 reads a stream until the connection ends
 * @param headOnly whether the client has asked with HEAD
 */
record HttpReply(boolean keepsAlive, boolean chunks, boolean headOnly) {
    static HttpReply to(HttpRequest request) {
        return new HttpReply(
                HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess(),
                !request.protocolVersion().equals(HttpVersion.HTTP_1_0),
                request.method().equals(HttpMethod.HEAD));
    }

    HttpReply closing() {
        return new HttpReply(false, chunks, headOnly);
    }

    HttpReply ofStream() {
        return chunks ? this : closing();
    }

    String whole(Page page) {
        return head(page.status(), page.headers() + contentLength(utf8Length(page.body())))
                + (headOnly ? "" : page.body());
    }

    /** Stands before a body of JSON. */
    String head(long length) {
        return head(HttpResponseStatus.OK, Page.JSON + contentLength(length));
    }

    String headOfStream() {
        return head(HttpResponseStatus.OK, Page.JSON + (chunks ? "transfer-encoding: chunked\r\n" : ""));
    }

    String beforeChunk(long length) {
        return chunks ? Long.toHexString(length) + "\r\n" : "";
    }

    String afterChunk() {
        return chunks ? "\r\n" : "";
    }

    String chunk(String text) {
        return beforeChunk(utf8Length(text)) + text + afterChunk();
    }

    private String head(HttpResponseStatus status, String headers) {
        String lifetime = !keepsAlive ? "connection: close\r\n" : chunks ? "" : "connection: keep-alive\r\n";
        return "HTTP/1.1 " + status + "\r\n" + headers + lifetime + "\r\n";
    }

    private static String contentLength(long length) {
        return "content-length: " + length + "\r\n";
    }

    private static int utf8Length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
