package io.concordat.files;

import io.concordat.files.PathTarget.Kind;
import io.concordat.platform.internal.Owner;
import io.concordat.platform.internal.PortableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory that a user has named for a command to fill. It is created with its parents, at the end of its links. If
 * the command fails or a signal ends it, all that it has created is removed, so it can be repeated. Confined to the
 * thread that fills it.
 */
public final class OutputDirectory implements Closeable {
    /** Locked while the directory is filled: of two commands, the one that fails must not remove the other's files. */
    private static final String CLAIM = ".concordat-filling";

    /** An empty directory may hold mount points, down to {@code node-1/data/lost+found}. */
    private static final int DEPTH = 3;

    private static final long REMOVAL_SECONDS = 10;

    private final Path name;
    private final Thread writer = Thread.currentThread();
    private final Runnable removal = this::interruptWriter;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final List<Path> created = new ArrayList<>();
    private final Set<Path> found = new HashSet<>();
    private @Nullable FileChannel claim;
    private boolean kept;

    /** Writes the content. */
    public interface Filler<T> {
        T fill() throws IOException;
    }

    private OutputDirectory(Path name) {
        this.name = name;
    }

    /** Keeps the directory if {@code filler} returns. */
    public static <T> T fill(Path name, Filler<T> filler) throws IOException {
        try (OutputDirectory directory = create(name)) {
            T result = filler.fill();
            directory.keep(true);
            return result;
        } catch (IOException e) {
            // The JDK names no file when a write fails.
            throw e.getClass() == IOException.class
                    ? new IOException("cannot write " + name + ": " + FileErrors.reason(e), e)
                    : e;
        }
    }

    /** Fails unless the directory can be written. The caller has checked that it is new or empty, if it must be. */
    public static OutputDirectory create(Path name) throws IOException {
        OutputDirectory directory = new OutputDirectory(name);
        try {
            if (!Unfinished.begin(directory.removal)) {
                throw new InterruptedIOException("the process is ending");
            }
            directory.createWithParents(name);
            directory.claim();
            return directory;
        } catch (IOException | RuntimeException e) {
            directory.close();
            if (e instanceof FileSystemException refused) {
                throw FileErrors.about(name, refused);
            }
            throw e;
        }
    }

    /** Where {@code name} is created: itself, unless it or a parent is a link to something that does not exist yet. */
    public static Path location(Path name) throws IOException {
        Path parent = name.getParent();
        if (Files.exists(name)) {
            return name;
        }
        if (Files.isSymbolicLink(name)) {
            return location(PathTarget.of(name).path());
        }
        return parent == null ? name : location(parent).resolve(name.getName(name.getNameCount() - 1));
    }

    private void createWithParents(Path directory) throws IOException {
        PathTarget target = PathTarget.of(directory);
        if (target.kind() == Kind.NOTHING) {
            createWithParents(PathTarget.directoryOf(target.path()));
            // A name such as new/. exists as soon as its parent does.
            if (!Files.isDirectory(target.path())) {
                created.add(0, Files.createDirectory(target.path()));
                Owner.inheritWithinCluster(target.path());
                target.syncName();
            }
        } else if (target.kind() != Kind.DIRECTORY) {
            throw ConfigRefused.usage(directory + " is not a directory", "a new or empty directory");
        }
    }

    private void claim() throws IOException {
        FileChannel file = FileChannel.open(name.resolve(CLAIM), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (isLockedByAnother(file)) {
                throw ConfigRefused.usage("another command is writing " + name, "a new or empty directory");
            }
            remember(name, DEPTH);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
        claim = file;
    }

    private static boolean isLockedByAnother(FileChannel file) {
        try {
            return file.tryLock() == null;
        } catch (OverlappingFileLockException inThisProcess) {
            return true;
        } catch (IOException noLocksOnThisFileSystem) {
            return false;
        }
    }

    private void remember(Path directory, int depth) throws IOException {
        for (Path entry : list(directory)) {
            found.add(entry);
            if (depth > 1 && mayBeFilled(entry)) {
                remember(entry, depth - 1);
            }
        }
    }

    /** What is hidden or not readable belongs to someone else. */
    private static boolean mayBeFilled(Path entry) {
        return Files.isDirectory(entry)
                && Files.isReadable(entry)
                && !String.valueOf(entry.getFileName()).startsWith(".");
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /** Whether the content stays when this is closed, or when a signal ends the process. At first it does not. */
    public synchronized void keep(boolean content) {
        kept = content;
    }

    /** The writer removes the files itself: it would create new ones while another thread removed them. */
    private void interruptWriter() {
        synchronized (this) {
            if (kept) {
                return;
            }
            writer.interrupt();
        }
        try {
            boolean unused = closed.await(REMOVAL_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        try {
            try (FileChannel held = claim) {
                if (held != null && !kept) {
                    for (Path entry : newEntries(name, DEPTH)) {
                        removeTree(entry);
                    }
                } else if (held != null && Owner.of(name).isAnotherUser()) {
                    newEntries(name, DEPTH).forEach(Owner.of(name)::giveTree);
                }
                if (held != null) {
                    PortableFiles.deleteIfExists(name.resolve(CLAIM));
                }
            }
            // The claim is closed first, because Windows may list a deleted file until then.
            for (Path directory : kept ? List.<Path>of() : created) {
                if (list(directory).isEmpty()) {
                    PortableFiles.delete(directory);
                }
            }
        } finally {
            claim = null;
            created.clear();
            Unfinished.end(removal);
            closed.countDown();
        }
    }

    private List<Path> newEntries(Path directory, int depth) throws IOException {
        List<Path> added = new ArrayList<>();
        for (Path entry : list(directory)) {
            if (!found.contains(entry)) {
                added.add(entry);
            } else if (depth > 1 && mayBeFilled(entry)) {
                added.addAll(newEntries(entry, depth - 1));
            }
        }
        return added;
    }

    private static void removeTree(Path top) throws IOException {
        if (Files.isDirectory(top, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : list(top)) {
                removeTree(entry);
            }
        }
        PortableFiles.delete(top);
    }
}
