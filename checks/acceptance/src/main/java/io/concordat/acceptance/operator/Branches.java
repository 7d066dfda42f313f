package io.concordat.acceptance.operator;

import io.concordat.api.Node;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The groups of the cluster, and the remote client that they share: the bank, and tenants that come and go. */
final class Branches {
    static final String BANK = "bank";
    static final String TYPE = "tenant";

    private static final int BATCH = 100;

    final Branch bank;

    private final Findings findings;
    private final Map<String, Branch> known = new ConcurrentHashMap<>();
    private final Map<String, Branch> open = new ConcurrentSkipListMap<>();
    private volatile @Nullable ConcordatClient client;
    private volatile int hangingSteps;

    Branches(Findings findings) {
        this.findings = findings;
        bank = named(BANK);
    }

    Branch named(String name) {
        return known.computeIfAbsent(name, unknown -> new Branch(name, findings, () -> hangingSteps > 0));
    }

    List<Branch> open() {
        return List.copyOf(open.values());
    }

    ConcordatClient client() {
        return Objects.requireNonNull(client);
    }

    void connect(Path cluster) throws Exception {
        client = ConcordatClient.connect(
                cluster.resolve("client.toml"), cluster.resolve("cluster.toml"), Patience.LIMIT);
    }

    void open(Branch branch) {
        branch.subscribe();
        open.put(branch.name, branch);
    }

    void close(Branch branch) throws Exception {
        open.remove(branch.name);
        branch.unsubscribe();
    }

    void disconnect() throws Exception {
        for (Branch branch : open()) {
            close(branch);
        }
        ConcordatClient last = client;
        client = null;
        if (last != null) {
            last.close();
        }
    }

    void startRelays(Node node) {
        Bank.RELAY.start(node, BANK, BATCH, bank::receiveFromLeader);
        node.whileLeadingEachResumable(
                TYPE, name -> Bank.RELAY.task(node, name, BATCH, named(name)::receiveFromLeader));
    }

    /** The receivers hang until so many steps have ended. */
    void hangFor(int steps) {
        hangingSteps = steps;
    }

    void stepEnded() {
        hangFor(hangingSteps - 1);
    }
}
