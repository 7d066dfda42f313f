package io.concordat.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One connection to a gateway. Unlike a library, it sends whatever a test chooses, and never repeats it. */
final class HttpWire implements AutoCloseable {
    private final Socket socket;
    private final String token;
    private final BufferedReader in;

    /** {@code body} has single quotes in place of double ones. */
    record Response(int status, String head, String body) {
        void isProblem(int expected, String code, String executed) {
            assertThat(status).as(body).isEqualTo(expected);
            assertThat(head).contains("content-type: application/problem+json");
            assertThat(body).contains("'status':" + status, "'code':'" + code + "','executed':'" + executed + "'");
        }
    }

    HttpWire(int port, String token) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port), token);
    }

    HttpWire(Socket socket, String token) throws IOException {
        this.socket = socket;
        this.token = token;
        socket.setSoTimeout(90_000);
        in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
    }

    HttpWire raw(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        return this;
    }

    /** {@code request}: the method and the target. */
    HttpWire head(String request, String... headers) throws IOException {
        String lines = Stream.of(headers).map(line -> line + "\r\n").collect(Collectors.joining());
        return raw(request + " HTTP/1.1\r\n" + (lines.contains("Host:") ? "" : "Host: localhost\r\n")
                + (token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n") + lines + "\r\n");
    }

    HttpWire send(String path, String json) throws IOException {
        socket.setTcpNoDelay(true);
        return head("POST " + path, "Content-Length: " + json.length()).raw(json.replace('\'', '"'));
    }

    Response post(String path, String json) throws IOException {
        return send(path, json).response();
    }

    Response get(String path, String... headers) throws IOException {
        return head("GET " + path, headers).response();
    }

    /** Reads the next response; for a stream, only the head. */
    Response response() throws IOException {
        StringBuilder head = new StringBuilder();
        int length = 0;
        for (String line = line(); !line.isEmpty(); line = line()) {
            head.append(line).append('\n');
            if (line.startsWith("content-length: ")) {
                length = Integer.parseInt(line.substring("content-length: ".length()));
            }
        }
        return new Response(Integer.parseInt(head.substring(9, 12)), head.toString(), text(length));
    }

    /** The next event, or an empty text at the end of the stream. */
    String event() throws IOException {
        String event = text(Integer.parseInt(line(), 16));
        line();
        return event.startsWith(":") ? event() : event;
    }

    /** Skips the events before it. */
    String eventWith(String part) throws IOException {
        String event = event();
        assertThat(event).as("an event with " + part).isNotEmpty();
        return event.contains(part) ? event : eventWith(part);
    }

    boolean isClosedByGateway() throws IOException {
        return in.read() < 0;
    }

    private String line() throws IOException {
        String line = in.readLine();
        if (line == null) {
            throw new IOException("the gateway has closed the connection");
        }
        return line;
    }

    private String text(int length) throws IOException {
        char[] text = new char[length];
        for (int at = 0, count; at < length; at += count) {
            count = in.read(text, at, length - at);
            assertThat(count).isPositive();
        }
        return new String(text).replace('"', '\'');
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
