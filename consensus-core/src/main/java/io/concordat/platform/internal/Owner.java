package io.concordat.platform.internal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The user in whose directory root works. Operators use sudo, because only the user of the service may open a member's
 * directory. What root creates there must pass to that user, or the service could not use it afterwards.
 *
 * <p>Only files of root change their owner, and never the target of a link. Nothing here fails: where the file system
 * or a container forbids the change, the file stays with root. For other users than root, all methods do nothing.
 */
public final class Owner {
    private static final int ROOT = 0;
    private static final boolean RUNS_AS_ROOT = "root".equals(System.getProperty("user.name"));
    private static final Owner NONE = new Owner(ROOT, ROOT);
    private static final String USER = "unix:uid";
    private static final String GROUP = "unix:gid";
    private static final String MODE = "unix:mode";

    private final int user;
    private final int group;

    private Owner(int user, int group) {
        this.user = user;
        this.group = group;
    }

    /** The owner of the first of {@code paths} that exists and does not belong to root. */
    public static Owner of(Path... paths) {
        return RUNS_AS_ROOT
                ? Stream.of(paths)
                        .map(Owner::read)
                        .filter(Owner::isAnotherUser)
                        .findFirst()
                        .orElse(NONE)
                : NONE;
    }

    private static Owner read(Path path) {
        try {
            return new Owner((int) Files.getAttribute(path, USER), (int) Files.getAttribute(path, GROUP));
        } catch (IOException | UnsupportedOperationException missingOrNotUnix) {
            return NONE;
        }
    }

    /** Gives {@code created} to the owner of its directory, which is that of a member or a client. */
    public static void inherit(Path created) {
        of(created.toAbsolutePath().resolveSibling("")).give(created);
    }

    /**
     * As {@link #inherit}, for a directory that may be anywhere. Unless it is below a {@code cluster.toml}, it stays
     * with root: a cluster that root creates in somebody's home must not show its keys to that user.
     */
    public static void inheritWithinCluster(Path created) {
        if (RUNS_AS_ROOT
                && Stream.iterate(created.toAbsolutePath().normalize(), Objects::nonNull, Path::getParent)
                        .anyMatch(above -> Files.exists(above.resolve("cluster.toml")))) {
            inherit(created);
        }
    }

    /** As {@link Files#createDirectories}, with {@link #inheritWithinCluster} for each new one, from the top down. */
    public static void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Path parent = directory.getParent();
            if (parent != null && Files.notExists(parent)) {
                createDirectories(parent);
            }
            inheritWithinCluster(Files.createDirectories(directory));
        }
    }

    /**
     * Keeps a file readable when root replaces it, whatever root's umask is. Root may own the top of a volume, or the
     * file itself, which the service then reads through its group or mode.
     */
    static void keepAccess(Path old, Path replacement) {
        of(old).give(replacement);
        try {
            if (RUNS_AS_ROOT && (int) Files.getAttribute(replacement, USER, NOFOLLOW_LINKS) == ROOT) {
                Files.setAttribute(replacement, GROUP, Files.getAttribute(old, GROUP), NOFOLLOW_LINKS);
                int readers = (int) Files.getAttribute(old, MODE) & 0444;
                Files.setAttribute(
                        replacement, MODE, (int) Files.getAttribute(replacement, MODE) | readers, NOFOLLOW_LINKS);
            }
        } catch (IOException | UnsupportedOperationException newOrNotPermitted) {
            // As in give.
        }
    }

    /** Gives the content of {@code directory} to its owner. This also covers the files that RocksDB has created. */
    public static void inheritAllIn(Path directory) {
        of(directory).giveContent(directory);
    }

    /** Whether this process runs as root, and the owner is somebody else. */
    public boolean isAnotherUser() {
        return user != ROOT;
    }

    /** It does not open the file, so the locks of this process stay. */
    public void give(Path path) {
        try {
            if (isAnotherUser() && (int) Files.getAttribute(path, USER, NOFOLLOW_LINKS) == ROOT) {
                Files.setAttribute(path, GROUP, group, NOFOLLOW_LINKS);
                Files.setAttribute(path, USER, user, NOFOLLOW_LINKS);
            }
        } catch (IOException goneOrNotPermitted) {
            // If the owner is denied access later, that error names both users.
        }
    }

    public void giveTree(Path top) {
        if (Files.isDirectory(top, NOFOLLOW_LINKS)) {
            giveContent(top);
        }
        give(top);
    }

    private void giveContent(Path directory) {
        if (isAnotherUser()) {
            try (Stream<Path> entries = Files.list(directory)) {
                entries.filter(entry -> !staysWithRoot(entry)).forEach(this::giveTree);
            } catch (IOException | UncheckedIOException goneOrNotPermitted) {
                // As in give.
            }
        }
    }

    /** Hidden entries belong to the platform, or hold native code that root loads. */
    private static boolean staysWithRoot(Path entry) {
        return String.valueOf(entry.getFileName()).startsWith(".") || entry.endsWith("lost+found");
    }
}
