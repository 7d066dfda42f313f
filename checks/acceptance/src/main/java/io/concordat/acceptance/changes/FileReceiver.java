package io.concordat.acceptance.changes;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;

/** The receiver of the manual, on a file that several processes share. Each line is ORIGIN,NUMBER,MESSAGE. */
final class FileReceiver {
    private final Path path;
    private final Map<String, Long> highest = new HashMap<>();
    private long read;

    FileReceiver(Path path) {
        this.path = path;
    }

    synchronized void receive(String origin, SortedMap<Long, String> batch) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.getChannel().lock();
            byte[] added = new byte[Math.toIntExact(file.length() - read)];
            file.seek(read);
            file.readFully(added);
            new String(added, StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(",", -1))
                    .forEach(fields -> highest.put(fields[0], Long.parseLong(fields[1])));
            read += added.length;
            StringBuilder lines = new StringBuilder();
            batch.tailMap(highest.getOrDefault(origin, 0L) + 1)
                    .forEach((number, message) -> lines.append(origin + "," + number + "," + message + "\n"));
            file.write(lines.toString().getBytes(StandardCharsets.UTF_8));
        }
    }
}
