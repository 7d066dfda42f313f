package io.concordat.storage.internal.history;

import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.platform.internal.PortableFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file with consecutive entries of one group and epoch, as its header describes it. It is named GROUP-NUMBER.
 *
 * <p>The header has "CHST", the version u32, cluster 16, group u32, epoch u64, the three spans with two u64 each, and
 * a CRC32C of all that. Frames follow: length u32, CRC32C of the length, CRC32C of the content, content. The first
 * holds a {@link HistoryEpoch}, and each other one an entry: term u64, hash 32, batch.
 *
 * <p>The header is rewritten after each append. So a reader never meets the unfinished end of a file, and can skip a
 * file without reading its entries.
 *
 * <p>A file with entries that the member's log does not confirm is set aside as GROUP-NUMBER.aside-LASTINDEX. No tool
 * lists its entries.
 *
 * @param proposed the times of the entries that have requests, in milliseconds on the clocks of their proposers
 * @param written when the entries were written, on the member's own clock, which no faulty proposer can influence
 */
public record EntryFile(
        Path path, GroupContext context, HistorySpan indexes, HistorySpan proposed, HistorySpan written) {
    public static final String FOLDER = "history";

    static final int HEADER_BYTES = 88;
    static final int FRAME_BYTES = 12;

    private static final Bytes MAGIC = Bytes.utf8("CHST");
    private static final int VERSION = 1;
    private static final int WRITE_BYTES = 64 << 10;
    private static final int POSITION_BYTES = Long.BYTES + Hash.LENGTH;
    private static final Pattern NAME = Pattern.compile("\\d{1,9}-\\d{12}");
    private static final String ASIDE = ".aside-";
    private static final Pattern ASIDE_NAME = Pattern.compile(NAME.pattern() + Pattern.quote(ASIDE) + "\\d+");

    /** The files of each group in the order in which they were begun. A missing folder has none. */
    static List<Path> list(Path folder) throws IOException {
        return list(folder, NAME);
    }

    static List<Path> list(Path folder, Pattern names) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(path ->
                            names.matcher(String.valueOf(path.getFileName())).matches())
                    .sorted()
                    .toList();
        }
    }

    static List<Path> listAside(Path folder) throws IOException {
        return list(folder, ASIDE_NAME);
    }

    static boolean isAside(Path path) {
        return String.valueOf(path.getFileName()).contains(ASIDE);
    }

    /** Returns the file under its new name. */
    EntryFile setAside() throws IOException {
        return renamed(path.resolveSibling(path.getFileName() + ASIDE + indexes.last()));
    }

    /** Where the file was before it was set aside. */
    Path usualPath() {
        return path.resolveSibling(name(groupOf(path), numberOf(path)));
    }

    EntryFile renamed(Path to) throws IOException {
        PortableFiles.rename(path, to);
        return new EntryFile(to, context, indexes, proposed, written);
    }

    static String name(int group, long number) {
        return String.format(Locale.ROOT, "%d-%012d", group, number);
    }

    static int groupOf(Path path) {
        return Integer.parseInt(String.valueOf(path.getFileName()).split("-", -1)[0]);
    }

    static long numberOf(Path path) {
        return Long.parseLong(String.valueOf(path.getFileName()).split("[-.]", -1)[1]);
    }

    /** Reads only the header. Null if no entry has been written yet. */
    static @Nullable EntryFile read(Path path, Bytes cluster) throws IOException, MalformedException {
        Bytes header = header(path);
        if (header.length() < HEADER_BYTES) {
            return null;
        }
        // A read is not atomic with the member's write.
        for (int retries = 3; retries > 0 && !intact(header); retries--) {
            header = header(path);
        }
        ByteReader in = new ByteReader(header);
        if (in.raw(MAGIC.length()).equals(MAGIC) && in.u32() != VERSION) {
            throw new MalformedException("it was written by a newer release, or is damaged");
        }
        if (!intact(header)) {
            throw new MalformedException("its header is damaged");
        }
        GroupContext context = new GroupContext(in.raw(cluster.length()), in.u32(), in.u64());
        if (!context.cluster().equals(cluster)) {
            throw new MalformedException("it belongs to another cluster");
        }
        EntryFile file = new EntryFile(path, context, span(in), span(in), span(in));
        return file.indexes.isEmpty() ? null : file;
    }

    private static Bytes header(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            return Bytes.wrap(in.readNBytes(HEADER_BYTES));
        }
    }

    private static boolean intact(Bytes header) throws MalformedException {
        ByteReader in = new ByteReader(header);
        return RecordFormat.crc(in.raw(HEADER_BYTES - Integer.BYTES)) == in.u32();
    }

    private static HistorySpan span(ByteReader in) throws MalformedException {
        return new HistorySpan(in.u64(), in.u64());
    }

    /**
     * Searches only the end of the file, so that files can be compared without reading them. A torn append, or a
     * command that looks like a frame, gives a wrong hash.
     */
    Optional<Hash> probableLastHash() {
        try (InputStream in = Files.newInputStream(path)) {
            in.skipNBytes(Files.size(path) - WRITE_BYTES);
            byte[] end = in.readNBytes(WRITE_BYTES);
            ByteBuffer lengths = ByteBuffer.wrap(end);
            for (int at = 0; at + FRAME_BYTES + POSITION_BYTES <= end.length; at++) {
                if (lengths.getInt(at) == end.length - at - FRAME_BYTES) {
                    return Optional.of(new Hash(Bytes.wrap(end).slice(at + FRAME_BYTES + Long.BYTES, Hash.LENGTH)));
                }
            }
            return Optional.empty();
        } catch (IOException reportedByListings) {
            return Optional.empty();
        }
    }

    static EntryFile create(Path path, GroupContext context, HistoryEpoch epoch) throws IOException {
        EntryFile file = new EntryFile(path, context, HistorySpan.EMPTY, HistorySpan.EMPTY, HistorySpan.EMPTY);
        file.create(epoch);
        return file;
    }

    /** Writes all that comes before the entries. */
    void create(HistoryEpoch epoch) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(path, StandardOpenOption.CREATE_NEW))) {
            write(out, encode());
            writeFrame(out, Bytes.EMPTY, epoch.encode());
        }
    }

    /** Returns the file as it is afterwards. After an exception, nothing more may be appended. */
    EntryFile append(List<LogEntry> entries, long nowMillis) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            OutputStream out =
                    new BufferedOutputStream(Channels.newOutputStream(channel.position(channel.size())), WRITE_BYTES);
            HistorySpan held = indexes;
            HistorySpan times = proposed;
            for (LogEntry entry : entries) {
                ByteWriter position = new ByteWriter(POSITION_BYTES)
                        .u64(entry.term())
                        .raw(entry.hash().bytes());
                writeFrame(out, position.toBytes(), entry.batch().encoded());
                held = held.with(entry.index());
                times = withTimeOf(entry, times);
            }
            out.flush();
            EntryFile longer = new EntryFile(path, context, held, times, written.with(nowMillis));
            channel.position(0);
            write(out, longer.encode());
            out.flush();
            return longer;
        }
    }

    static HistorySpan withTimeOf(LogEntry entry, HistorySpan proposed) {
        return entry.batch().bundles().isEmpty()
                ? proposed
                : proposed.with(entry.batch().wallMillis());
    }

    static long sizeOf(LogEntry entry) {
        return (long) FRAME_BYTES + POSITION_BYTES + entry.size();
    }

    private Bytes encode() {
        ByteWriter out = new ByteWriter(HEADER_BYTES).raw(MAGIC).u32(VERSION);
        out.raw(context.cluster()).u32(context.group()).u64(context.epoch());
        List.of(indexes, proposed, written)
                .forEach(span -> out.u64(span.first()).u64(span.last()));
        Bytes fields = out.toBytes();
        return new ByteWriter(HEADER_BYTES)
                .raw(fields)
                .u32(RecordFormat.crc(fields))
                .toBytes();
    }

    private static void writeFrame(OutputStream out, Bytes first, Bytes rest) throws IOException {
        Bytes length = new ByteWriter(Integer.BYTES)
                .u32(first.length() + rest.length())
                .toBytes();
        ByteWriter frame = new ByteWriter(FRAME_BYTES).raw(length);
        write(
                out,
                frame.u32(RecordFormat.crc(length))
                        .u32(RecordFormat.crc(first, rest))
                        .toBytes());
        write(out, first);
        write(out, rest);
    }

    /** In pieces, because a channel keeps a direct buffer as large as its largest write. */
    private static void write(OutputStream out, Bytes bytes) throws IOException {
        for (int at = 0; at < bytes.length(); at += WRITE_BYTES) {
            out.write(bytes.backingArray(), bytes.backingOffset() + at, Math.min(WRITE_BYTES, bytes.length() - at));
        }
    }
}
