package io.concordat.node.internal.launch;

import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.settings.ReplaySettings;
import io.concordat.config.Settings;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.directory.NodeHomes;
import io.concordat.node.internal.launch.NodeMain.LogRotation;
import io.concordat.node.internal.process.CompilerOptions;
import io.concordat.node.internal.process.DirectoryHolder;
import io.concordat.node.internal.process.HugePages;
import io.concordat.platform.internal.Owner;
import io.concordat.storage.internal.files.Volume;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes of one cluster directory as background processes of this machine. They outlive the
 * process that started them, and are found through the locks on their data directories. Not thread-safe.
 */
public final class NodeProcesses {
    /** System property: an archive of shared classes that fits the class path; only the start depends on it. */
    private static final String ARCHIVE = "concordat.archive";

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
    /** At a clean stop a node reads all its data to seal it. A slow disk reads so much per second. */
    private static final long SEALED_PER_SECOND = 32 << 20;

    private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();
    private static final int LAST_LINES = 12;
    private static final int MAX_READ = 1 << 20;

    private final NodeHomes homes;
    private final String classPath;
    private final LaunchCustomizer launching;

    /** May change how a node's process is started, for example its environment. */
    public interface LaunchCustomizer {
        /** {@code process} is complete and about to be started. */
        void prepare(int node, ProcessBuilder process);
    }

    /** With the class path of this process. */
    public NodeProcesses(Path directory) {
        this(directory, System.getProperty("java.class.path"));
    }

    public NodeProcesses(Path directory, String classPath) {
        this(directory, classPath, (node, process) -> {});
    }

    public NodeProcesses(Path directory, String classPath, LaunchCustomizer launching) {
        this.homes = new NodeHomes(directory.toAbsolutePath().normalize());
        // Nodes run in their own directories.
        this.classPath = Arrays.stream(classPath.split(File.pathSeparator, -1))
                .map(entry -> new File(entry).getAbsolutePath())
                .collect(Collectors.joining(File.pathSeparator));
        this.launching = launching;
    }

    /** Whether {@code directory} has a cluster.toml, or holds a node that has joined a cluster. */
    public static boolean hasCluster(Path directory) {
        return !Files.notExists(NodeHomes.shared(directory).resolve(ClusterFile.NAME));
    }

    /** Whether a process holds the directory of one node, also if it still waits for its cluster. */
    public static boolean isInUse(Path home) {
        return DirectoryHolder.pid(home).isPresent();
    }

    /** Where {@link #cluster} and the identity of a client are. */
    public Path clientDirectory() {
        return homes.shared();
    }

    /** Epoch 0. */
    public ClusterFile cluster() {
        return homes.first();
    }

    /** The newest epochs that the directory or one of its nodes has stored. */
    public EpochHistory history() {
        return homes.history();
    }

    public Path home(int node) {
        return homes.of(node);
    }

    /** Is {@code node.log}, or {@code data/.node.log} if the node's directory is read-only. */
    public Path log(int node) {
        Path home = home(node);
        Path usual = home.resolve("node.log");
        Path other = home.resolve(NodeFile.DATA).resolve(".node.log");
        boolean writable = Files.isWritable(Files.exists(usual) ? usual : home);
        return Files.exists(other) || (!writable && Files.isWritable(home.resolve(NodeFile.DATA))) ? other : usual;
    }

    /** All that have a directory here, also those that were removed from the cluster. */
    public List<Integer> nodes() {
        return List.copyOf(homes.all().keySet());
    }

    /** The {@link #nodes} that {@link #history} does not show as removed. */
    public List<Integer> members() {
        EpochHistory history = history();
        Configuration newest = history.configuration();
        return nodes().stream()
                .filter(node ->
                        history.roster().member(node).isPresent() || (newest != null && node > newest.lastNode()))
                .toList();
    }

    /** The node's process, if it runs and is not this one. */
    public Optional<ProcessHandle> process(int node) {
        return DirectoryHolder.of(home(node));
    }

    /** Whether any process holds the node's data, also one in a container that {@link #process} cannot see. */
    public boolean inUse(int node) {
        return isInUse(home(node));
    }

    /** Starts every member that does not run, waits until each says it is ready. Returns those it started. */
    public List<Integer> startAll(Duration timeout) throws IOException, TimeoutException {
        return startAll(members(), timeout);
    }

    /** As {@link #startAll(Duration)}, of {@code chosen} alone. */
    public List<Integer> startAll(List<Integer> chosen, Duration timeout) throws IOException, TimeoutException {
        List<Integer> started = new ArrayList<>();
        List<Starting> starting = new ArrayList<>();
        for (int node : chosen) {
            if (process(node).isEmpty()) {
                starting.add(launch(node));
            }
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Starting one : starting) {
            if (awaitReady(one, deadline)) {
                started.add(one.node);
            }
        }
        return started;
    }

    private Starting launch(int node) throws IOException {
        Path home = home(node);
        if (home.toString().indexOf(0xfffd) >= 0) {
            throw new FileSystemException(
                    home.toString(),
                    null,
                    "the locale cannot express this path; install a UTF-8 locale, or use `concordat node`");
        }
        List<String> command = new ArrayList<>();
        // A session of its own: Ctrl-C and the closing of the terminal must not end the nodes.
        if (Files.isExecutable(Path.of("/usr/bin/setsid"))) {
            command.add("/usr/bin/setsid");
        } else {
            command.addAll(List.of("/bin/sh", "-c", "trap '' INT HUP TSTP; exec \"$@\"", "sh"));
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(NodeMemory.options(NodeFile.read(home).heapBytes()));
        command.addAll(List.of("-Dconcordat.log=INFO", "-D" + LogRotation.FILE + "=" + log(node), "-cp", classPath));
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow"));
        String archive = System.getProperty(ARCHIVE);
        if (archive != null) {
            command.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off"));
        }
        String options =
                System.getenv().getOrDefault("CONCORDAT_NODE_OPTIONS", "").strip();
        if (!options.isEmpty()) {
            command.addAll(List.of(options.split("\\s+")));
        }
        command.add(NodeMain.class.getName());
        command.add(home.toString());
        Path log = log(node);
        long from = Files.exists(log) ? Files.size(log) : 0;
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        NodeMemory.environment().forEach(builder.environment()::putIfAbsent);
        launching.prepare(node, builder);
        Process process = builder.start();
        Owner.inherit(log);
        return new Starting(node, process, log, from);
    }

    /** Returns false if another command has started the node meanwhile, and that process has got the directory. */
    private boolean awaitReady(Starting starting, long deadline) throws IOException, TimeoutException {
        while (true) {
            String said = since(starting);
            if (said.contains("ready node=" + starting.node) || said.contains("removed node=" + starting.node)) {
                return true;
            }
            boolean dead = !starting.process.isAlive();
            if (dead && process(starting.node).isPresent()) {
                return false;
            }
            if (dead || System.nanoTime() > deadline) {
                throw new TimeoutException("node " + starting.node
                        + (dead
                                ? " ended with status " + starting.process.exitValue()
                                : " is not ready within the timeout")
                        + "; see " + log(starting.node) + "\n" + lastOf(since(starting)));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private String since(Starting starting) throws IOException {
        return end(starting.log, Files.size(starting.log) - starting.logFrom);
    }

    /** The last {@code bytes} of a log that may have grown for years, and never more than {@link #MAX_READ}. */
    private static String end(Path log, long bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(log)) {
            long length = Math.min(Math.max(0, bytes), Math.min(channel.size(), MAX_READ));
            channel.position(channel.size() - length);
            return new String(Channels.newInputStream(channel).readNBytes((int) length), StandardCharsets.UTF_8);
        }
    }

    /** The end of a node's log. */
    public String lastLines(int node) throws IOException {
        return Files.exists(log(node)) ? lastOf(end(log(node), MAX_READ)) : "";
    }

    private static String lastOf(String text) {
        List<String> lines = text.lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
    }

    /**
     * SIGTERM to all, SIGKILL to those that do not end in 20 s and the time it takes to save and seal their data.
     * Returns those that were running.
     */
    public List<Integer> stopAll() {
        return stopAll(nodes());
    }

    /** As {@link #stopAll()}, of {@code chosen} alone. */
    public List<Integer> stopAll(List<Integer> chosen) {
        TreeMap<Integer, ProcessHandle> running = new TreeMap<>();
        chosen.forEach(node -> process(node).ifPresent(p -> running.put(node, p)));
        // The process of another user refuses the signal.
        running.values().removeIf(process -> !process.destroy());
        running.forEach((node, process) -> awaitEnd(process, STOP_TIMEOUT.plus(savingAndSealing(node))));
        return List.copyOf(running.keySet());
    }

    /** Sends SIGKILL and waits until the process is gone. */
    public void kill(int node) {
        process(node).ifPresent(p -> {
            p.destroyForcibly();
            awaitEnd(p, STOP_TIMEOUT);
        });
    }

    /**
     * Sends a signal such as {@code STOP} or {@code CONT} to a node that runs.
     *
     * @return whether it was delivered
     */
    public boolean signal(int node, String name) throws IOException {
        Optional<ProcessHandle> process = process(node);
        if (process.isEmpty()) {
            return false;
        }
        Process kill = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        "kill -\"$0\" \"$1\"",
                        name,
                        Long.toString(process.get().pid()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            return kill.waitFor() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Gives a node that does not run an empty disk. The node finds that its data is lost and recovers from its peers.
     */
    public void replaceDisk(int node) throws IOException {
        Volume.clear(home(node).resolve(NodeFile.DATA));
    }

    private Duration savingAndSealing(int node) {
        try {
            long bytes = Volume.walk(home(node).resolve(NodeFile.DATA).toRealPath()).stream()
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            return Duration.ofSeconds(bytes / SEALED_PER_SECOND).plus(saving(node, bytes));
        } catch (IOException | UncheckedIOException e) {
            // Files come and go while the node stops.
            return STOP_TIMEOUT.plus(saving(node, Long.MAX_VALUE));
        }
    }

    Duration saving(int node, long bytes) {
        Settings settings;
        try {
            settings = NodeFile.read(home(node)).settings();
        } catch (ConfigRefused e) {
            settings = Settings.NONE; // a file that was edited after the start must not prevent the stop
        }
        return Duration.ofNanos(ReplaySettings.saveNanos(settings, bytes));
    }

    private static void awaitEnd(ProcessHandle process, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (DirectoryHolder.runs(process) && System.nanoTime() - deadline < STOP_TIMEOUT.toNanos()) {
            if (System.nanoTime() - deadline > 0) {
                process.destroyForcibly();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private record Starting(int node, Process process, Path log, long logFrom) {}

    /**
     * How a node's process bounds its memory beside the heap, and how long its collector may stop it.
     * Outside the heap are RocksDB's tables, buffers of connections,
     * compiled code and what malloc keeps of memory that was freed.
     */
    public static final class NodeMemory {
        private NodeMemory() {}

        /** Options of the JVM for a heap of {@code heapBytes}. */
        public static List<String> options(long heapBytes) {
            List<String> memory = List.of(
                    "-Xms" + heapBytes,
                    "-Xmx" + heapBytes,
                    // Buffers of connections; by default as much again as the heap.
                    "-XX:MaxDirectMemorySize=" + heapBytes / 2,
                    // Each thread that writes a long array to a file keeps a buffer as long, unless this is limited.
                    "-Djdk.nio.maxCachedBufferSize=262144",
                    // G1 would spread short-lived objects over most of the heap, which then stays resident.
                    "-XX:MaxNewSize=" + heapBytes / 5,
                    "-XX:ReservedCodeCacheSize=96m",
                    // The events of Netty's allocator would load the flight recorder at each start.
                    "-Dio.netty.jfr.enabled=false",
                    // It records a stack trace for one buffer in 128. Tests leave it on.
                    "-Dio.netty.leakDetection.level=disabled",
                    // Many small collections rather than few long ones.
                    "-XX:MaxGCPauseMillis=30",
                    // The search for unused classes stopped all threads for up to 100 ms; nodes load few classes.
                    "-XX:-ClassUnloadingWithConcurrentMark",
                    // Most objects of a node are long-lived; marking them again and again took a core.
                    "-XX:-G1UseAdaptiveIHOP",
                    "-XX:InitiatingHeapOccupancyPercent=60",
                    "-XX:+ExitOnOutOfMemoryError");
            // With one core or less than 1792 MB, as in many containers, older JVMs would choose the serial collector.
            // Unlike UseG1GC, this option lets the operator name another one.
            List<String> collector =
                    Runtime.version().feature() < 26 ? List.of("-XX:+AlwaysActAsServerClassMachine") : List.of();
            // Older JVMs wake twenty times a second to update the counters of jstat.
            List<String> sampling =
                    Runtime.version().feature() < 24 ? List.of("-XX:PerfDataSamplingInterval=1000") : List.of();
            return Stream.of(
                            memory,
                            collector,
                            sampling,
                            HugePages.options(),
                            CompilerOptions.of(Runtime.getRuntime().availableProcessors()))
                    .flatMap(List::stream)
                    .toList();
        }

        /**
         * Settings of the C library's allocator. By default it makes eight arenas per core, keeps in them what RocksDB
         * has freed, and takes ever larger blocks from them. With fixed thresholds only batches come from the arenas,
         * which saves a hundred page faults each, and the blocks of RocksDB's tables do not.
         */
        public static SortedMap<String, String> environment() {
            return new TreeMap<>(Map.of(
                    "MALLOC_ARENA_MAX", "2", "MALLOC_TRIM_THRESHOLD_", "4194304", "MALLOC_MMAP_THRESHOLD_", "1048576"));
        }
    }
}
