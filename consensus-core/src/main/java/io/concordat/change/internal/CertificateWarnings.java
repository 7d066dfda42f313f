package io.concordat.change.internal;

import io.concordat.transport.wire.CertificateWire.CertificateStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * Why the next connection of a member may fail, although its open ones work. None of this makes a member unready:
 * certificates that were issued together expire together, and no member would be left to serve.
 */
public final class CertificateWarnings {
    private static final int LONGEST_TEXT = 200;

    private CertificateWarnings() {}

    /** {@code all}: what each node reports about itself. */
    public static List<String> of(int node, SortedMap<Integer, CertificateStatus> all) {
        CertificateStatus own = all.getOrDefault(node, CertificateStatus.getDefaultInstance());
        List<String> warnings = new ArrayList<>();
        String overdue = own.getWarning();
        if (!overdue.isEmpty()) {
            warnings.add(overdue.substring(0, Math.min(overdue.length(), LONGEST_TEXT)) + ". Renew it.");
        }
        Set<Long> issuers = new TreeSet<>(own.getIssuersList());
        all.forEach((peer, other) -> {
            if (!issuers.isEmpty()
                    && other.getTrustedCount() > 0
                    && other.getTrustedList().stream().noneMatch(issuers::contains)) {
                warnings.add("node " + peer + " does not trust its certificate. Add the authority to tls.ca there.");
            }
        });
        return warnings;
    }
}
