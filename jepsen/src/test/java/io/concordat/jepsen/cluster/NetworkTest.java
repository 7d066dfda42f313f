package io.concordat.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a link does to the bytes of two sockets. */
@Tag("slow")
class NetworkTest {
    private static final int SOON_MILLIS = 300;
    private static final int TIMEOUT_MILLIS = 20_000;

    private Network network;
    private ServerSocket server;
    private int port;
    private Socket dialler;
    private Socket accepted;

    @BeforeEach
    void connect() throws IOException {
        network = new Network(1);
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        port = network.link("a", "b", new InetSocketAddress(server.getInetAddress(), server.getLocalPort()));
        dialler = new Socket(InetAddress.getLoopbackAddress(), port);
        accepted = server.accept();
        dialler.setSoTimeout(TIMEOUT_MILLIS);
        accepted.setSoTimeout(TIMEOUT_MILLIS);
    }

    @AfterEach
    void close() throws IOException {
        network.close();
        dialler.close();
        accepted.close();
        server.close();
    }

    @Test
    void bytesPassInBothDirectionsInOrder() throws IOException {
        byte[] much = new byte[300_000];
        for (int i = 0; i < much.length; i++) {
            much[i] = (byte) (i * 31 >> 3);
        }
        Thread sender = new Thread(() -> send(dialler, much));
        sender.start();
        assertThat(accepted.getInputStream().readNBytes(much.length)).isEqualTo(much);
        send(accepted, much);
        assertThat(dialler.getInputStream().readNBytes(much.length)).isEqualTo(much);
    }

    @Test
    void whatIsSentOverACutCableArrivesWhenItIsRepaired() throws IOException {
        network.set("a", "b", LinkConditions.CUT);
        passes(accepted, dialler, 1);
        send(dialler, new byte[] {7});
        accepted.setSoTimeout(SOON_MILLIS);
        assertThatThrownBy(() -> accepted.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        network.heal();
        accepted.setSoTimeout(TIMEOUT_MILLIS);
        assertThat(accepted.getInputStream().read()).isEqualTo(7);
    }

    @Test
    void theDirectionIsThatOfTheBytesNotOfTheDialler() throws IOException {
        network.set("b", "a", LinkConditions.CUT);
        passes(dialler, accepted, 1);
        send(accepted, new byte[] {8});
        dialler.setSoTimeout(SOON_MILLIS);
        assertThatThrownBy(() -> dialler.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void aResetReachesBothEnds() throws IOException {
        passes(dialler, accepted, 1);
        assertThat(network.reset("b", "a")).isEqualTo(1);
        assertThatThrownBy(() -> dialler.getInputStream().read()).isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> accepted.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    @Test
    void aResetFindsAConnectionThatOneEndHasClosed() throws IOException {
        passes(dialler, accepted, 1);
        network.set("a", "b", LinkConditions.CUT);
        dialler.close();
        accepted.setSoTimeout(SOON_MILLIS);
        assertThatThrownBy(() -> accepted.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        assertThat(network.reset("a", "b")).isEqualTo(1);
        assertThatThrownBy(() -> accepted.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    /** Ten times, because once a change that is not awaited may be fast enough. */
    @Test
    void whatIsOrderedIsDoneWhenTheOrderReturns() throws IOException {
        for (int i = 0; i < 10; i++) {
            try (Socket one = new Socket(InetAddress.getLoopbackAddress(), port);
                    Socket other = server.accept()) {
                passes(one, other, 1);
                network.reset("a", "b");
                assertThat(network.reset("a", "b")).isZero();
            }
        }
    }

    @Test
    void aSlowLinkIsLate() throws IOException {
        network.set("a", "b", LinkConditions.slow(Duration.ofMillis(150), 0));
        passes(accepted, dialler, 2);
        long began = System.nanoTime();
        passes(dialler, accepted, 3);
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(Duration.ofMillis(150));
    }

    @Test
    void aLongLinkStaysLongWhenFaultsHeal() throws IOException {
        network.setLasting("a", "b", LinkConditions.slow(Duration.ofMillis(150), 0));
        network.set("a", "b", LinkConditions.lossy(0));
        network.heal();
        passes(accepted, dialler, 2);
        long began = System.nanoTime();
        passes(dialler, accepted, 3);
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(Duration.ofMillis(150));
    }

    /** One piece after the other would take five minutes. */
    @Test
    @Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLongLinkCarriesManyPiecesAtTheSameTime() throws IOException {
        network.setLasting("a", "b", LinkConditions.slow(Duration.ofMillis(500), 0));
        byte[] much = new byte[10 << 20];
        Thread sender = new Thread(() -> send(dialler, much));
        sender.start();
        assertThat(accepted.getInputStream().readNBytes(much.length)).isEqualTo(much);
    }

    @Test
    void aNarrowLinkLimitsTheRate() throws IOException {
        network.setLasting("a", "b", LinkConditions.slow(Duration.ZERO, 1 << 20));
        byte[] much = new byte[1 << 19];
        Thread sender = new Thread(() -> send(dialler, much));
        long began = System.nanoTime();
        sender.start();
        assertThat(accepted.getInputStream().readNBytes(much.length)).isEqualTo(much);
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(Duration.ofMillis(500));
    }

    @Test
    void whatIsLostIsSentAgainAndWhatIsCorruptedDiffers() throws IOException {
        network.set("a", "b", LinkConditions.lossy(1));
        passes(accepted, dialler, 2);
        long began = System.nanoTime();
        passes(dialler, accepted, 4);
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
        network.set("a", "b", LinkConditions.corrupting(1));
        passes(accepted, dialler, 3);
        send(dialler, new byte[] {0});
        assertThat(Integer.bitCount(accepted.getInputStream().read())).isEqualTo(1);
    }

    @Test
    void aCloseReachesTheOtherEnd() throws IOException {
        passes(dialler, accepted, 1);
        dialler.close();
        assertThat(accepted.getInputStream().read()).isEqualTo(-1);
    }

    private static void passes(Socket from, Socket to, int number) throws IOException {
        send(from, new byte[] {(byte) number});
        assertThat(to.getInputStream().read()).isEqualTo(number);
    }

    private static void send(Socket from, byte[] bytes) {
        try {
            from.getOutputStream().write(bytes);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
