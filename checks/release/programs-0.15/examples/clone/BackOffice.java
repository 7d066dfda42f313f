package example;

import example.Registry.Notice;
import io.concordat.api.OutboxRelay;
import io.concordat.api.Subscription;
import io.concordat.api.TypedGroup;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SortedMap;

/**
 * Receives one company's notices from the {@link Registry}, and keeps each once, as a line that begins with its number.
 * The file stands for the company's database, which would store the highest number in the same transaction.
 */
public final class BackOffice {
    /** More than two lines. */
    private static final int TAIL_BYTES = 1_024;

    private BackOffice() {}

    public static Subscription start(TypedGroup<Registry.Request, Object> registry, String company, Path file) {
        return OutboxRelay.startForParty(
                registry,
                new Registry.Notices(company),
                through -> new Registry.Seen(company, through),
                notices -> append(notices, file));
    }

    static void append(SortedMap<Long, Notice> notices, Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            // The company may run a second relay in another process. Closing the file releases the lock.
            file.getChannel().lock();
            StringBuilder lines = new StringBuilder();
            notices.tailMap(highestIn(file) + 1)
                    .forEach((number, notice) -> lines.append(number + " " + notice + "\n"));
            file.write(lines.toString().getBytes(StandardCharsets.US_ASCII));
            file.getFD().sync();
        }
    }

    /** Also removes a last line that a crash has cut short, and moves to the end of the file. */
    private static long highestIn(RandomAccessFile file) throws IOException {
        byte[] bytes = new byte[(int) Math.min(file.length(), TAIL_BYTES)];
        long start = file.length() - bytes.length;
        file.seek(start);
        file.readFully(bytes);
        String tail = new String(bytes, StandardCharsets.US_ASCII);
        int end = tail.lastIndexOf('\n');
        file.setLength(start + end + 1);
        int line = tail.lastIndexOf('\n', end - 1) + 1;
        return end < 0 ? 0 : Long.parseLong(tail.substring(line, tail.indexOf(' ', line)));
    }
}
