package io.concordat.node.internal.process;

import io.concordat.files.NodeFile;
import io.concordat.storage.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Finds the process of a node by the lock on its data directory. The name of a process changes with an update of the
 * JDK, and its start time with a step of the clock.
 */
public final class DirectoryHolder {
    private DirectoryHolder() {}

    /** Another process that runs the node at {@code home}, if it is visible from here. */
    public static Optional<ProcessHandle> of(Path home) {
        OptionalLong holder = pid(home);
        try {
            // If the data was removed under a node, only its pid file is left.
            long pid = holder.isPresent()
                    ? holder.getAsLong()
                    : Long.parseLong(Files.readString(home.resolve("pid")).strip());
            return ProcessHandle.of(pid)
                    .filter(process -> pid > 0 && !process.equals(ProcessHandle.current()) && runs(process))
                    .filter(process -> hasLockOpen(process, home).orElse(holder.isPresent()));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    public static OptionalLong pid(Path home) {
        try {
            return DataDirectory.holder(home.resolve(NodeFile.DATA));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * A pid that was written in a container names another process here. Empty if the open files are not visible: on
     * other systems than Linux, and while the process ends.
     */
    private static Optional<Boolean> hasLockOpen(ProcessHandle process, Path home) {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
            return descriptors.map(descriptor -> isLock(descriptor, home)).reduce(Boolean::logicalOr);
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    private static boolean isLock(Path descriptor, Path home) {
        try {
            Path file = Files.readSymbolicLink(descriptor);
            return (file.endsWith("LOCK") || file.endsWith("LOCK (deleted)"))
                    && (file.startsWith(home.toRealPath())
                            || Files.isSameFile(
                                    descriptor, home.resolve(NodeFile.DATA).resolve("LOCK")));
        } catch (IOException e) {
            return false;
        }
    }

    /** In a container without an init, a process that has ended may remain as a zombie. */
    public static boolean runs(ProcessHandle process) {
        if (!process.isAlive()) {
            return false;
        }
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1);
            int state = stat.lastIndexOf(')') + 2;
            return state >= stat.length() || "ZX".indexOf(stat.charAt(state)) < 0 || threadsLeft(process);
        } catch (IOException | UncheckedIOException e) {
            // Gone this moment, or no Linux.
            return process.isAlive();
        }
    }

    /**
     * The last thread of a killed process closes its files, which releases the lock on the directory.
     */
    private static boolean threadsLeft(ProcessHandle process) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            return threads.count() > 1;
        }
    }
}
