package io.concordat.acceptance.operator;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Counts the transfers of stores. A needless one gives the right state too, so no other check notices it. The manual
 * promises that a voter with a large store catches up from the log, unless it has missed a sixteenth of the store.
 */
final class Transfers {
    /** A payment with its signatures, and the acknowledgements of both relays. */
    static final int LOG_BYTES_PER_PAYMENT = 2_000;

    private static final Pattern FETCH =
            Pattern.compile("\\[node-(\\d+)-.*fetching the durable store at .*: (\\d+) bytes");
    private static final long LARGE_BYTES = 16 << 20;

    private final Findings findings;
    private final AtomicLong logBytes = new AtomicLong();
    private final Map<Integer, Long> stoppedAt = new ConcurrentHashMap<>();
    private final Set<Integer> expected = ConcurrentHashMap.newKeySet();
    private final Set<Integer> fetching = ConcurrentHashMap.newKeySet();

    Transfers(Findings findings) {
        this.findings = findings;
    }

    /** The groups' logs have grown by at most so much. */
    void wrote(long bytes) {
        logBytes.addAndGet(bytes);
    }

    void stopped(int node) {
        stoppedAt.putIfAbsent(node, logBytes.get());
    }

    /** The member has no store, or the manual promises it no log. */
    void expect(int node) {
        expected.add(node);
    }

    void caughtUp(int node) {
        stoppedAt.remove(node);
        expected.remove(node);
        fetching.remove(node);
    }

    void logged(String line) {
        Matcher fetch = FETCH.matcher(line);
        if (!fetch.find()) {
            return;
        }
        int node = Integer.parseInt(fetch.group(1));
        long storeBytes = Long.parseLong(fetch.group(2));
        long missed = logBytes.get() - stoppedAt.getOrDefault(node, logBytes.get());
        if (storeBytes <= LARGE_BYTES) {
            findings.count("transfers of small stores");
        } else if (!fetching.add(node)) {
            // A restart of either member begins a transfer again, and so does a change in its first seconds.
            findings.count("transfers begun again");
        } else if (expected.contains(node) || missed >= storeBytes / 16) {
            findings.count("needed transfers");
        } else {
            findings.count("needless transfers");
            findings.fault("transfer", "node " + node + " has missed at most " + missed + " bytes, but: " + line);
        }
    }
}
