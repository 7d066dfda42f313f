package io.concordat.acceptance.faults;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Prints every notice that arrives, and appends it to a file if its number is above the last one there. */
public final class NoticeReceiver {
    private static final int TIMEOUT_MILLIS = 30_000;

    private NoticeReceiver() {}

    /** Takes the port and the file, which must exist. */
    public static void main(String[] args) throws IOException {
        Path kept = Path.of(args[1]);
        long highest = Files.readAllLines(kept).stream()
                .mapToLong(line -> Long.parseLong(line.split(" ", 2)[0]))
                .max()
                .orElse(0);
        try (ServerSocket server = new ServerSocket(Integer.parseInt(args[0]), 0, InetAddress.getLoopbackAddress())) {
            while (true) {
                try (Socket relay = server.accept()) {
                    relay.setSoTimeout(TIMEOUT_MILLIS);
                    DataInputStream in = new DataInputStream(new BufferedInputStream(relay.getInputStream()));
                    for (int left = in.readInt(); left > 0; left--) {
                        long number = in.readLong();
                        String line = number + " " + in.readUTF() + "\n";
                        System.out.print(line);
                        if (number > highest) {
                            Files.writeString(kept, line, StandardOpenOption.APPEND);
                            highest = number;
                        }
                    }
                    relay.getOutputStream().write(1);
                } catch (IOException e) {
                    System.err.println("a notice was not confirmed: " + e);
                }
            }
        }
    }

    static void send(int port, long number, String id) throws IOException {
        send(port, new TreeMap<>(Map.of(number, id)));
    }

    static void send(int port, SortedMap<Long, String> ids) throws IOException {
        try (Socket receiver = new Socket(InetAddress.getLoopbackAddress(), port)) {
            receiver.setSoTimeout(TIMEOUT_MILLIS);
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(receiver.getOutputStream()));
            out.writeInt(ids.size());
            for (Map.Entry<Long, String> notice : ids.entrySet()) {
                out.writeLong(notice.getKey());
                out.writeUTF(notice.getValue());
            }
            out.flush();
            if (receiver.getInputStream().read() < 0) {
                throw new IOException("the receiver has not confirmed the notice");
            }
        }
    }
}
