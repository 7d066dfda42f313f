package io.concordat.engine.internal.execution;

import io.concordat.api.KeyedState;
import io.concordat.api.internal.Duty;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.StatePlace;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.WrittenScopes;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The duties of one machine in the order of their deadlines, so that idle ones cost a batch nothing. A duty is asked
 * again when its scopes were written, when it has run, and before its answer is used. So each answer is the one that
 * the state gives, whenever this member has opened its machine. Confined to the thread that executes.
 */
final class DutyAgenda {
    private static final Comparator<Item> BY_CREATION = Comparator.comparingInt(item -> item.position);

    private final List<Item> items = new ArrayList<>();
    private final NavigableSet<Item> byDeadline = new TreeSet<>(
            Comparator.<Item>comparingLong(item -> item.times.deadline).thenComparing(BY_CREATION));
    private final NavigableSet<Item> byDate = new TreeSet<>(
            Comparator.<Item>comparingLong(item -> item.times.date).thenComparing(BY_CREATION));
    private final Set<Item> stale = new TreeSet<>(BY_CREATION);

    private final WrittenScopes inHeap = new WrittenScopes();
    private final WrittenScopes inStore = new WrittenScopes();
    private final MerkleState heap;
    private final @Nullable StoreState store;
    private final Function<Duty, @Nullable Times> reader;

    /**
     * @param deadline the cluster time from which a duty is due in any case
     * @param date its earliest date, if the engine watches that
     * @param dateCheck the cluster time at which it would compare that date with the batch's
     */
    record Times(long deadline, long date, long dateCheck) {
        static final Times NEVER = new Times(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** One duty, with its last answers. */
    static final class Item {
        final String id;
        final Duty duty;
        final int position;
        /** Null unless they are up to date. */
        @Nullable
        Map<String, Long> gauges;

        private Times times = Times.NEVER;
        /** False behind a program's wrapper of the state, whose writes cannot be told from others. */
        private boolean isWatched = true;

        private Item(String id, Duty duty, int position) {
            this.id = id;
            this.duty = duty;
            this.position = position;
        }
    }

    /** @param reader gives null for a duty whose state cannot be read */
    DutyAgenda(
            Map<String, Schema.Driven> duties,
            MerkleState heap,
            @Nullable StoreState store,
            Function<Duty, @Nullable Times> reader) {
        this.heap = heap;
        this.store = store;
        this.reader = reader;
        duties.forEach((id, driven) -> items.add(new Item(id, driven.duty(), items.size())));
        for (Item item : items) {
            item.duty.scopes().forEach(scope -> item.isWatched &= watch(scope, item));
        }
    }

    @SuppressWarnings("ReferenceEquality") // A state is equal only to itself.
    private boolean watch(KeyedState scope, Item item) {
        StatePlace place = StatePlace.of(scope);
        WrittenScopes writes = place.root() == heap ? inHeap : place.root() == store ? inStore : null;
        return writes != null && writes.add(place.prefix(), item.position);
    }

    /** In the order of their creation. */
    List<Item> items() {
        update();
        return items;
    }

    /** It has run, or its writes were undone. */
    void changed(Item item) {
        stale.add(item);
    }

    /** In the machine's cluster time; {@link Long#MAX_VALUE} for never. */
    long nextDeadline() {
        update();
        long ofDates = byDate.isEmpty() ? Long.MAX_VALUE : byDate.first().times.dateCheck;
        while (!byDeadline.isEmpty()) {
            Item first = byDeadline.first();
            long known = first.times.deadline;
            if (ask(first).deadline == known) {
                return Math.min(known, ofDates);
            }
        }
        return ofDates;
    }

    /**
     * In the order of their creation.
     *
     * @param date the date of the batch, in milliseconds; {@link Long#MIN_VALUE} if it has none
     */
    List<Item> due(long clusterNanos, LongSupplier date) {
        update();
        Map<Integer, Item> due = new TreeMap<>();
        for (Item item : byDeadline) {
            if (item.times.deadline > clusterNanos) {
                break;
            }
            due.put(item.position, item);
        }
        // The steps of one duty can end the work of another one.
        due.values().removeIf(item -> !item.duty.hasCallbacks() && ask(item).deadline > clusterNanos);
        for (Item item : byDate) {
            if (!item.equals(byDate.first()) && item.times.date > date.getAsLong()) {
                break;
            } else if (item.times.dateCheck <= clusterNanos) {
                due.put(item.position, item);
            }
        }
        return new ArrayList<>(due.values());
    }

    @SuppressWarnings("ReferenceEquality") // Each agenda has its own objects.
    private void update() {
        if (items.isEmpty()) {
            return;
        }
        boolean missedWrites = heap.reportWritesTo(inHeap) != inHeap;
        missedWrites |= store != null && store.reportWritesTo(inStore) != inStore;
        if (missedWrites) {
            stale.addAll(items);
        }
        inHeap.drain(position -> stale.add(items.get(position)));
        inStore.drain(position -> stale.add(items.get(position)));
        if (!stale.isEmpty()) {
            List.copyOf(stale).forEach(this::ask);
        }
    }

    private Times ask(Item item) {
        byDeadline.remove(item);
        byDate.remove(item);
        Times answer = reader.apply(item.duty);
        item.times = answer == null ? Times.NEVER : answer;
        item.gauges = null;
        if (answer != null && item.isWatched) {
            stale.remove(item);
        } else {
            stale.add(item);
        }
        if (item.times.deadline != Long.MAX_VALUE) {
            byDeadline.add(item);
        }
        if (item.times.date != Long.MAX_VALUE) {
            byDate.add(item);
        }
        Invariant.check(byDeadline.size() <= items.size() && byDate.size() <= items.size(), "a duty is queued twice");
        return item.times;
    }
}
