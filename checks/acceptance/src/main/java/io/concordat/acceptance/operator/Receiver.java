package io.concordat.acceptance.operator;

import java.util.Map;
import java.util.SortedMap;

/** The system behind an outbox. It drops repeated numbers, and must then get each booking in order. */
final class Receiver {
    private final String name;
    private final Findings findings;
    private Journal journal;
    private long highest;
    private long delivered;

    Receiver(String name, Journal journal, Findings findings) {
        this.name = name;
        this.journal = journal;
        this.findings = findings;
    }

    synchronized void receive(SortedMap<Long, Bank.Note> batch) {
        for (Map.Entry<Long, Bank.Note> message : batch.tailMap(highest + 1).entrySet()) {
            Bank.Note note = message.getValue();
            if (note.serial() != delivered + 1) {
                findings.fault("relay", journal.group + ": at " + name + ", " + note + " follows " + delivered);
            }
            journal.saw(name, note.serial(), note.id());
            delivered = note.serial();
            highest = message.getKey();
        }
    }

    synchronized long delivered() {
        return delivered;
    }

    /** The receiver keeps its highest number, so it would drop messages if the new outbox repeated one. */
    synchronized void continueAfter(long serial, Journal next) {
        delivered = Math.min(delivered, serial);
        journal = next;
    }
}
