package io.concordat.files;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.SchemaEntries;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An open backup. The file is a title line, parts, and the SHA-256 of all that. Each part begins with its length, u32.
 * The first part is the {@link BackupHead}. For each of its groups there follow the id of a snapshot, its manifest, and
 * its chunks, as nodes store them. If the id names more bytes, the pieces of a durable store follow. From format 2
 * on, an empty part ends a group early: it was removed during the backup, and is not restored. From format 3 on, the
 * {@link SchemaEntries} follow the manifest.
 */
public final class BackupFile implements Closeable {
    private static final String NAME = "concordat-backup ";
    private static final Bytes FIRST_TITLE = Bytes.utf8(NAME + "1\n");
    private static final Bytes SECOND_TITLE = Bytes.utf8(NAME + "2\n");
    static final Bytes TITLE = Bytes.utf8(NAME + "3\n");

    private static final int BLOCK = 1 << 20;
    private static final int MAX_MANIFEST = 4 << 20;

    private final InputFile input;
    private final Path file;
    private final FileChannel channel;
    private final BackupHead head;
    private final SortedMap<Integer, Parts> groups = new TreeMap<>();
    private final long end;
    private long at = TITLE.length();

    private record Part(long offset, int length) {}

    private record Parts(SnapshotId id, Part manifest, @Nullable Part schema, List<Part> chunks) {}

    private BackupFile(InputFile input) throws IOException, MalformedException {
        this.input = input;
        this.file = input.name();
        // Before an endless stream is copied.
        checkTitle(input);
        this.channel = input.whole();
        this.end = channel.size() - Hash.LENGTH;
        if (end < TITLE.length()) {
            throw new MalformedException("it has only " + channel.size() + " bytes");
        }
        checkSum();
        this.head = ByteReader.all(read(next(BackupHead.MAX_BYTES)), BackupHead::decode);
        for (GroupDefinition group : head.configuration().groups()) {
            readGroup(group);
        }
        if (at != end) {
            throw new MalformedException((end - at) + " bytes follow the last snapshot");
        }
    }

    private void readGroup(GroupDefinition group) throws IOException, MalformedException {
        if (isOmitted(group)) {
            return;
        }
        SnapshotId id = ByteReader.all(read(next(BLOCK)), SnapshotId::decode);
        Part manifest = next(MAX_MANIFEST);
        Part schema = read(new Part(0, TITLE.length())).equals(TITLE) ? next(SchemaEntries.MAX_BYTES) : null;
        List<Part> chunks = new ArrayList<>();
        int ofState = Math.min(id.chunks(), MAX_MANIFEST / Hash.LENGTH);
        long missing = id.bytes();
        while (chunks.size() < ofState || missing > 0) {
            if (isOmitted(group)) {
                return;
            }
            Part piece = next(SnapshotId.CHUNK_BYTES);
            if (chunks.size() >= ofState && piece.length() != Math.min(missing, SnapshotId.CHUNK_BYTES)) {
                throw new MalformedException("the snapshot of group " + group.name() + " lacks bytes");
            }
            chunks.add(piece);
            missing -= piece.length();
        }
        groups.put(group.id(), new Parts(id, manifest, schema, chunks));
    }

    /** Skips the mark if it comes next. Group 0 cannot be removed. */
    private boolean isOmitted(GroupDefinition group) throws IOException, MalformedException {
        boolean marked = group.id() != 0 && new ByteReader(read(new Part(at, 4))).u32() == 0;
        at += marked ? 4 : 0;
        return marked;
    }

    /** Reads the whole file once. Throws {@link ConfigRefused} unless it is a whole backup. */
    public static BackupFile open(Path file) throws IOException {
        return open(InputFile.open(file));
    }

    /** As above. {@code input} is closed with the result, or at once. */
    public static BackupFile open(InputFile input) throws IOException {
        try {
            input.refuseTerminal();
            return new BackupFile(input);
        } catch (MalformedException e) {
            input.close();
            throw damaged(input.name(), String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            input.close();
            throw e;
        }
    }

    /** Whether the file begins like a backup, of any version. */
    public static boolean isBackup(InputFile input) throws IOException {
        return input.first(NAME.length()).equals(Bytes.utf8(NAME));
    }

    public static ConfigRefused damaged(Path file, String why) {
        return new ConfigRefused(
                ErrorCode.VERIFICATION_FAILED,
                file + " is damaged or is not a backup: " + why + ". Nothing was written",
                "a whole file that `concordat backup` has written");
    }

    private static void checkTitle(InputFile input) throws IOException, MalformedException {
        int length = input.first(NAME.length()).length();
        if (length < NAME.length()) {
            throw new MalformedException("it has only " + length + " bytes");
        }
        if (!isBackup(input)) {
            throw new MalformedException("it does not begin with '" + NAME.strip() + "'");
        }
    }

    /** Later formats end with this checksum too, so damage is not taken for a later format. */
    private void checkSum() throws IOException, MalformedException {
        MessageDigest digest = Hash.newDigest();
        for (long offset = 0; offset < end; offset += BLOCK) {
            Bytes block = read(new Part(offset, (int) Math.min(BLOCK, end - offset)));
            digest.update(block.backingArray(), block.backingOffset(), block.length());
        }
        if (!Bytes.wrap(digest.digest()).equals(read(new Part(end, Hash.LENGTH)))) {
            throw new MalformedException(
                    "its " + channel.size() + " bytes do not match their checksum, so it was changed or cut short");
        }
        if (!List.of(FIRST_TITLE, SECOND_TITLE, TITLE).contains(read(new Part(0, TITLE.length())))) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_VERSION,
                    file + " was written by a later release. Nothing was written",
                    "the release that wrote it");
        }
    }

    private Part next(int most) throws IOException, MalformedException {
        int length = new ByteReader(read(new Part(at, 4))).u32();
        Part part = new Part(at + 4, length);
        if (length < 1 || length > most || part.offset() + length > end) {
            throw new MalformedException("a part of " + Integer.toUnsignedString(length) + " bytes at offset " + at);
        }
        at = part.offset() + length;
        return part;
    }

    private Bytes read(Part part) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(part.length());
        while (content.hasRemaining()) {
            if (channel.read(content, part.offset() + content.position()) < 0) {
                throw damaged(file, "it became shorter while it was read");
            }
        }
        return Bytes.wrap(content.array());
    }

    public Path name() {
        return file;
    }

    public long bytes() {
        return end + Hash.LENGTH;
    }

    public BackupHead head() {
        return head;
    }

    /** The configuration of the head, without the groups that were removed during the backup. */
    public Configuration configuration() {
        Configuration first = head.configuration();
        return first.withoutGroups(
                first.groups().stream()
                        .filter(group -> !groups.containsKey(group.id()))
                        .toList(),
                0);
    }

    public SnapshotId snapshot(int group) {
        return parts(group).id();
    }

    public Bytes manifest(int group) throws IOException {
        return read(parts(group).manifest());
    }

    public SchemaEntries schema(int group) throws IOException, MalformedException {
        Part schema = parts(group).schema();
        return schema == null ? SchemaEntries.NONE : SchemaEntries.decode(read(schema));
    }

    /** From {@link SnapshotId#chunks} on, a piece of the durable store. */
    public Bytes chunk(int group, int number) throws IOException {
        return read(parts(group).chunks().get(number));
    }

    private Parts parts(int group) {
        return Objects.requireNonNull(groups.get(group), "no such group");
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
