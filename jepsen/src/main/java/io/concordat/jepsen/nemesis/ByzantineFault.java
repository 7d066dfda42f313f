package io.concordat.jepsen.nemesis;

import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.nemesis.Nemesis.Fault;
import io.concordat.node.internal.launch.NodeProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * One node becomes Byzantine for a while. Primaries before it are paused until it leads; in the end it is installed
 * anew, with the correct program and an empty disk. Four members tolerate one Byzantine replica, so a run has at most
 * one, and no other disk is damaged from then on.
 */
final class ByzantineFault {
    private static final Duration BECOMING_PRIMARY = Duration.ofSeconds(8);
    private static final long POLL_MILLIS = 50;

    private final NemesisContext context;
    private final int node;

    private ByzantineFault(NemesisContext context, int node) {
        this.context = context;
        this.node = node;
    }

    static Nemesis nemesis() {
        return Nemesis.of(
                        "byzantine",
                        "makes one node Byzantine, if possible as the primary, and installs it anew when it is healed",
                        ByzantineFault::inject)
                .withTargets(ByzantineNode.KINDS.toArray(String[]::new))
                .onlyFor("pbft");
    }

    private static Optional<Fault> inject(NemesisContext context, String kind)
            throws IOException, InterruptedException {
        Optional<Integer> chosen = context.byzantine();
        if (context.switchesProtocols() || (chosen.isEmpty() && !context.allRecovered())) {
            return Optional.empty();
        }
        int wanted = chosen.isPresent() ? chosen.get() : nextPrimary(context);
        List<Integer> taken = context.mayLose(List.of(wanted)) ? context.takeNode(wanted) : List.of();
        if (taken.isEmpty() && chosen.isEmpty()) {
            taken = context.take("one");
        }
        return taken.isEmpty() ? Optional.empty() : Optional.of(new ByzantineFault(context, taken.get(0)).begin(kind));
    }

    private static int nextPrimary(NemesisContext context) throws InterruptedException {
        List<Integer> nodes = context.nodes();
        Optional<Integer> primary = context.cluster().leader();
        return primary.isEmpty()
                ? nodes.get(context.random().nextInt(nodes.size()))
                : nodes.get((nodes.indexOf(primary.get()) + 1) % nodes.size());
    }

    private Fault begin(String kind) throws IOException, InterruptedException {
        context.makeByzantine(node);
        Rejections rejections = new Rejections(context.processes(), node);
        context.processes().kill(node);
        context.tools().setByzantine(node, kind);
        context.start(List.of(node));
        makePrimary();
        return new Fault(TestedCluster.node(node) + ": " + kind, this::heal, rejections::count);
    }

    /** PBFT has no leadership transfer, so other primaries are paused until the view changes. */
    private void makePrimary() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + BECOMING_PRIMARY.toNanos();
        while (System.nanoTime() - deadline < 0) {
            Optional<Integer> primary = context.cluster().leader();
            if (primary.isPresent()) {
                if (primary.get() == node || context.takeNode(primary.get()).isEmpty()) {
                    // It leads, or another fault holds the primary.
                    return;
                }
                pauseUntilReplaced(primary.get(), deadline);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private void pauseUntilReplaced(int primary, long deadline) throws IOException, InterruptedException {
        try {
            context.processes().signal(primary, "STOP");
            // A stopped node does not answer, so any primary seen from now on is another one.
            while (System.nanoTime() - deadline < 0
                    && context.cluster().leader().isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } finally {
            context.processes().signal(primary, "CONT");
            context.release(List.of(primary));
        }
    }

    private void heal() throws IOException, InterruptedException {
        try {
            context.processes().kill(node);
            context.tools().setByzantine(node, "");
            context.processes().replaceDisk(node);
            context.start(List.of(node));
        } finally {
            context.release(List.of(node));
        }
    }

    /**
     * Log lines of the other nodes about a Byzantine one, from now on: contradictions, dropped messages, closed
     * connections. Of each kind they log the first, second, fourth, eighth and so on.
     */
    static final class Rejections {
        private final Pattern pattern;
        private final Map<Path, Long> logs = new TreeMap<>();

        Rejections(NodeProcesses processes, int byzantine) throws IOException {
            pattern = Pattern.compile("node " + byzantine + " (sent|is cut off|signed|was dropped)|of node " + byzantine
                    + " was dropped");
            for (int node : processes.nodes()) {
                Path log = processes.log(node);
                if (node != byzantine) {
                    logs.put(log, Files.exists(log) ? Files.size(log) : 0);
                }
            }
        }

        int count() {
            try {
                int lines = 0;
                for (Map.Entry<Path, Long> log : logs.entrySet()) {
                    byte[] all = Files.exists(log.getKey()) ? Files.readAllBytes(log.getKey()) : new byte[0];
                    int from = (int) Math.min(log.getValue(), all.length);
                    String since = new String(all, from, all.length - from, StandardCharsets.UTF_8);
                    lines += (int) since.lines().filter(pattern.asPredicate()).count();
                }
                return lines;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
