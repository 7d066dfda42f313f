package io.concordat.node.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Limits;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.pacing.internal.PortBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The HTTP port keeps limits of its own. */
class HttpListenerTest {
    /** More than a socket takes, and more than the share of pages in the budget. */
    private static final int LARGE_BYTES = 16 << 20;

    private final InetSocketAddress address =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), PortAllocator.freeRun(1));
    private final PortBudget budget = new PortBudget(() -> Limits.DEFAULTS);
    private final HttpListener listener;
    private final Thread creator = Thread.currentThread();
    private final CompletableFuture<Thread> server = new CompletableFuture<>();
    private final CompletableFuture<Void> scrapeMayEnd = new CompletableFuture<>();
    private final AtomicInteger scrapes = new AtomicInteger();
    private final List<Socket> sockets = new ArrayList<>();

    HttpListenerTest() throws IOException {
        listener = new HttpListener(address, budget, path -> {
            server.complete(Thread.currentThread());
            if (path.equals("/metrics")) {
                scrapeMayEnd.join();
                return SingleRequest.Answer.text(200, "scrape " + scrapes.incrementAndGet());
            }
            return SingleRequest.Answer.text(200, path.equals("/large") ? "x".repeat(LARGE_BYTES) : path);
        });
    }

    @AfterEach
    void close() throws IOException {
        scrapeMayEnd.complete(null);
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        sockets.add(socket);
        socket.setSoTimeout(30_000);
        return socket;
    }

    private String ask(String line) throws IOException {
        Socket socket = connect();
        socket.getOutputStream().write((line + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private Socket beginScrape() throws IOException {
        Socket scrape = connect();
        scrape.getOutputStream().write("GET /metrics HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        return scrape;
    }

    @Test
    void onlyWellFormedReadsAreServed() throws IOException {
        assertThat(ask("GET /readyz?verbose HTTP/1.0"))
                .startsWith("HTTP/1.1 200")
                .endsWith("\r\n/readyz\n");
        assertThat(ask("HEAD /readyz HTTP/1.1")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n");
        assertThat(ask("POST /readyz HTTP/1.1")).startsWith("HTTP/1.1 405").contains("Allow: GET, HEAD");
        assertThat(ask("GET /%zz HTTP/1.1")).startsWith("HTTP/1.1 400");
        assertThat(ask("this is nonsense")).startsWith("HTTP/1.1 400");
    }

    @Test
    void probesAreAnsweredDuringAScrape() throws IOException {
        Socket scrape = beginScrape();
        scrape.shutdownOutput();
        server.join();
        assertThat(ask("GET /livez HTTP/1.1")).startsWith("HTTP/1.1 200");
        assertThat(ask("GET /readyz HTTP/1.1")).startsWith("HTTP/1.1 200");

        scrapeMayEnd.complete(null);
        assertThat(scrape.getInputStream().readAllBytes())
                .asString(StandardCharsets.UTF_8)
                .endsWith("scrape 1\n");
    }

    @Test
    void aScrapeDoesNotWaitForThoseThatHaveGivenUp() throws IOException {
        beginScrape();
        server.join();
        for (int i = 0; i < HttpListener.MAX_CONNECTIONS; i++) {
            beginScrape().close();
        }
        awaitRequestsRead();
        Socket patient = beginScrape();
        awaitRequestsRead();
        scrapeMayEnd.complete(null);

        assertThat(patient.getInputStream().readAllBytes())
                .asString(StandardCharsets.UTF_8)
                .endsWith("scrape 2\n");
    }

    /** The one socket thread accepts earlier connections before one probe, and reads them before the next. */
    private void awaitRequestsRead() throws IOException {
        ask("GET /livez HTTP/1.1");
        ask("GET /livez HTTP/1.1");
    }

    @Test
    void aPageThatFailsEndsOnlyItsOwnConnection() throws IOException {
        scrapeMayEnd.completeExceptionally(new IllegalStateException("a gauge is broken"));
        assertThat(ask("GET /metrics HTTP/1.1")).isEmpty();
        assertThat(ask("GET /status HTTP/1.1")).startsWith("HTTP/1.1 200");
    }

    @Test
    void idleConnectionsMakeRoomForARequest() throws IOException {
        for (int i = 0; i < HttpListener.MAX_CONNECTIONS; i++) {
            connect();
        }
        assertThat(ask("GET /livez HTTP/1.1")).startsWith("HTTP/1.1 200");
        assertThat(sockets.get(0).getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void anUnreadPageCountsAndRefusesTheNextLargeOneButNoProbe() throws IOException {
        Socket unread = connect();
        unread.getOutputStream().write("GET /large HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        assertThat(unread.getInputStream().readNBytes(12))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("HTTP/1.1 200");
        assertThat(budget.used()).isGreaterThan(LARGE_BYTES);
        assertThat(ask("GET /large HTTP/1.1")).startsWith("HTTP/1.1 503").contains("too many answers wait");
        assertThat(ask("GET /livez HTTP/1.1")).startsWith("HTTP/1.1 200");

        assertThat(unread.getInputStream().readAllBytes().length).isGreaterThan(LARGE_BYTES);
        // One thread serves the sockets, and has seen the end of that connection before it answers this one.
        ask("GET /livez HTTP/1.1");
        assertThat(budget.used()).isZero();
    }

    @Test
    void itKeepsTheJvmAliveIfItsCreatorDoes() throws IOException {
        ask("GET /livez HTTP/1.1");
        assertThat(server.join().isDaemon()).isEqualTo(creator.isDaemon());
    }
}
