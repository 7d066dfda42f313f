package io.concordat.benchmark.jgroups;

import io.concordat.benchmark.load.Connection;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * A TCP connection for messages of fixed length, since jgroups-raft has no client for commands that pipelines them.
 * Messages that wait together leave in one write.
 */
final class Pipe implements AutoCloseable {
    /** The number of the operation at its client, and the payload. */
    static final int REQUEST = Integer.BYTES + Connection.PAYLOAD_BYTES;
    /** The same number, and the new value of the counter or {@link #FAILED}. */
    static final int REPLY = Integer.BYTES + Long.BYTES;

    static final long FAILED = -1;
    private static final int BUFFER = 64 << 10;

    private final Socket socket;
    private final BlockingQueue<byte[]> outgoing = new LinkedBlockingQueue<>();
    private final Thread writer = new Thread(this::write, "pipe-writer");

    Pipe(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
    }

    /** Hands each message of {@code length} bytes to {@code receiver}, until the connection ends. */
    void start(int length, Consumer<ByteBuffer> receiver) {
        Thread reader = new Thread(() -> read(length, receiver), "pipe-reader");
        reader.setDaemon(true);
        writer.setDaemon(true);
        writer.start();
        reader.start();
    }

    void send(byte[] message) {
        outgoing.add(message);
    }

    private void read(int length, Consumer<ByteBuffer> receiver) {
        try {
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER));
            while (true) {
                byte[] message = new byte[length];
                in.readFully(message);
                receiver.accept(ByteBuffer.wrap(message));
            }
        } catch (IOException ended) {
            close();
        }
    }

    private void write() {
        try {
            OutputStream out = new BufferedOutputStream(socket.getOutputStream(), BUFFER);
            while (true) {
                out.write(outgoing.take());
                if (outgoing.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException | InterruptedException ended) {
            close();
        }
    }

    @Override
    public void close() {
        writer.interrupt();
        try {
            socket.close();
        } catch (IOException e) {
            System.err.println("a connection cannot be closed: " + e);
        }
    }
}
