package io.concordat.jepsen.history;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.net.internal.text.SavedText;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackReader;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Reads a recorded history, plain or compressed, in any {@link Notation}; the text is never held as a whole. */
public final class HistoryFile {
    private static final int LOOK_AHEAD = 1 << 15;
    /** The most exact first. */
    private static final List<String> NAMES =
            List.of("history.edn", "history.json", "history.jsonl", "history.txt", "jepsen.log");

    private static final int BUFFER = 1 << 14;

    private HistoryFile() {}

    /**
     * Reads a file, or the history in the directory of a run. Values stay as they were written.
     *
     * @throws MalformedHistoryException when the text is no history, or is beyond a limit
     * @throws IOException when it cannot be read
     */
    public static History read(Path file) throws IOException {
        return load(file, Duration.ofNanos(Long.MAX_VALUE)).history();
    }

    /** As {@link #read(Path)}. */
    public static History read(Reader text) throws IOException {
        return load(text).history();
    }

    /**
     * As {@link #read(Path)}, with all that is needed to interpret the history for a model.
     *
     * @throws java.io.InterruptedIOException when reading takes longer than {@code limit}
     */
    public static Recording load(Path path, Duration limit) throws IOException {
        Path file = locate(path);
        // The stream of Files seeks, which a pipe does not allow.
        boolean pipe = Files.exists(file) && !Files.isRegularFile(file);
        try (InputStream raw = pipe ? new FileInputStream(file.toFile()) : Files.newInputStream(file)) {
            return load(raw, limit);
        }
    }

    /** As {@link #load(Path, Duration)}, without a limit of time. */
    public static Recording load(Reader text) throws IOException {
        return parse(new LimitedReader(text, Long.MAX_VALUE));
    }

    static Recording load(InputStream raw, Duration limit) throws IOException {
        try (Reader text = SavedText.reader(unpacked(raw))) {
            return parse(new LimitedReader(text, TimeUnit.NANOSECONDS.convert(limit)));
        } catch (EOFException e) {
            throw new EOFException("the gzip data is cut off");
        } catch (ZipException e) {
            throw new ZipException("the gzip data is damaged: " + e.getMessage());
        }
    }

    private static InputStream unpacked(InputStream raw) throws IOException {
        InputStream in = new BufferedInputStream(raw, BUFFER);
        in.mark(2);
        int magic = in.read() | (in.read() << 8);
        in.reset();
        return magic == GZIPInputStream.GZIP_MAGIC ? new GZIPInputStream(in, BUFFER) : in;
    }

    /**
     * The file that is read for {@code path}: itself, or the history in a directory, or in its "latest" run.
     *
     * @throws NoSuchFileException when a directory has none
     */
    public static Path locate(Path path) throws NoSuchFileException {
        if (!Files.isDirectory(path)) {
            return path;
        }
        return Stream.of(path, path.resolve("latest"))
                .flatMap(run -> NAMES.stream().flatMap(name -> Stream.of(run.resolve(name), run.resolve(name + ".gz"))))
                .filter(Files::isRegularFile)
                .findFirst()
                .orElseThrow(() -> new NoSuchFileException(
                        path.toString(), null, "the directory has none of " + String.join(", ", NAMES)));
    }

    private static Recording parse(Reader text) throws IOException {
        PushbackReader in = new PushbackReader(text, LOOK_AHEAD);
        char[] head = new char[LOOK_AHEAD];
        int length = 0;
        for (int n = in.read(head); n > 0; n = in.read(head, length, head.length - length)) {
            length += n;
        }
        String start = SavedText.withoutMark(new String(head, 0, length));
        in.unread(start.toCharArray());
        return Format.of(start).read(in, ReadLimits.HISTORY_BYTES);
    }
}
