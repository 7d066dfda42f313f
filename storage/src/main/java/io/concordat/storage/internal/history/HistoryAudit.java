package io.concordat.storage.internal.history;

import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds damage in the files of a history. They hold no commit certificates, so intact ones are still unproved. */
public final class HistoryAudit {
    private HistoryAudit() {}

    /** {@code cutShort}: the file ends too early. It is never synced, so a power cut can cause that. */
    public record Damage(Path file, long offset, String record, String what, boolean cutShort) {}

    /** The first damage in each file. */
    public static List<Damage> of(Path data, Bytes cluster) throws IOException {
        Path folder = data.resolve(EntryFile.FOLDER);
        List<Path> paths = new ArrayList<>(EntryFile.list(folder));
        paths.addAll(EntryFile.listAside(folder));
        List<Damage> found = new ArrayList<>();
        for (Path path : paths) {
            try {
                EntryFile file = EntryFile.read(path, cluster);
                Damage damage = file == null ? null : inEntries(file);
                if (damage != null) {
                    found.add(damage);
                }
            } catch (MalformedException e) {
                found.add(new Damage(path, 0, "history header", String.valueOf(e.getMessage()), false));
            }
        }
        return found;
    }

    private static @Nullable Damage inEntries(EntryFile file) throws IOException, MalformedException {
        try (EntryCursor cursor = new EntryCursor(file)) {
            Hash previous = null;
            for (long index = file.indexes().first(); index <= file.indexes().last(); index++) {
                long offset = cursor.offset();
                try {
                    previous = checked(cursor.next(), index, previous, file);
                } catch (MalformedException e) {
                    boolean cutShort = cursor.cutShortAt(offset);
                    String what = cutShort ? "its end is missing" : String.valueOf(e.getMessage());
                    return new Damage(file.path(), offset, "history entry " + index, what, cutShort);
                }
            }
            return null;
        }
    }

    /** Returns the hash of the entry. */
    private static Hash checked(@Nullable LogEntry entry, long index, @Nullable Hash previous, EntryFile file)
            throws MalformedException {
        if (entry == null || entry.index() != index) {
            throw new MalformedException("it is damaged");
        }
        if (!entry.batch().intact()) {
            throw new MalformedException("a payload differs from its digest");
        }
        if (previous != null
                && !LogChain.link(previous, entry.term(), entry.batch().digest(file.context()))
                        .equals(entry.hash())) {
            throw new MalformedException("its hash does not continue the chain");
        }
        return entry.hash();
    }
}
