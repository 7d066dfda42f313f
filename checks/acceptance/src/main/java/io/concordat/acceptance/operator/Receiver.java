package io.concordat.acceptance.operator;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;

/** The system behind an outbox. It drops repeated numbers, and must then get each booking in order. */
final class Receiver {
    private final String name;
    private final Findings findings;
    private Journal journal;
    private final Map<String, Long> highest = new HashMap<>();
    private long delivered;

    Receiver(String name, Journal journal, Findings findings) {
        this.name = name;
        this.journal = journal;
        this.findings = findings;
    }

    synchronized void receive(String origin, SortedMap<Long, Bank.Note> batch) {
        for (Map.Entry<Long, Bank.Note> message :
                batch.tailMap(highest.getOrDefault(origin, 0L) + 1).entrySet()) {
            Bank.Note note = message.getValue();
            if (note.serial() != delivered + 1) {
                findings.fault("relay", journal.group + ": at " + name + ", " + note + " follows " + delivered);
            }
            journal.saw(name, note.serial(), note.id());
            delivered = note.serial();
            highest.put(origin, message.getKey());
        }
    }

    synchronized long delivered() {
        return delivered;
    }

    /** The receiver keeps its highest numbers, so it would drop the messages of a repeated one. */
    synchronized void continueAfter(long serial, Journal next) {
        delivered = Math.min(delivered, serial);
        journal = next;
    }
}
