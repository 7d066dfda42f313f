package io.concordat.storage.internal.segments;

import io.concordat.bytes.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One file of the log. Its name holds its number and its mark, a random number with which each of its frames begins.
 * Renaming a file therefore invalidates all that it holds, in one atomic step. A client does not know the mark, so no
 * command can look like a frame. Thread-safe.
 */
final class Segment implements Closeable {
    private static final Pattern NAME = Pattern.compile("([01]\\d{9})-([0-9a-f]{16})\\.segment");
    private static final SecureRandom MARKS = new SecureRandom();

    final int number;
    final long mark;
    final Path path;

    /** The number of its first frame, from the moment at which the log continues here. */
    volatile long firstWrite;

    /** Not a channel, which an interrupt of one reader would close for all. */
    private @Nullable RandomAccessFile file;

    private Segment(int number, long mark, Path path) {
        this.number = number;
        this.mark = mark;
        this.path = path;
    }

    /** A name with a new mark. The caller creates the file. */
    static Segment named(Path folder, int number) {
        long mark = MARKS.nextLong();
        return new Segment(
                number, mark, folder.resolve(String.format(Locale.ROOT, "%010d-%016x.segment", number, mark)));
    }

    /** Null if the file has another kind of name. */
    static @Nullable Segment of(Path path) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        return name.matches()
                ? new Segment(Integer.parseInt(name.group(1)), Long.parseUnsignedLong(name.group(2), 16), path)
                : null;
    }

    /** Up to {@code most} bytes; fewer at the end of the file. */
    synchronized Bytes read(int offset, int most) throws IOException {
        if (file == null) {
            file = new RandomAccessFile(path.toFile(), "r");
        }
        byte[] bytes = new byte[most];
        int length = 0;
        file.seek(offset);
        while (length < most) {
            int count = file.read(bytes, length, most - length);
            if (count < 0) {
                break;
            }
            length += count;
        }
        return Bytes.wrap(bytes, 0, length);
    }

    /** The value of {@code key}, checked. */
    Bytes value(Key key, StoredAt place) throws IOException {
        Operation stored = Operation.read(read(place.offset(), place.length()), mark);
        if (stored == null || !stored.key().equals(key)) {
            String what = stored == null ? "checksum mismatch" : "another record is in its place";
            throw new SegmentDamage(path, place.offset(), key.name(), what).refusal();
        }
        return stored.value();
    }

    @Override
    public synchronized void close() throws IOException {
        RandomAccessFile open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }
}
