package io.concordat.etcd;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.JsonForm;
import io.concordat.etcd.internal.answer.Piece;
import io.concordat.etcd.internal.answer.Slicer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The part of {@link CompareWithEtcd} that speaks JSON: requests in many spellings, most of them damaged. */
final class CompareGatewayWithEtcd {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Pattern SCALAR = Pattern.compile("(?<=:)(\"[^\"]*\"|true)");
    /** Values of all types. No number among them names a lease that exists, or a sort order that etcd 3.4 overlooks. */
    private static final List<String> VALUES = List.of(
            "null",
            "true",
            "0",
            "\"0\"",
            "\" 0\"",
            "\"null\"",
            "0.0",
            "1e0",
            "\"+1\"",
            "\"01\"",
            "\"\"",
            "\"true\"",
            "[]",
            "[97]",
            "[256]",
            "{}",
            "\"YQ==\"",
            "\"YQ\"",
            "\"Y\\nQ==\"",
            "\"-_-_\"",
            "\"mod\"",
            "\"NOTEQUAL\"",
            "\"descend\"",
            "9223372036854775808");

    private final int etcd;
    private final int ours;
    private final Random random;

    CompareGatewayWithEtcd(int etcd, int ours, Random random) {
        this.etcd = etcd;
        this.ours = ours;
        this.random = random;
    }

    /** A request, and the answers of etcd and of Concordat. */
    record Outcome(String request, String theirs, String own) {}

    Outcome send(String path, Message request) {
        String body = vary(json(request));
        return new Outcome(path + " " + body, post(etcd, path, body), post(ours, path, body));
    }

    private static String json(Message request) {
        Piece text = JsonForm.of(Answer.of(request));
        ByteBuf out = Unpooled.buffer();
        new Slicer(text).fill(out, Integer.MAX_VALUE - Slicer.EXCESS);
        return out.toString(StandardCharsets.UTF_8);
    }

    private String vary(String json) {
        List<MatchResult> values = SCALAR.matcher(json).results().toList();
        return switch (random.nextInt(values.isEmpty() ? 5 : 12)) {
            case 0 -> json;
            case 1 -> json + List.of(" x", "{", "\n{}").get(random.nextInt(3));
            case 2 -> json.substring(0, random.nextInt(json.length()));
            case 3 ->
                Pattern.compile("_([a-z])")
                        .matcher(json)
                        .replaceAll(found ->
                                "" + Character.toUpperCase(found.group(1).charAt(0)));
            case 4 -> json.replace("{\"", "{ \"unknown\":" + VALUES.get(random.nextInt(VALUES.size())) + ",\n\"");
            default -> {
                MatchResult value = values.get(random.nextInt(values.size()));
                yield json.substring(0, value.start())
                        + VALUES.get(random.nextInt(VALUES.size()))
                        + json.substring(value.end());
            }
        };
    }

    /** Without ids and term, and without the texts for wrong JSON, which are Go's in etcd. */
    private static String post(int port, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        try {
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            String text =
                    response.body().replaceAll("\"(cluster_id|member_id)\":\"\\d+\",|,\"raft_term\":\"\\d+\"", "");
            boolean ofSyntax = response.statusCode() == 400 && !text.contains("etcdserver: ");
            return response.statusCode() + " " + (ofSyntax ? "" : text);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(path + " " + body, e);
        }
    }
}
