package io.concordat.api.internal;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The outboxes that one machine has made in {@code open}. Its member serves their relays and metrics from them. */
public final class OpenOutboxes {
    /** Outboxes in different scopes may have the same name. A later version may make the same outbox again. */
    private final SortedMap<String, Map<StatePlace, OutboxView>> byName = new TreeMap<>();

    private final SortedMap<String, Map<StatePlace, Parties>> ofParties = new TreeMap<>();
    private final Set<String> trustingMembers = new TreeSet<>();

    private record Parties(PartyQueues queues, Function<Command, @Nullable String> partyOf) {}

    public void add(KeyedState state, String name, OutboxView outbox) {
        byName.computeIfAbsent(name, same -> new LinkedHashMap<>()).putIfAbsent(StatePlace.of(state), outbox);
    }

    public void add(KeyedState state, String name, PartyQueues queues, Function<Command, @Nullable String> partyOf) {
        ofParties
                .computeIfAbsent(name, same -> new LinkedHashMap<>())
                .put(StatePlace.of(state), new Parties(queues, partyOf));
    }

    public void trustMembersWith(String name) {
        trustingMembers.add(name);
    }

    public boolean isEmpty() {
        return byName.isEmpty() && ofParties.isEmpty();
    }

    /** Why members may not acknowledge the {@code StateOutbox} of this name under PBFT; null if they may. */
    public @Nullable String distrust(String name) {
        return trustingMembers.contains(name)
                ? null
                : "under PBFT, one Byzantine member could forge, withhold or discard the messages of the outbox '"
                        + name
                        + "'. Call trustingMembers() on that StateOutbox in open(), or use PartyOutboxes: see"
                        + " docs/use/ids-and-outbox.md";
    }

    /** As above, for each of them. */
    public List<String> distrust() {
        return byName.keySet().stream()
                .flatMap(name -> Stream.ofNullable(distrust(name)))
                .toList();
    }

    /** Why {@code name} does not stand for exactly one queue; null if it does. */
    public @Nullable String absence(OutboxName name) {
        SortedMap<String, ? extends Map<StatePlace, ?>> kind = name.party() == null ? byName : ofParties;
        Map<StatePlace, ?> found = kind.get(name.outbox());
        if (found != null && found.size() == 1) {
            return null;
        }
        return "the active version of the machine has " + (found == null ? 0 : found.size())
                + (name.party() == null ? " of StateOutbox" : " of PartyOutboxes") + " with the name '" + name.outbox()
                + "'. Its outboxes are " + byName.keySet() + ", and those for parties " + ofParties.keySet()
                + ". Create each in open() with a name of its own, and name a party only for PartyOutboxes";
    }

    /** For a name without {@link #absence}. */
    public MessageQueue named(OutboxName name) {
        String party = name.party();
        return party == null
                ? only(byName, name.outbox())
                : only(ofParties, name.outbox()).queues.of(party);
    }

    /** Calls the machine's function. For a party's name without {@link #absence}. */
    public boolean isOwn(OutboxName name, Command sender) {
        return Objects.equals(
                name.party(), only(ofParties, name.outbox()).partyOf.apply(sender));
    }

    private static <T> T only(Map<String, Map<StatePlace, T>> all, String name) {
        return Objects.requireNonNull(all.get(name)).values().iterator().next();
    }

    public SortedMap<String, Long> metrics() {
        SortedMap<String, Long> metrics = new TreeMap<>();
        byName.forEach((name, found) -> {
            if (found.size() == 1) {
                OutboxView outbox = only(byName, name);
                long oldest = outbox.firstAfter(0);
                metrics.put("outbox." + name + ".oldest", oldest);
                metrics.put("outbox." + name + ".waiting", outbox.countFrom(oldest));
            }
        });
        // PartyOutboxes may succeed a StateOutbox of their name, whose remaining messages are then the oldest.
        ofParties.forEach((name, found) -> found.values().forEach(parties -> {
            PartyQueues queues = parties.queues;
            metrics.merge("outbox." + name + ".oldest", queues.oldest(), (older, own) -> older == 0 ? own : older);
            metrics.merge("outbox." + name + ".waiting", queues.waiting(), Long::sum);
        }));
        return metrics;
    }
}
