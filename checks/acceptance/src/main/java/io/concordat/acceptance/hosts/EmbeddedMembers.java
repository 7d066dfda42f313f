package io.concordat.acceptance.hosts;

import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.error.StartRefused;
import io.concordat.services.counter.CounterClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Members that start and stop together. */
final class EmbeddedMembers implements AutoCloseable {
    private final List<Node> nodes = new ArrayList<>();

    EmbeddedMembers(List<NodeBuilder> members, String logStore) throws StartRefused {
        try {
            for (NodeBuilder member : members) {
                nodes.add(member.set("log.store", logStore).start());
            }
        } catch (StartRefused | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Adds 1 to a counter through each member, and returns its last value. */
    long count() {
        long value = 0;
        for (Node node : nodes) {
            value = CounterClient.of(node.group("main")).add("hits", 1).join().orThrow();
        }
        return value;
    }

    /** Returns when each member has executed all that any has. The script limits the time. */
    void catchUp() throws InterruptedException {
        long last = nodes.stream()
                .mapToLong(node -> node.status("main").commitIndex())
                .max()
                .orElseThrow();
        while (nodes.stream().anyMatch(node -> node.status("main").appliedIndex() < last)) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    @Override
    public void close() {
        nodes.forEach(Node::close);
    }
}
