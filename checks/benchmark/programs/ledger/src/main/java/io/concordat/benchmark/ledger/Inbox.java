package io.concordat.benchmark.ledger;

import io.concordat.benchmark.load.Tally;
import io.concordat.benchmark.load.Transfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The receiver of the relay, which only tallies the messages. All members share it through a file that is never synced,
 * so that it drops the repeats of a new leader. Thread-safe.
 */
final class Inbox {
    private final Path file;

    Inbox(Path file) {
        this.file = file;
    }

    /** Returns the tally of all messages so far. */
    synchronized Tally receive(SortedMap<Long, Transfer> messages) throws IOException {
        // Opened for each call, because the interrupt at the end of a leadership closes a channel.
        try (FileChannel channel = FileChannel.open(
                        file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
                FileLock unused = channel.lock()) {
            ByteBuffer bytes = ByteBuffer.allocate(3 * Long.BYTES);
            channel.read(bytes, 0);
            long highest = bytes.clear().getLong();
            SortedMap<Long, Transfer> fresh = messages.tailMap(highest + 1);
            Tally tally = new Tally(bytes.getLong(), bytes.getLong()).plus(Tally.of(fresh.values()));
            if (!fresh.isEmpty()) {
                bytes.clear().putLong(fresh.lastKey()).putLong(tally.transfers()).putLong(tally.checksum());
                channel.write(bytes.flip(), 0);
            }
            return tally;
        }
    }

    Tally tally() throws IOException {
        return receive(new TreeMap<>());
    }
}
