package io.concordat.acceptance.operator;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The bookings of one group, as seen from outside. Replies, messages, listeners and audits must all agree on them. */
final class Journal {
    final String group;

    private final Findings findings;
    private final NavigableMap<Long, String> ids = new TreeMap<>();
    private final Map<String, Long> serials = new HashMap<>();
    private long acknowledged;

    Journal(String group, Findings findings) {
        this.group = group;
        this.findings = findings;
    }

    synchronized void saw(String witness, long serial, String id) {
        String knownId = ids.computeIfAbsent(serial, unknown -> id);
        long knownSerial = serials.computeIfAbsent(id, unknown -> serial);
        if (serial < 1 || !knownId.equals(id) || knownSerial != serial) {
            findings.fault(
                    "once",
                    group + ": " + witness + " has " + id + " as booking " + serial + ", but others have it as "
                            + knownSerial + ", and " + knownId + " as " + serial);
        }
    }

    synchronized void replied(long serial, String id) {
        saw("a reply", serial, id);
        acknowledged = Math.max(acknowledged, serial);
    }

    /** A query that begins after this call must see so many bookings. */
    synchronized long acknowledged() {
        return acknowledged;
    }

    Bank.Books checked(Bank.Books books, long leastSerial) {
        findings.count("queries");
        if (books.error() != 0 || books.serial() < leastSerial) {
            findings.fault("query", group + " must have " + leastSerial + " bookings and no error: " + books);
        }
        for (int i = 0; i < books.journal().size(); i++) {
            saw("an audit", i + 1, books.journal().get(i));
        }
        return books;
    }

    /** A restore or recovery has lost the later bookings, and their numbers will be used again. */
    synchronized void cutAfter(long serial) {
        ids.tailMap(serial, false).clear();
        serials.values().removeIf(each -> each > serial);
        acknowledged = serial;
    }
}
