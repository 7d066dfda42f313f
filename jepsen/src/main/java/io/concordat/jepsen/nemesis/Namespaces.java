package io.concordat.jepsen.nemesis;

import io.concordat.jepsen.cluster.TestedCluster.Addresses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A network namespace for every node, connected to one bridge. On the bridge the links of the run have two addresses
 * for every node: one on which they listen in its place, one from which they dial in its place. So a node can drop
 * packets to one other node only.
 *
 * <p>Addresses are from 198.18.0.0/15, which is reserved for measurements; the first port decides which part of it.
 */
final class Namespaces implements Addresses, AutoCloseable {
    private static final int PARTS = 128;
    private static final int PROBE_PORT = 9_999;

    private final String bridge;
    private final int part;
    private final int nodes;
    private final List<BlackholeRoute> holes = new ArrayList<>();

    /** A route on which a namespace drops all packets. */
    private record BlackholeRoute(String namespace, String address) {}

    private Namespaces(int nodes, int port) {
        this.nodes = nodes;
        bridge = "cj" + port;
        part = port % PARTS;
    }

    /** Why it does not work here, found by trying it; empty when it works. */
    static Optional<String> missing(HostCapabilities machine) {
        if (!machine.root()) {
            return Optional.of("making network namespaces needs root");
        }
        Optional<String> program = machine.needs("ip", "nsenter");
        if (program.isPresent()) {
            return program;
        }
        try (Namespaces probe = make(1, PROBE_PORT)) {
            probe.drop(1, probe.listenAddress(1));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("a trial failed: " + e.getMessage());
        }
    }

    /** @param port the first of the run's; no other run on this machine has it */
    static Namespaces make(int nodes, int port) throws IOException {
        Namespaces made = new Namespaces(nodes, port);
        try {
            made.create();
        } catch (IOException e) {
            made.close();
            throw e;
        }
        return made;
    }

    private void create() throws IOException {
        ip("link", "add", bridge, "type", "bridge");
        for (int node = 1; node <= nodes; node++) {
            ip("netns", "add", name(node));
            ip("link", "add", cable(node), "type", "veth", "peer", "name", "eth0", "netns", name(node));
            ip("link", "set", cable(node), "master", bridge, "up");
            ip("-n", name(node), "addr", "add", home(node) + "/22", "dev", "eth0");
            ip("-n", name(node), "link", "set", "lo", "up");
            ip("-n", name(node), "link", "set", "eth0", "up");
            ip("addr", "add", listenAddress(node) + "/22", "dev", bridge);
            ip("addr", "add", sourceAddress(node) + "/22", "dev", bridge);
        }
        // For a node that joins.
        ip("addr", "add", listenAddress(nodes + 1) + "/22", "dev", bridge);
        ip("link", "set", bridge, "up");
    }

    private static void ip(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        HostCapabilities.run(command);
    }

    private String name(int node) {
        return bridge + "-" + node;
    }

    private String cable(int node) {
        return bridge + "n" + node;
    }

    private String address(int kind, int node) {
        int third = part * 4 + kind;
        return "198." + (18 + third / 256) + "." + third % 256 + "." + node;
    }

    private String home(int node) {
        return address(2, node);
    }

    @Override
    public List<String> hosts(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(this::home).toList();
    }

    @Override
    public String listenAddress(int node) {
        return address(0, node);
    }

    @Override
    public String sourceAddress(int node) {
        return address(1, node);
    }

    /**
     * The command before the one that is to run there. {@code ip netns exec} would also copy the mounts, and a disk
     * cannot return from a power cut while another node has such a copy.
     */
    List<String> inside(int node) {
        return List.of("nsenter", "--net=/var/run/netns/" + name(node));
    }

    /** Packets from one node to another are dropped. Of two nodes the smaller one dials. */
    void cut(int from, int to) throws IOException {
        drop(from, from < to ? listenAddress(to) : sourceAddress(to));
    }

    private void drop(int node, String address) throws IOException {
        BlackholeRoute hole = new BlackholeRoute(name(node), address);
        if (!holes.contains(hole)) {
            ip("-n", hole.namespace(), "route", "add", "blackhole", hole.address());
            holes.add(hole);
        }
    }

    /** No packets are dropped any more. */
    void restore() throws IOException {
        for (BlackholeRoute hole : holes) {
            ip("-n", hole.namespace(), "route", "del", "blackhole", hole.address());
        }
        holes.clear();
    }

    /** After the last process has ended. */
    @Override
    public void close() throws IOException {
        String links = HostCapabilities.run("ip", "-o", "link");
        String spaces = HostCapabilities.run("ip", "netns", "list");
        for (int node = 1; node <= nodes; node++) {
            // A namespace takes its end of the cable along, but in its own time.
            if (links.contains(" " + cable(node) + "@")) {
                ip("link", "del", cable(node));
            }
            if (Pattern.compile("^" + name(node) + "\\b", Pattern.MULTILINE)
                    .matcher(spaces)
                    .find()) {
                ip("netns", "del", name(node));
            }
        }
        if (links.contains(" " + bridge + ":")) {
            ip("link", "del", bridge);
        }
    }
}
