package io.concordat.jepsen.run;

import io.concordat.bytes.Bytes;
import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.workload.ClusterWorkload;
import io.concordat.jepsen.workload.OperationRecorder;
import io.concordat.remote.ClusterConnection;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The last phase of a run: every node starts, everything is read back, and the states of all nodes are compared. The
 * limits are generous, because a slow machine must make a run longer, not invalid.
 */
final class FinalChecks {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final Duration STATUS_WAIT = Duration.ofSeconds(1);
    private static final long RETRY_MILLIS = 200;

    private final TestedCluster cluster;
    private final ClusterWorkload workload;
    private final OperationRecorder recorder;

    /** @param recorder of the client that reads everything back */
    FinalChecks(TestedCluster cluster, ClusterWorkload workload, OperationRecorder recorder) {
        this.cluster = cluster;
        this.workload = workload;
        this.recorder = recorder;
    }

    /**
     * What was found.
     *
     * @param failure why the phase did not finish; empty when it did
     * @param hashes of every node's state at {@code index}
     */
    record Findings(String failure, long index, Map<Integer, String> hashes) {
        boolean statesDiffer() {
            return hashes.values().stream().distinct().count() > 1;
        }
    }

    Findings run() throws InterruptedException {
        cluster.network().heal();
        try {
            for (int node : cluster.nodes()) {
                cluster.processes().signal(node, "CONT");
            }
            cluster.processes().startAll(cluster.nodes(), LIMIT);
            if (!cluster.finishChanges(LIMIT)) {
                return unfinished("a change has not ended within " + LIMIT.toSeconds() + " s of healing");
            }
        } catch (IOException | TimeoutException e) {
            return unfinished("a node does not start again: " + e.getMessage());
        }
        long deadline = System.nanoTime() + LIMIT.toNanos();
        if (!readBack(deadline)) {
            return unfinished("not everything could be read back within " + LIMIT.toSeconds() + " s of healing");
        }
        return compareStates(System.nanoTime() + LIMIT.toNanos());
    }

    private static Findings unfinished(String failure) {
        return new Findings(failure, 0, Map.of());
    }

    private boolean readBack(long deadline) throws InterruptedException {
        while (System.nanoTime() - deadline < 0) {
            try (ClusterConnection connection = cluster.connect(0)) {
                if (workload.open(connection).readBack(recorder)) {
                    return true;
                }
            } catch (CompletionException e) {
                // No leader yet.
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        }
        return false;
    }

    /** Expiring sessions and leases still extend the log now and then, so it may take several attempts. */
    private Findings compareStates(long deadline) throws InterruptedException {
        while (System.nanoTime() - deadline < 0) {
            long index = cluster.status().values().stream()
                    .mapToLong(StatusReply::getAppliedIndex)
                    .max()
                    .orElse(0);
            Map<Integer, String> hashes = new TreeMap<>();
            List<Integer> members = cluster.processes().members();
            cluster.status(members, index, STATUS_WAIT).forEach((node, status) -> {
                if (status.getStateIndex() == index && !status.getStateHash().isEmpty()) {
                    hashes.put(
                            node,
                            Bytes.wrap(status.getStateHash().toByteArray()).toHex());
                }
            });
            if (hashes.size() == members.size()) {
                return new Findings("", index, hashes);
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
        return unfinished("the nodes did not reach one index within " + LIMIT.toSeconds() + " s of healing");
    }
}
