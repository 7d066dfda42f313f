package io.concordat.jepsen.nemesis;

import io.concordat.config.Settings;
import io.concordat.files.NodeFile;
import io.concordat.jepsen.nemesis.FaultTools.Tool;
import io.concordat.jepsen.nemesis.Nemesis.Fault;
import io.concordat.jepsen.nemesis.Nemesis.Healing;
import io.concordat.jepsen.nemesis.Nemesis.Injection;
import io.concordat.jepsen.nemesis.NemesisContext.NodeChoice;
import io.concordat.storage.internal.files.DataFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Faults of whole nodes: their processes, disks and clocks. Each holds its nodes until it is healed. */
final class NodeFaults {
    private static final String[] ALL =
            Arrays.stream(NodeChoice.values()).map(NodeChoice::word).toArray(String[]::new);
    private static final String[] NO_MAJORITY = {"leader", "one", "minority"};
    private static final int RESTARTS = 3;
    private static final long LONGEST_RESTARTS_NANOS = 5_000_000_000L;
    private static final int MAX_FLIPS = 8;
    private static final long CPU_PERIOD_MILLIS = 100;
    private static final long CPU_SLICE_MILLIS = 20;

    private NodeFaults() {}

    /** Strikes nodes that no other fault holds, and returns how to heal them. */
    private interface NodeInjection {
        Healing at(NemesisContext context, List<Integer> nodes) throws IOException, InterruptedException;
    }

    private static Nemesis nodes(String name, String description, NodeInjection strike) {
        return Nemesis.of(name, description, (context, target) -> inject(context, target, () -> 0, strike))
                .withTargets(ALL);
    }

    private static Optional<Fault> inject(
            NemesisContext context, String target, IntSupplier signs, NodeInjection strike)
            throws IOException, InterruptedException {
        List<Integer> nodes = context.take(target);
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        Healing end = strike.at(context, nodes);
        Healing healing = () -> {
            try {
                end.heal();
            } finally {
                context.release(nodes);
            }
        };
        return Optional.of(new Fault(NemesisContext.names(nodes), healing, signs));
    }

    private static void kill(NemesisContext context, List<Integer> nodes) {
        nodes.forEach(context.processes()::kill);
    }

    private static void signal(NemesisContext context, List<Integer> nodes, String signal)
            throws IOException, InterruptedException {
        for (int node : nodes) {
            context.processes().signal(node, signal);
        }
    }

    static Nemesis kill() {
        return nodes("kill", "kills node processes (SIGKILL) and starts them again later", (context, nodes) -> {
            kill(context, nodes);
            return () -> context.start(nodes);
        });
    }

    static Nemesis stop() {
        String description = "stops node processes in an orderly way (SIGTERM) and starts them again later";
        Injection injection = (context, target) -> {
            // A leader that stops transfers its leadership. As with "transfer", the new leader is the sign.
            AtomicInteger signs = new AtomicInteger();
            return inject(context, target, signs::get, (same, nodes) -> {
                boolean led = context.cluster().leader().filter(nodes::contains).isPresent();
                context.processes().stopAll(nodes);
                return () -> {
                    if (led
                            && context.cluster()
                                    .leader()
                                    .filter(next -> !nodes.contains(next))
                                    .isPresent()) {
                        signs.incrementAndGet();
                    }
                    context.start(nodes);
                };
            });
        };
        return Nemesis.of("stop", description, injection).withTargets(ALL);
    }

    /** A stopped process does not notice the pause, as in a long garbage collection. */
    static Nemesis pause() {
        String description = "stops node processes (SIGSTOP) and continues them later (SIGCONT)";
        return nodes("pause", description, (context, nodes) -> {
            signal(context, nodes, "STOP");
            return () -> signal(context, nodes, "CONT");
        });
    }

    static Nemesis restart() {
        NodeInjection loop = (context, nodes) -> {
            // On a slow machine fewer, or no other fault would get its turn.
            long until = System.nanoTime() + LONGEST_RESTARTS_NANOS;
            for (int restart = 1; restart < RESTARTS && System.nanoTime() - until < 0; restart++) {
                kill(context, nodes);
                context.start(nodes);
            }
            kill(context, nodes);
            return () -> context.start(nodes);
        };
        return nodes("restart", "kills node processes again and again, as soon as they have started", loop)
                .withTargets(NO_MAJORITY);
    }

    static Nemesis powerCut() {
        NodeInjection cut = (context, nodes) -> {
            List<Path> disks =
                    nodes.stream().map(node -> dataDirectory(context, node)).toList();
            // A process is found by its lock file, which cannot be read after the cut.
            List<ProcessHandle> running = nodes.stream()
                    .flatMap(node -> context.processes().process(node).stream())
                    .toList();
            context.tools().disks().cut(disks);
            running.forEach(ProcessHandle::destroyForcibly);
            // This waits until the processes have ended and released their files.
            for (Path disk : disks) {
                context.tools().disks().mountAgain(disk);
            }
            return () -> context.start(nodes);
        };
        return nodes("power-cut", "kills node processes together with everything their disks had not synced", cut)
                .withTargets("all", "leader", "minority", "majority", "one")
                .with(Tool.OWN_DISKS);
    }

    /** Stops and continues a process ten times a second. */
    static Nemesis cpu() {
        return nodes("cpu", "leaves node processes a fifth of their processor time", (context, nodes) -> {
            CountDownLatch healed = new CountDownLatch(1);
            FutureTask<Void> squeeze = new FutureTask<>(() -> {
                while (!healed.await(CPU_SLICE_MILLIS, TimeUnit.MILLISECONDS)) {
                    signal(context, nodes, "STOP");
                    TimeUnit.MILLISECONDS.sleep(CPU_PERIOD_MILLIS - CPU_SLICE_MILLIS);
                    signal(context, nodes, "CONT");
                }
                return null;
            });
            Thread thread = new Thread(squeeze, "cpu-squeeze");
            thread.setDaemon(true);
            thread.start();
            return () -> {
                healed.countDown();
                thread.join();
                signal(context, nodes, "CONT");
            };
        });
    }

    static Nemesis memory() {
        NodeInjection restart = (context, nodes) -> {
            List<NodeFile> usual = new ArrayList<>();
            for (int node : nodes) {
                NodeFile file = NodeFile.read(context.processes().home(node));
                usual.add(file);
                TreeMap<String, String> settings = new TreeMap<>(file.settings().values());
                settings.put("jvm.heap", "64MiB");
                configure(context, new NodeFile(node, Settings.of(settings)));
            }
            context.start(nodes);
            return () -> {
                for (NodeFile file : usual) {
                    configure(context, file);
                }
                context.start(nodes);
            };
        };
        return nodes("memory", "restarts node processes with the least heap there may be", restart)
                .withTargets(NO_MAJORITY);
    }

    private static void configure(NemesisContext context, NodeFile file) throws IOException {
        context.processes().kill(file.node());
        Files.writeString(context.processes().home(file.node()).resolve(NodeFile.NAME), file.write());
    }

    /** A node that refuses to start on its damaged disk gets an empty one, as an operator would give it. */
    static Nemesis bitFlip() {
        return damage("bit-flip", "flips bits in the files of a node that is down", (context, nodes) -> {
            for (int node : nodes) {
                context.corrupts(node);
                flip(dataDirectory(context, node), context.random());
            }
            return () -> {
                try {
                    context.start(nodes);
                } catch (IOException e) {
                    replaceDisks(context, nodes);
                    context.start(nodes);
                }
            };
        });
    }

    static Nemesis wipe() {
        return damage("wipe", "takes a node down and gives it back with an empty disk", (context, nodes) -> {
            replaceDisks(context, nodes);
            return () -> context.start(nodes);
        });
    }

    private static void replaceDisks(NemesisContext context, List<Integer> nodes) throws IOException {
        for (int node : nodes) {
            context.processes().replaceDisk(node);
        }
    }

    /** Only one node's disk is damaged at a time, because every promise must survive on the others. */
    private static Nemesis damage(String name, String description, NodeInjection damage) {
        NodeInjection whenDown = (context, nodes) -> {
            for (int node : nodes) {
                context.damages(node);
            }
            kill(context, nodes);
            return damage.at(context, nodes);
        };
        Injection injection = (context, target) ->
                context.allIntact() ? inject(context, target, () -> 0, whenDown) : Optional.empty();
        return Nemesis.of(name, description, injection).withTargets("leader", "one");
    }

    private static Path dataDirectory(NemesisContext context, int node) {
        return context.processes().home(node).resolve(NodeFile.DATA);
    }

    private static void flip(Path data, Random random) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(data)) {
            files = all.filter(
                            file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                    // A start does not read a store's tables, so the node would stop after this fault has healed.
                    .filter(file -> !file.startsWith(data.resolve(DataFiles.STORES)))
                    .sorted()
                    .toList();
        }
        if (files.isEmpty()) {
            return;
        }
        Path file = files.get(random.nextInt(files.size()));
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            for (int flips = 1 + random.nextInt(MAX_FLIPS); flips > 0; flips--) {
                long at = (long) (random.nextDouble() * open.length());
                open.seek(at);
                int before = open.read();
                open.seek(at);
                open.write(before ^ (1 << random.nextInt(8)));
            }
        }
    }

    /** A fault of the clock or of the files, which the preloaded library causes. Draws its size for every node. */
    static Nemesis interposed(String name, String description, Interposer.Fault kind, ToLongFunction<Random> size) {
        Injection injection = (context, target) -> {
            Interposer interposer = context.tools().interposer();
            AtomicLong signs = new AtomicLong();
            return inject(context, target, () -> (int) Math.min(Integer.MAX_VALUE, signs.get()), (same, nodes) -> {
                for (int node : nodes) {
                    signs.addAndGet(-interposer.count(node, kind));
                    interposer.set(node, kind, size.applyAsLong(context.random()));
                }
                return () -> {
                    for (int node : nodes) {
                        interposer.set(node, kind, 0);
                        signs.addAndGet(interposer.count(node, kind));
                    }
                    context.start(nodes);
                };
            });
        };
        return Nemesis.of(name, description, injection)
                .with(Tool.INTERPOSER)
                .withTargets(kind.fatal() ? NO_MAJORITY : ALL);
    }
}
