package io.concordat.acceptance.operator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What closed members and clients must not leave behind: threads, descriptors and unfinished files. */
final class Leaks {
    private static final Pattern THREADS_OF_THE_JVM = Pattern.compile(
            "process reaper.*|Cleaner-\\d+|Native reference.*|ForkJoinPool.common.*|CompletableFutureDelay.*");
    private static final Pattern UNFINISHED = Pattern.compile("(incoming|restored|pending)-.*|.*\\.(tmp|part|scratch)");

    /** The JDK keeps a pair of sockets from its first use of the network. */
    private static final int SOCKETS_OF_THE_JVM = 2;

    private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
    private final int socketsBefore = descriptors("socket:").size();

    Leaks() throws IOException {}

    /** Empty if nothing is left in this process or below {@code work}. */
    List<String> find(Path work) throws IOException {
        List<String> found = new ArrayList<>(openBelow(work));
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !threadsBefore.contains(thread))
                .map(Thread::getName)
                .filter(THREADS_OF_THE_JVM.asMatchPredicate().negate())
                .forEach(name -> found.add("the thread " + name));
        int sockets = descriptors("socket:").size() - socketsBefore - SOCKETS_OF_THE_JVM;
        if (sockets > 0) {
            found.add(sockets + " sockets");
        }
        try (Stream<Path> files = Files.walk(work)) {
            files.filter(file ->
                            UNFINISHED.matcher(file.getFileName().toString()).matches())
                    .map(Path::toString)
                    .filter(file -> !file.contains("before-recovery"))
                    .forEach(found::add);
        }
        return found;
    }

    static List<String> openBelow(Path folder) throws IOException {
        return descriptors(folder + "/");
    }

    private static List<String> descriptors(String prefix) throws IOException {
        try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
            return all.map(Leaks::target)
                    .filter(target -> target.startsWith(prefix))
                    .toList();
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }
}
