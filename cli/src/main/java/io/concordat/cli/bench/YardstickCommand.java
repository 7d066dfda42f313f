package io.concordat.cli.bench;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.ResultCommand;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.files.FileErrors;
import io.concordat.node.internal.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what this machine can do at best. The statistics of a benchmark mean little without these. */
@Command(
        name = "yardstick",
        description = "Measure this machine's best times for a disk sync, a signature and a round trip.",
        footer = {"", "Example:", "  concordat yardstick -o json"})
public final class YardstickCommand extends ResultCommand {
    private static final int ROUNDS = 400;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "A directory on the disk to measure (default: the directory for temporary files).")
    private @Nullable Path directory;

    @Override
    public Integer call() throws IOException {
        Path location = directory == null ? Path.of(System.getProperty("java.io.tmpdir")) : directory;
        Ed25519Signer signer = new Ed25519Signer(Bytes.wrap(new byte[32]));
        Ed25519Verifier verifier = new Ed25519Verifier();
        Bytes message = Bytes.wrap(new byte[200]);
        Bytes signature = signer.sign(message);
        Map<String, Object> statistics = Json.object("syncedWrite4KiBMicros", syncedWrite(location));
        statistics.put("signMicros", median(() -> signer.sign(message)));
        statistics.put("verifyMicros", median(() -> verifier.verify(signer.publicKey(), message, signature)));
        statistics.put("loopbackRoundTripMicros", loopback());
        statistics.put("cores", Runtime.getRuntime().availableProcessors());
        StringBuilder text = new StringBuilder();
        statistics.forEach((name, value) -> text.append(String.format("%-28s %s%n", name, value)));
        output.result(statistics, text.toString().stripTrailing());
        return 0;
    }

    private interface Step {
        void run() throws IOException;
    }

    private static double median(Step step) throws IOException {
        for (int i = 0; i < ROUNDS; i++) {
            step.run();
        }
        long[] nanos = new long[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            long began = System.nanoTime();
            step.run();
            nanos[i] = System.nanoTime() - began;
        }
        Arrays.sort(nanos);
        return Math.round(nanos[ROUNDS / 2] / 100.0) / 10.0;
    }

    private static double syncedWrite(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw CommandFailed.usage("there is no directory " + directory, "a directory on the disk to measure");
        }
        Path file = directory.resolve(".yardstick-" + UUID.randomUUID());
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            ByteBuffer block = ByteBuffer.allocateDirect(4_096);
            return median(() -> {
                block.clear();
                channel.write(block);
                channel.force(false);
            });
        } catch (IOException e) {
            throw new IOException("cannot write in " + directory + ": " + FileErrors.reason(e), e);
        }
    }

    private static double loopback() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread echo = new Thread(() -> echo(server), "yardstick-echo");
            echo.setDaemon(true);
            echo.start();
            try (Socket socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
                socket.setTcpNoDelay(true);
                byte[] one = new byte[1];
                return median(() -> {
                    socket.getOutputStream().write(one);
                    if (socket.getInputStream().read() < 0) {
                        throw new IOException("the echo server closed the connection");
                    }
                });
            }
        }
    }

    private static void echo(ServerSocket server) {
        try (Socket socket = server.accept()) {
            socket.setTcpNoDelay(true);
            int b = socket.getInputStream().read();
            while (b >= 0) {
                socket.getOutputStream().write(b);
                b = socket.getInputStream().read();
            }
        } catch (IOException e) {
            // The measuring side is gone; so is the reason to echo.
            return;
        }
    }
}
