package io.concordat.storage.internal.store;

import io.concordat.api.DurableStore;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.state.store.ProgressStream;
import io.concordat.engine.internal.state.store.StoreContent;
import io.concordat.engine.internal.state.store.StoreEntries;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.storage.internal.files.DataFiles;
import io.concordat.storage.internal.files.NativeLibrary;
import io.concordat.storage.internal.files.NativePath;
import io.concordat.storage.internal.files.Volume;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoints in the stores of a stopped member. It changes no byte, so it opens no {@link StoreDirectory}, which
 * would replace the working database. A checkpoint's name has its owner, so the folders may have any names.
 */
public final class StoppedStores {
    private final Path data;
    private final List<Path> places;
    private @Nullable Map<String, Path> checkpoints;

    /** {@code elsewhere}: a directory of stores, or one store, to read besides those in {@code data}. */
    public StoppedStores(Path data, @Nullable Path elsewhere) throws StorageException {
        if (elsewhere != null && !Files.isDirectory(elsewhere)) {
            throw new StorageException(
                    ErrorCode.USAGE,
                    Advice.with(
                            "there is no directory " + elsewhere,
                            "Name the directory that the member's program passes to RocksDbStores."));
        }
        this.data = data;
        this.places = Stream.concat(Stream.ofNullable(elsewhere), Stream.of(data.resolve(DataFiles.STORES)))
                .toList();
    }

    /** The folder of a checkpoint; null if no store has it. */
    public @Nullable Path find(String checkpoint) throws IOException {
        if (checkpoints == null) {
            checkpoints = listAll();
            if (!checkpoints.isEmpty()) {
                NativeLibrary.loadForReading(data);
            }
        }
        return checkpoints.get(checkpoint);
    }

    /** The folders of all checkpoints, by name. */
    public Map<String, Path> listAll() throws IOException {
        Map<String, Path> all = new HashMap<>();
        for (Path place : places) {
            for (Path store : isStore(place) ? List.of(place) : in(place)) {
                list(store.resolve("checkpoints"))
                        .forEach(each -> all.putIfAbsent(String.valueOf(each.getFileName()), each));
            }
        }
        return all;
    }

    /** The stores in a directory. {@link Volume#list} would skip that of a group whose name begins with a dot. */
    public static List<Path> in(Path directory) throws IOException {
        try (Stream<Path> entries = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return entries.filter(StoppedStores::isStore).sorted().toList();
        }
    }

    private static boolean isStore(Path folder) {
        return Files.isRegularFile(folder.resolve(StoreLock.FILE));
    }

    private static List<Path> list(Path folder) throws IOException {
        return Files.isDirectory(folder) ? Volume.list(folder) : List.of();
    }

    /** The content of a checkpoint. */
    public static InputStream read(Path checkpoint) throws IOException {
        NativePath name = NativePath.of(checkpoint);
        try {
            return new FilterInputStream(new StoreContent(open(checkpoint, name))) {
                @Override
                public void close() throws IOException {
                    try (name) {
                        super.close();
                    }
                }
            };
        } catch (IOException e) {
            name.close();
            throw e;
        }
    }

    /** Whether the entries of a checkpoint, and the summary that it notes, give {@code agreed}. Throws for damage. */
    public static boolean matches(Path checkpoint, DurableStore.Summary agreed, IntConsumer percent)
            throws IOException {
        try (NativePath name = NativePath.of(checkpoint);
                RocksDatabase saved = open(checkpoint, name)) {
            boolean entries =
                    StoreEntries.match(new ProgressStream(new StoreContent(saved), agreed.bytes(), percent), agreed);
            saved.verifyTables();
            return entries && StoreDirectory.totals(checkpoint).summary().equals(agreed);
        }
    }

    private static RocksDatabase open(Path checkpoint, NativePath name) throws IOException {
        return new RocksDatabase(StoreDirectory.verified(checkpoint), name.name(), RocksDatabase.Mode.READ);
    }
}
