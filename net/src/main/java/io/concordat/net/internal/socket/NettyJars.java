package io.concordat.net.internal.socket;

import io.concordat.platform.internal.LibraryJar;
import java.util.Comparator;
import java.util.List;

/** The jars of Netty that the program's build has chosen. A merged jar shows none. */
record NettyJars(List<LibraryJar> all) {
    /** Warns if they mix 4.1 and 4.2. */
    static NettyJars inspect(ClassLoader loader) {
        List<LibraryJar> all = LibraryJar.containing("META-INF/io.netty.versions.properties", loader).stream()
                .filter(jar ->
                        jar.artifact().startsWith("netty-") && jar.version().startsWith("4."))
                .toList();
        // Without a fitting epoll, the transport uses the JDK's selector.
        List<LibraryJar> needed = all.stream()
                .filter(jar -> !isEpoll(jar))
                .sorted(Comparator.comparingInt(LibraryJar::minor).reversed())
                .toList();
        if (needed.stream().map(LibraryJar::minor).distinct().count() > 1) {
            LibraryJar.warnOfClash(
                    needed,
                    "A member's HTTP port, and other libraries that use Netty, may drop their connections.",
                    "io.netty",
                    new LibraryJar("netty-bom", needed.get(0).version()));
        }
        return new NettyJars(all);
    }

    /** Native code must not be loaded into the classes of another version. */
    boolean epollHasOneVersion() {
        return all.stream()
                        .filter(NettyJars::isEpoll)
                        .map(LibraryJar::version)
                        .distinct()
                        .count()
                <= 1;
    }

    private static boolean isEpoll(LibraryJar jar) {
        return jar.artifact().endsWith("-epoll");
    }
}
