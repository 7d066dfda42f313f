package example;

import io.concordat.records.RecordCodec;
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
 * Receives one company's notices from the {@link Registry}, and keeps each once, as a line that begins with its number
 * and ends with its origin. The file stands for the company's database, which would store the highest number of each
 * origin in a table, in the same transaction.
 */
public final class BackOffice {
    public static final OutboxRelay<Notice> RELAY = OutboxRelay.of("notices", RecordCodec.of(Notice.class));

    private BackOffice() {}

    public static Subscription start(TypedGroup<Registry.Request, Object> registry, String company, Path file) {
        return RELAY.untilRevision11(Registry.CODEC, new Registry.Notices(company), n -> new Registry.Seen(company, n))
                .startForParty(registry, company, (origin, notices) -> append(origin, notices, file));
    }

    static void append(String origin, SortedMap<Long, Notice> notices, Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            // The company may run a second relay in another process. Closing the file releases the lock.
            file.getChannel().lock();
            StringBuilder lines = new StringBuilder();
            notices.tailMap(highestIn(file, origin) + 1)
                    .forEach((number, notice) -> lines.append(number + " " + notice + " " + origin + "\n"));
            file.write(lines.toString().getBytes(StandardCharsets.US_ASCII));
            file.getFD().sync();
        }
    }

    /** Also removes a last line that a crash has cut short, and moves to the end of the file. */
    private static long highestIn(RandomAccessFile file, String origin) throws IOException {
        byte[] bytes = new byte[Math.toIntExact(file.length())];
        file.readFully(bytes);
        String text = new String(bytes, StandardCharsets.US_ASCII);
        file.setLength(text.lastIndexOf('\n') + 1);
        int end = text.lastIndexOf(" " + origin + "\n");
        int line = text.lastIndexOf('\n', end) + 1;
        return end < 0 ? 0 : Long.parseLong(text.substring(line, text.indexOf(' ', line)));
    }
}
