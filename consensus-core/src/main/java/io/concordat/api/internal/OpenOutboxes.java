package io.concordat.api.internal;

import io.concordat.api.KeyedState;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The outboxes that one machine has made in {@code open}. Its member reads them for the relay and for the metrics.
 */
public final class OpenOutboxes {
    /** Outboxes in different scopes may have the same name. A later version may make the same outbox again. */
    private final SortedMap<String, Map<StatePlace, OutboxView>> byName = new TreeMap<>();

    private final SortedMap<String, Map<StatePlace, PartyQueues>> ofParties = new TreeMap<>();

    public static void register(KeyedState state, String name, OutboxView outbox) {
        Schema opening = Schema.opening();
        if (opening != null) {
            opening.outboxes
                    .byName
                    .computeIfAbsent(name, same -> new LinkedHashMap<>())
                    .putIfAbsent(StatePlace.of(state), outbox);
        }
    }

    public static void register(KeyedState state, String name, PartyQueues outboxes) {
        Schema opening = Schema.opening();
        if (opening != null) {
            opening.outboxes
                    .ofParties
                    .computeIfAbsent(name, same -> new LinkedHashMap<>())
                    .putIfAbsent(StatePlace.of(state), outboxes);
        }
    }

    /** Throws {@link IllegalStateException} unless exactly one outbox has that name. */
    public OutboxView named(String name) {
        Collection<OutboxView> found = byName.getOrDefault(name, Map.of()).values();
        if (found.size() != 1) {
            throw new IllegalStateException("the relay needs one outbox '" + name + "', but the active version of the"
                    + " machine has " + found.size() + "; its outboxes are " + byName.keySet() + ". Make each"
                    + " StateOutbox in open(), with a name of its own, and pass that name to OutboxRelay.of"
                    + (ofParties.containsKey(name) ? ". PartyOutboxes need OutboxRelay.startForParty" : ""));
        }
        return found.iterator().next();
    }

    public SortedMap<String, Long> metrics() {
        SortedMap<String, Long> metrics = new TreeMap<>();
        byName.forEach((name, found) -> {
            if (found.size() == 1) {
                OutboxView outbox = named(name);
                long oldest = outbox.firstAfter(0);
                metrics.put("outbox." + name + ".oldest", oldest);
                metrics.put("outbox." + name + ".waiting", outbox.countFrom(oldest));
            }
        });
        // PartyOutboxes may succeed a StateOutbox of their name, whose remaining messages are then the oldest.
        ofParties.forEach((name, found) -> found.values().forEach(queues -> {
            metrics.merge("outbox." + name + ".oldest", queues.oldest(), (older, own) -> older == 0 ? own : older);
            metrics.merge("outbox." + name + ".waiting", queues.waiting(), Long::sum);
        }));
        return metrics;
    }
}
