package example;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.concordat.node.TestCluster;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LocalLimiter;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.Verdict;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * A rate limit in front of an HTTP handler, shared by all servers of a service. Each server decides in its own memory,
 * from tokens that the cluster has reserved for it. All servers together never admit more than the limit.
 */
public final class LimitedApi {
    private static final Pattern TENANT = Pattern.compile("[\\w.@-]{1,64}");

    private LimitedApi() {}

    /**
     * Lets {@code handler} answer while the tenant in the header {@code X-Tenant} is within its limit, else answers
     * 429. In an outage of the cluster it answers 503, because the tenant is not at fault.
     */
    static HttpHandler limited(LocalLimiter limiter, HttpHandler handler) {
        return exchange -> {
            String tenant = exchange.getRequestHeaders().getFirst("X-Tenant");
            if (tenant == null || !TENANT.matcher(tenant).matches()) {
                answer(exchange, 400, "the header X-Tenant needs 1 to 64 letters, digits or _.@-");
                return;
            }
            Verdict verdict = limiter.decide(tenant, 1);
            if (verdict == Verdict.ADMITTED) {
                handler.handle(exchange);
                return;
            }
            exchange.getResponseHeaders().set("Retry-After", "1");
            if (verdict == Verdict.OVER_LIMIT) {
                answer(exchange, 429, "too many requests of " + tenant);
            } else {
                answer(exchange, 503, "the rate limiter is unavailable");
            }
        };
    }

    static HttpServer server(LocalLimiter limiter, Executor threads) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", limited(limiter, exchange -> answer(exchange, 200, "hello")));
        server.setExecutor(threads);
        server.start();
        return server;
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** Two servers share a limit of 20 requests in an hour for each tenant; 60 requests come in. */
    public static void main(String[] args) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(32);
        // A program of its own connects instead: ConcordatClient.connect(Path.of("c/client.toml")).limiter("api/").
        try (TestCluster cluster = TestCluster.raft(3).services("limiter").start()) {
            LimiterClient limits = LimiterClient.of(cluster.group("main"));
            limits.store("api/*", RateLimit.of(20, Duration.ofHours(1))).get();
            try (LocalLimiter first = limits.local("api/");
                    LocalLimiter second = limits.local("api/")) {
                HttpServer[] servers = {server(first, threads), server(second, threads)};
                HttpClient client = HttpClient.newHttpClient();
                TreeMap<Integer, Integer> answers = new TreeMap<>();
                for (int i = 0; i < 60; i++) {
                    URI address = URI.create(
                            "http://127.0.0.1:" + servers[i % 2].getAddress().getPort() + "/");
                    HttpRequest request = HttpRequest.newBuilder(address)
                            .header("X-Tenant", "acme")
                            .build();
                    answers.merge(
                            client.send(request, HttpResponse.BodyHandlers.discarding())
                                    .statusCode(),
                            1,
                            Integer::sum);
                }
                System.out.println("answers by status: " + answers);
                for (HttpServer server : servers) {
                    server.stop(0);
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
