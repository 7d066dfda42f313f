package io.concordat.engine.internal.snapshot;

import io.concordat.api.Changes;
import io.concordat.api.Changes.Change;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.feed.internal.FeedBatch;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;

/**
 * The changes that a member kept for listeners at its orderly stop. A start from the saved state executes nothing
 * again, so it takes them from here. Waiting for the listeners would not do: one may be in another process, or may
 * have been closed just before its node. Blocks.
 *
 * <p>The files are numbered from 0. They are named like those of {@link LastChanges}, so that an earlier release
 * deletes them too, with the values in them.
 *
 * <pre>
 * file   "concordat/changes/1\n", {1, batch}, 0, u64 last change before all files, u8 more files, u32 CRC32C
 * batch  u64 index, u64 cluster time, list of sized command and sized reply, u8 changed without a command
 * </pre>
 */
public final class SavedChanges {
    private static final Logger LOG = Logs.of(SavedChanges.class);
    private static final Bytes MAGIC = Bytes.utf8("concordat/changes/1\n");

    /** A file ends with the batch that passes this size. */
    private static final int FILE_BYTES = 1 << 20;

    private static final int MOST_FILE_BYTES = 256 << 20;
    private static final int TRAILER_BYTES = Long.BYTES + 1 + Integer.BYTES;

    private final SnapshotFolder folder;
    private final long savedIndex;
    private final String owner;

    SavedChanges(SnapshotFolder folder, Manifest saved) {
        this.folder = folder;
        this.savedIndex = saved.index();
        this.owner = owner(saved);
    }

    static String owner(Manifest saved) {
        return "saved-" + saved.file();
    }

    private String file(int number) {
        return "changed-" + number + "-in-" + owner;
    }

    /** Leaves out the changes up to {@code markedIndex}, as a replay does: their values may have been erased. */
    public void write(ChangeFeed feed, long markedIndex) throws IOException {
        if (areComplete()) {
            return; // an earlier stop has saved the same state
        }
        // What such a stop has left must not continue the new files if this one is cut short.
        for (String file : folder.list()) {
            if (file.endsWith("-in-" + owner)) {
                folder.delete(file);
            }
        }
        folder.syncNames();
        Writing files = new Writing(markedIndex);
        try {
            feed.copyTo(files);
            files.endFile(false);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        folder.syncNames();
    }

    public boolean areComplete() {
        return read(before -> {}, batch -> {});
    }

    /** {@code feed} has just restarted from the saved state. It stays as it is unless all files are intact. */
    public void restore(ChangeFeed feed) {
        long lastChange = feed.lastChange();
        if (!read(feed::restarted, batch -> feed.applied(batch.changes(), batch.withoutCommand()))) {
            feed.restarted(savedIndex, lastChange);
        }
        feed.passed(savedIndex);
    }

    private boolean read(LongConsumer beginsAfter, Consumer<FeedBatch> batches) {
        try {
            boolean more = true;
            for (int number = 0; more; number++) {
                Bytes content = folder.read(file(number), MOST_FILE_BYTES);
                ByteReader whole = new ByteReader(content);
                ByteReader in = new ByteReader(whole.raw(Math.max(0, content.length() - TRAILER_BYTES)));
                long before = whole.u64();
                more = whole.flag();
                if (whole.u32() != RecordFormat.crc(content.slice(0, content.length() - Integer.BYTES))
                        || !in.raw(MAGIC.length()).equals(MAGIC)) {
                    throw new MalformedException(file(number) + " is damaged");
                }
                if (number == 0) {
                    beginsAfter.accept(before);
                }
                while (in.flag()) {
                    Changes batch = new Changes(in.u64(), in.u64(), in.list(2 * Integer.BYTES, SavedChanges::change));
                    batches.accept(new FeedBatch(batch, in.flag()));
                }
            }
            return true;
        } catch (IOException | MalformedException e) {
            LOG.debug("the changes of the last stop cannot be read: {}", e.toString());
            return false;
        }
    }

    private static Change change(ByteReader in) throws MalformedException {
        return new Change(
                in.sized(in.remaining()).compact(), in.sized(in.remaining()).compact());
    }

    private final class Writing implements Changes.Listener {
        private final long markedIndex;
        private ByteWriter out = newFile();
        private int number;
        private long before;
        private long withoutCommand;

        Writing(long markedIndex) {
            this.markedIndex = markedIndex;
        }

        private static ByteWriter newFile() {
            return new ByteWriter(1_024).raw(MAGIC);
        }

        @Override
        public void gap(long index) {
            before = index;
        }

        @Override
        public void changedWithoutCommand(long index) {
            withoutCommand = index;
        }

        @Override
        public void applied(Changes batch) {
            if (batch.index() <= markedIndex) {
                before = batch.index();
                return;
            }
            out.flag(true).u64(batch.index()).u64(batch.clusterNanos());
            out.list(batch.changes(), (change, to) -> to.sized(change.command()).sized(change.reply()));
            out.flag(withoutCommand == batch.index());
            if (out.size() >= FILE_BYTES) {
                endFile(true);
            }
        }

        void endFile(boolean more) {
            Bytes content = out.flag(false).u64(before).flag(more).toBytes();
            Bytes checksum =
                    new ByteWriter(Integer.BYTES).u32(RecordFormat.crc(content)).toBytes();
            out = newFile();
            try {
                folder.write(file(number), Bytes.concat(content, checksum));
                folder.sync(file(number++));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
