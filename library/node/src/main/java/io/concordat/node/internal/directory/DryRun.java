package io.concordat.node.internal.directory;

import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.files.FileErrors;
import io.concordat.platform.internal.PartialFile;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the changes of files that follow a point of no return, without making them. The caller names them in their
 * order. A {@link StorageException} names the obstacle and its cure.
 */
public final class DryRun {
    private static final long BLOCK = 4 << 10;
    private static final long MIB = 1 << 20;

    private final Set<String> mountPoints = mountPoints();
    private final Map<Path, Place> places = new HashMap<>();
    private final Map<Object, Space> volumes = new LinkedHashMap<>();

    /** A writable directory. A rename cannot leave its mount, even for another mount of the same volume. */
    private record Place(Path real, String mount, Space space) {}

    /** How many more bytes a volume would hold than it does now. */
    private static final class Space {
        final Path directory;
        long growth;
        long peak;

        Space(Path directory) {
            this.directory = directory;
        }

        void add(long bytes) {
            growth += bytes;
            peak = Math.max(peak, growth);
        }
    }

    /** {@code file} is created with its directories, or replaced. */
    public void write(Path file, long bytes) throws IOException {
        placeOf(file).space().add(inBlocks(bytes));
    }

    void move(Path file, Path target) throws IOException {
        Place from = placeOf(file);
        Place to = placeOf(target);
        if (!from.space().equals(to.space()) || !from.mount().equals(to.mount())) {
            if (!Files.isReadable(file)) {
                throw denied(file, "read");
            }
            long bytes = inBlocks(Files.size(file));
            // The copy replaces one that was interrupted.
            to.space().add(bytes - new File(target + PartialFile.ENDING).length());
            from.space().add(-bytes);
        }
    }

    /** A file or a whole folder gets another name on its volume. */
    void rename(Path entry, Path target) throws IOException {
        placeOf(target);
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                && mountPoints.contains(place(entry.toAbsolutePath()).real().toString())) {
            throw obstacle(
                    entry + " is mounted, so it cannot be moved", "Mount it elsewhere, and put a link in its place.");
        }
    }

    /** If the changes so far take noticeable space from the volume of {@code directory}, they must leave this much. */
    void keepFree(Path directory, long bytes) throws IOException {
        Space space = place(directory.toAbsolutePath()).space();
        if (space.growth > MIB) {
            space.peak = Math.max(space.peak, space.growth + bytes);
        }
    }

    /** Ends the check. {@code cure} is the advice for a volume that is too small. */
    public void requireSpace(String cure) throws StorageException {
        for (Space space : volumes.values()) {
            File volume = space.directory.toFile();
            long free = volume.getUsableSpace();
            // Some file systems report no sizes.
            if (volume.getTotalSpace() > 0 && free < space.peak) {
                throw obstacle(
                        "the volume of " + volume + " has " + free / MIB + " MiB of free space, but needs "
                                + (space.peak + MIB - 1) / MIB + " MiB",
                        cure);
            }
        }
    }

    private Place placeOf(Path file) throws IOException {
        Place place = place(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
            throw obstacle(file + " is a directory, and not a file", "Move it away.");
        }
        if (mountPoints.contains(place.real() + "/" + file.getFileName())) {
            throw obstacle(file + " is mounted, so it cannot be replaced", "Unmount it, and put a copy in its place.");
        }
        return place;
    }

    private Place place(Path directory) throws IOException {
        Place place = places.get(directory);
        if (place == null) {
            place = Files.exists(directory, LinkOption.NOFOLLOW_LINKS) ? existing(directory) : created(directory);
            places.put(directory, place);
        }
        return place;
    }

    private Place created(Path directory) throws IOException {
        Place parent = placeOf(directory);
        parent.space().add(BLOCK);
        return new Place(parent.real().resolve(directory.getFileName()), parent.mount(), parent.space());
    }

    private Place existing(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw obstacle(directory + " is not a directory", "Move it away.");
        }
        if (!Files.isWritable(directory) || !Files.isReadable(directory)) {
            throw denied(directory, "changed");
        }
        Path real = directory.toRealPath();
        Object device = real.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? Files.getAttribute(real, "unix:dev")
                : Files.getFileStore(real);
        String mount = Stream.iterate(real, Objects::nonNull, Path::getParent)
                .map(Path::toString)
                .filter(mountPoints::contains)
                .findFirst()
                .orElse("");
        return new Place(real, mount, volumes.computeIfAbsent(device, unused -> new Space(directory)));
    }

    /** Containers often get single files as mounts. Java cannot detect those, but Linux lists them. */
    private static Set<String> mountPoints() {
        try {
            return new String(Files.readAllBytes(Path.of("/proc/self/mounts")), StandardCharsets.UTF_8)
                    .lines()
                    .flatMap(line -> Stream.of(line.split(" ", 3)).skip(1).limit(1))
                    .map(point -> point.replace("\\040", " "))
                    .collect(Collectors.toSet());
        } catch (IOException notLinux) {
            return Set.of();
        }
    }

    private static long inBlocks(long bytes) {
        return (bytes / BLOCK + 1) * BLOCK;
    }

    private static StorageException denied(Path path, String use) {
        return obstacle(
                path + " cannot be " + use + FileErrors.ownership(new AccessDeniedException(path.toString())),
                "Give this user access to it, or use sudo. If its volume is read-only, mount it for writing.");
    }

    private static StorageException obstacle(String cause, String cure) {
        return new StorageException(ErrorCode.STORAGE_FAILED, Advice.with(cause, cure));
    }
}
