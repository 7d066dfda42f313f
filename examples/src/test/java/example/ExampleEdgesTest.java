package example;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.concordat.node.TestCluster;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LocalLimiter;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** The examples on another host, after a pause and in an outage. */
@Isolated("changes the default locale")
@Timeout(60)
@Tag("slow")
class ExampleEdgesTest {
    @Test
    void aTransferIsFoundAgainUnderALocaleWithOtherDigits() {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        try (TestCluster cluster = TestCluster.raft(1).host("g", Payments::new).start()) {
            var payments = cluster.group("g", Payments.CODEC);
            var transfer = new Payments.Request.Transfer("t1", Payments.WORLD, "ann", 5, "pay");
            payments.call(transfer).join();
            Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
            assertThat(payments.call(transfer).join()).isEqualTo(new Payments.Reply.Booked(1));
            assertThat(payments.call(new Payments.Request.Trail(Long.MAX_VALUE)).join())
                    .isEmpty();
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
    }

    @Test
    void overlappingReportsCountEachEventOnce() {
        try (TestCluster cluster = TestCluster.raft(1).host("g", Shards::new).start()) {
            var board = cluster.group("g", Shards.CODEC);
            board.call(new Shards.Request.Assign(1, 0, "ann")).join();
            board.call(new Shards.Request.Progress(0, 1, 30, 30)).join();
            assertThat(board.call(new Shards.Request.Progress(0, 1, 50, 50))
                            .join()
                            .shards())
                    .containsEntry(0, new Shards.Shard("ann", 1, 50, 50));
        }
    }

    @Test
    void afterAGapALivePageShowsTheNewestVersionAndNoOlderOne() throws Exception {
        try (TestCluster cluster = TestCluster.raft(1).host("g", Pages::new).start()) {
            var pages = cluster.group("g", Pages.CODEC);
            pages.call(new Pages.Request.Write("news", "ann", 0, "one")).join();
            pages.call(new Pages.Request.Write("news", "ann", 1, "two")).join();
            var shown = new LinkedBlockingQueue<String>();
            LivePage live = new LivePage(pages, "news", version -> shown.add(version.text()));
            live.gap(1);
            AutoCloseable reader = cluster.node(1).listen("g", 0, live);
            pages.call(new Pages.Request.Write("sport", "ann", 0, "other")).join();
            pages.call(new Pages.Request.Write("news", "ann", 2, "three")).join();
            assertThat(List.of(shown.take(), shown.take())).containsExactly("two", "three");
            reader.close();
        }
    }

    @Test
    void aLongTenantGets400AndAnOutage503() throws Exception {
        try (TestCluster cluster = TestCluster.raft(1).services("limiter").start();
                LocalLimiter limiter = LimiterClient.of(cluster.group("main")).local("api/")) {
            HttpServer server = LimitedApi.server(limiter, Runnable::run);
            try {
                assertThat(status(server, "x".repeat(2_000))).isEqualTo(400);
                cluster.stop(1);
                assertThat(status(server, "acme")).isEqualTo(503);
            } finally {
                server.stop(0);
            }
        }
    }

    private static int status(HttpServer server, String tenant) throws IOException {
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
        HttpURLConnection call = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
        call.setRequestProperty("X-Tenant", tenant);
        return call.getResponseCode();
    }
}
