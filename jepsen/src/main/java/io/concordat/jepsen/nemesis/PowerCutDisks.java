package io.concordat.jepsen.nemesis;

import io.concordat.files.NodeFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A file system for each node's data, in a file, whose power can be cut: the kernel then drops what was not synced
 * (EXT4_IOC_SHUTDOWN without flushing the journal).
 */
final class PowerCutDisks implements AutoCloseable {
    private static final long IMAGE_BYTES = 1L << 30;
    private static final long UNMOUNT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final String SHUTDOWN =
            "for my $path (@ARGV) { my $d; open($d, '<', $path) or die qq($path: $!); push(@open, $d) }"
                    + " for (@open) { my $how = pack('L', 2); ioctl($_, 0x8004587d, $how) or die qq(shutdown: $!) }";

    private final List<Path> mounts = new ArrayList<>();

    /** Why it does not work here, found by trying it; empty when it works. */
    static Optional<String> missing(HostCapabilities machine) {
        if (!machine.root()) {
            return Optional.of("mounting a file system needs root");
        }
        Optional<String> program = machine.needs("mkfs.ext4", "mount", "umount", "perl");
        if (program.isPresent()) {
            return program;
        }
        try {
            Path scratch = Files.createTempDirectory("concordat-probe");
            Path data = Files.createDirectory(scratch.resolve("data"));
            try (PowerCutDisks disks = new PowerCutDisks()) {
                disks.mount(data);
                Files.writeString(data.resolve("file"), "text");
                disks.cut(List.of(data));
                disks.mountAgain(data);
            } finally {
                HostCapabilities.run("rm", "-rf", scratch.toString());
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("a trial failed: " + e.getMessage());
        }
    }

    /** Puts a file system under a directory, and what was in the directory on it. */
    void mount(Path data) throws IOException {
        Path image = image(data);
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(IMAGE_BYTES);
        }
        HostCapabilities.run("mkfs.ext4", "-q", "-F", image.toString());
        Path before = data.resolveSibling(NodeFile.DATA + ".before");
        Files.move(data, before, StandardCopyOption.ATOMIC_MOVE);
        Files.createDirectory(data);
        HostCapabilities.run("mount", "-o", "loop", image.toString(), data.toString());
        mounts.add(data);
        HostCapabilities.run("cp", "-a", before + "/.", data + "/");
        HostCapabilities.run("sync", "-f", data.toString());
        HostCapabilities.run("rm", "-rf", before.toString());
    }

    private static Path image(Path data) {
        return data.resolveSibling(NodeFile.DATA + ".img");
    }

    /** From now on nothing is written to these disks. */
    void cut(List<Path> data) throws IOException {
        List<String> command = new ArrayList<>(List.of("perl", "-e", SHUTDOWN));
        data.forEach(path -> command.add(path.toString()));
        HostCapabilities.run(command);
    }

    /** Mounts a disk with what was synced. Processes that had files open on it were killed, but may still be ending. */
    void mountAgain(Path data) throws IOException {
        long deadline = System.nanoTime() + UNMOUNT_NANOS;
        while (true) {
            try {
                HostCapabilities.run("umount", data.toString());
                break;
            } catch (IOException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
        HostCapabilities.run("mount", "-o", "loop", image(data).toString(), data.toString());
    }

    @Override
    public void close() throws IOException {
        for (Path mount : mounts) {
            try {
                HostCapabilities.run("umount", mount.toString());
            } catch (IOException e) {
                HostCapabilities.run("umount", "-l", mount.toString());
            }
            Files.deleteIfExists(image(mount));
        }
        mounts.clear();
    }
}
