package io.concordat.net;

import io.concordat.bytes.Bytes;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import io.concordat.transport.Transport.PeerReceiver;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Writes down, in order, everything a transport or a dialer reports; waiting for the next report is bounded. */
public final class Recorder implements PeerReceiver, ClientReceiver, ClientDialer.Listener {
    static final long TIMEOUT_SECONDS = 20;

    /** One report; {@code what} is a word such as "connected 2". */
    public record Report(String what, Object detail) {}

    private final BlockingQueue<Report> reports = new LinkedBlockingQueue<>();
    private final PeerHello hello;
    private final Map<String, CountDownLatch> holds = new ConcurrentHashMap<>();

    public Recorder(long incarnation) {
        hello = facts(incarnation);
    }

    public static PeerHello facts(long incarnation) {
        return new PeerHello(new SignedStart(incarnation, incarnation, Bytes.EMPTY), SignedStart.NONE);
    }

    public Report next() throws InterruptedException {
        return next(TIMEOUT_SECONDS);
    }

    Report next(long seconds) throws InterruptedException {
        Report report = reports.poll(seconds, TimeUnit.SECONDS);
        return report == null ? new Report("nothing in time", "") : report;
    }

    public boolean quiet() {
        return reports.isEmpty();
    }

    /** Skips reports until one says {@code what}. */
    public Report await(String what) throws InterruptedException {
        Report report = next();
        while (!report.what().equals(what)) {
            if (report.what().equals("nothing in time")) {
                throw new AssertionError("waited for '" + what + "'");
            }
            report = next();
        }
        return report;
    }

    /** The thread that delivers a client's frame with this text reports it and then waits for the latch. */
    CountDownLatch holdAt(String text) {
        CountDownLatch latch = new CountDownLatch(1);
        holds.put(text, latch);
        return latch;
    }

    @Override
    public PeerHello hello(int node) {
        return hello;
    }

    @Override
    public void connected(int node, PeerHello theirs) {
        reports.add(new Report("connected " + node, theirs));
    }

    @Override
    public void disconnected(int node, boolean reset) {
        reports.add(new Report("disconnected " + node, reset));
    }

    @Override
    public void received(int node, Lane lane, Frame frame, Flow flow) {
        reports.add(new Report(lane + " from " + node, frame.joinedPayload().toUtf8()));
    }

    @Override
    public void opened(ClientConnection client) {
        reports.add(new Report("client opened", client));
    }

    @Override
    public void received(ClientConnection client, Frame frame) {
        reports.add(new Report("client sent", frame));
        CountDownLatch hold = holds.remove(frame.joinedPayload().toUtf8());
        if (hold != null) {
            awaitOpen(hold);
        }
    }

    @Override
    public void closed(ClientConnection client) {
        reports.add(new Report("client closed", client));
    }

    @Override
    public void opened(ClientDialer.Link link) {
        reports.add(new Report("opened", link));
    }

    @Override
    public void received(Frame frame) {
        reports.add(new Report("received", frame));
    }

    @Override
    public void closed(String code, String message) {
        reports.add(new Report("closed", code));
    }

    private static void awaitOpen(CountDownLatch latch) {
        try {
            latch.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static Bytes text(String text) {
        return Bytes.utf8(text);
    }
}
