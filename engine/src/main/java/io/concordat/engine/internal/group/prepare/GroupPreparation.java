package io.concordat.engine.internal.group.prepare;

import io.concordat.api.DurableStore;
import io.concordat.api.KeyRange;
import io.concordat.api.StateMachine;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.apply.MachineGauges;
import io.concordat.engine.internal.execution.MachineParts;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.execution.OpenedCopy;
import io.concordat.engine.internal.execution.PreparedIndexes;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.engine.internal.state.store.WrittenKeys;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.internal.Invariant;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The preparing of one group, in pieces that are short unless the machine's {@code open} is slow. Its methods throw
 * {@link UnfitData}, {@link MachineFailure} and what the disk throws. Confined to the loop of its {@link Preparation}.
 */
final class GroupPreparation {
    private static final int MOST_PER_PIECE = 500;
    private static final long PIECE_NANOS = 2_000_000;

    /** A default that is the present second has changed after this time. */
    private static final long SAMPLE_NANOS = 1_010_000_000;
    /** A store counts by reading. */
    static final int MOST_COUNTED = 100_000;

    final Preparation.Target target;
    private final Clock clock;
    private final Preparation.Purpose purpose;
    /** By the id of its check, the key from which a scan continues. Absent before it begins. */
    private final Map<String, Bytes> cursors = new HashMap<>();

    private final Deque<String> unscanned = new ArrayDeque<>();
    private final Deque<Changed> changes = new ArrayDeque<>();
    private final AtomicReference<@Nullable WrittenKeys> written = new AtomicReference<>();

    /** Set on the applying loop, before the first round. */
    private volatile @Nullable PartChoice choice;

    private @Nullable EntryEdits edits;
    private @Nullable Round round;
    /** Until the keys that have changed since are checked. */
    private @Nullable Round before;

    private @Nullable Offer offer;
    private boolean isTracked;
    private volatile boolean closed;
    /** The disk is asked for room again when the added entries exceed this. */
    private long checkedBytes;

    private int samples;
    private long sampledAt;
    private boolean samplesAreOld = true;

    long rowsRead;
    /** The time that the last round has taken, with the scans that the next round would have to repeat. */
    long roundNanos;

    private record Changed(String check, boolean isScanned, int prefixLength, Iterator<Bytes> keys) {}

    GroupPreparation(Preparation.Target target, Clock clock, Preparation.Purpose purpose) {
        this.target = target;
        this.clock = clock;
        this.purpose = purpose;
    }

    MachineGauges.Held held() {
        return target.replica().applier.gauges.held();
    }

    /** Whether a round is needed to keep up. A held group keeps its data, and is about to use the prepared entries. */
    boolean isBehind() {
        return round == null
                || (hasChecks()
                        && isTracked
                        && held().index() != round.data().held().index()
                        && !held().holds());
    }

    /** Whether the present round is on the state that the hold with this number keeps. */
    boolean isHeldBy(long number) {
        return round != null
                && round.data().held().holds()
                && round.data().held().status().number() == number;
    }

    /** A skipped index counts, because the hold tells the switch of it. So does a family that may yet get maps. */
    boolean hasChecks() {
        return round != null
                && (!round.checks().isEmpty()
                        || !choice().trusted.isEmpty()
                        || round.machine().parts().hasFamilies());
    }

    /** Whether the group has stopped, or has replaced its store, since the present round began. */
    boolean hasLostItsState() {
        WrittenKeys watch = written.get();
        return target.replica().stopped || (watch != null && watch.take() == null);
    }

    PartChoice choice() {
        return Objects.requireNonNull(choice);
    }

    /** {@code then} runs on the applying loop, with null if the replica has stopped or its machine has failed. */
    void freeze(Consumer<@Nullable FrozenData> then) {
        Applier applier = target.replica().applier;
        applier.freezeAt(0, 0, frozen -> {
            if (frozen == null || closed) {
                then.accept(null);
                return;
            }
            if (choice == null) {
                choice = new PartChoice(applier.schema(), applier.formats(), purpose.skipsUnchanged(), purpose.salt());
            }
            StoreState store = target.replica().checkpoints().keyed();
            if (store != null && written.get() == null) {
                written.set(store.watchWrites());
            }
            WrittenKeys watch = written.get();
            View stored = store == null ? null : store.freezeLastBatch();
            then.accept(
                    new FrozenData(frozen, stored, watch == null ? List.of() : watch.take(), applier.gauges.held()));
        });
    }

    /** Begins a round. It takes over {@code data}. */
    void begin(FrozenData data) throws IOException {
        Round next = null;
        try {
            reclaim();
            next = open(data);
        } finally {
            if (next == null) {
                data.close();
            }
        }
        before = round;
        round = next;
        if (next != null) {
            plan(next);
        }
    }

    /** Null if the machine cannot be opened beside the running one. */
    private @Nullable Round open(FrozenData data) throws IOException {
        MachineSource machines = target.machines();
        if (!target.replica().checkpoints().inUse()) {
            // Before a move to disk, the heap has all entries, and under the same keys.
            Supplier<StateMachine> hosted = machines.machines();
            machines = new MachineSource(() -> MachineOnDisk.unwrap(hosted.get()), machines.calls(), true);
        }
        DurableStore durable = machines.store();
        StoreState store = StoreState.of(durable);
        if (durable != null && (store == null || machines.isOneObject())) {
            return null;
        }
        OpenedCopy machine = OpenedCopy.of(machines, data.group().view(), store, data.stored());
        edits = edits == null ? new EntryEdits(store) : edits;
        if (round == null) {
            choice().compareSchemas(machine);
        }
        return withChecks(new Round(data, machine, Map.of()));
    }

    private Round withChecks(Round on) {
        long now = on.data().group().effectiveNanos();
        EntryEdits all = Objects.requireNonNull(edits);
        return new Round(on.data(), on.machine(), on.reading(() -> choice().checks(on.machine(), now, all)));
    }

    /** An index that has turned out to differ from its rows gets the scans that build it. */
    private void reviewComparisons(Round now) {
        if (unscanned.isEmpty() && choice().findsDifferences()) {
            round = withChecks(now);
            round.checks().keySet().stream()
                    .filter(id -> !now.checks().containsKey(id))
                    .forEach(unscanned::add);
        }
    }

    private void plan(Round next) {
        Invariant.check(changes.isEmpty(), "a round begins before the changed keys of the last one are checked");
        isTracked = next.isTracked();
        NavigableSet<Bytes> changed = before == null || !isTracked ? null : next.changedSince(before);
        Set<String> continued = new HashSet<>(
                before == null || changed == null ? Set.of() : before.checks().keySet());
        Set<String> scanned = new HashSet<>(continued);
        unscanned.forEach(scanned::remove);
        unscanned.clear();
        cursors.keySet().retainAll(continued);
        cursors.keySet().retainAll(next.checks().keySet());
        if (changed == null) {
            Objects.requireNonNull(edits).clear();
            choice().reset();
        }
        next.checks().forEach((id, check) -> {
            if (changed != null && continued.contains(id)) {
                Bytes prefix = Objects.requireNonNull(MachineParts.prefixOf(check.entries()));
                Bytes end = KeyRange.prefix(prefix).end();
                Set<Bytes> own = end == null ? changed.tailSet(prefix) : changed.subSet(prefix, end);
                changes.add(new Changed(id, scanned.contains(id), prefix.length(), own.iterator()));
            }
            if (!scanned.contains(id)) {
                unscanned.add(id);
            }
        });
    }

    /** Checks some of the keys that have changed since the round before. Returns whether that was all. */
    boolean catchUp() throws IOException {
        while (!changes.isEmpty() && !changes.element().keys.hasNext()) {
            changes.remove();
        }
        Round now = round;
        Round old = before;
        if (changes.isEmpty() || now == null || old == null) {
            if (old != null) {
                old.data().close();
            }
            before = null;
            if (now != null) {
                reviewComparisons(now);
            }
            return true;
        }
        Changed changed = changes.element();
        List<Bytes> keys = new ArrayList<>();
        while (keys.size() < MOST_PER_PIECE && changed.keys.hasNext()) {
            Bytes key = changed.keys.next();
            keys.add(key.slice(changed.prefixLength, key.length() - changed.prefixLength));
        }
        Check former = Objects.requireNonNull(old.checks().get(changed.check));
        Check check = Objects.requireNonNull(now.checks().get(changed.check));
        Map<Bytes, Map.Entry<Bytes, Bytes>> formerEntries = new HashMap<>();
        old.reading(() -> {
            keys.forEach(key -> formerEntries.compute(key, (same, none) -> former.formerEntry(key)));
            return true;
        });
        // Null once the scan has ended.
        Bytes cursor = changed.isScanned ? null : cursors.getOrDefault(changed.check, Bytes.EMPTY);
        now.reading(() -> {
            keys.forEach(
                    key -> check.changed(key, formerEntries.get(key), cursor == null || key.compareTo(cursor) < 0));
            return true;
        });
        requireRoom(now);
        return false;
    }

    /** What the scans are working on; null when they have ended. */
    @Nullable
    String scanning() {
        return round == null || unscanned.isEmpty()
                ? null
                : Objects.requireNonNull(round.checks().get(unscanned.element()))
                        .work();
    }

    /** Advances the first scan that has not ended. */
    void scan() throws IOException {
        Invariant.check(before == null, "a scan moves its cursor while changed keys are compared with it");
        Round now = Objects.requireNonNull(round);
        String id = unscanned.element();
        Check check = Objects.requireNonNull(now.checks().get(id));
        Bytes from = cursors.getOrDefault(id, Bytes.EMPTY);
        long began = clock.monotonicNanos();
        Optional<Bytes> next = now.reading(() -> Optional.ofNullable(check.scan(from, MOST_PER_PIECE, () -> {
            rowsRead++;
            return clock.monotonicNanos() - began < PIECE_NANOS;
        })));
        if (next.isPresent()) {
            cursors.put(id, next.get());
        } else {
            cursors.remove(unscanned.remove());
        }
        roundNanos += isTracked ? 0 : clock.monotonicNanos() - began;
        requireRoom(now);
        reviewComparisons(now);
    }

    /** Whether the sampled values were read again a second after the last one was taken. The scans have ended. */
    boolean confirmsSamples() {
        Round now = round;
        if (now != null && choice().samples() > samples) {
            samples = choice().samples();
            sampledAt = clock.monotonicNanos();
            samplesAreOld = false;
        } else if (now != null && !samplesAreOld && clock.monotonicNanos() - sampledAt >= SAMPLE_NANOS) {
            now.reading(() -> {
                now.checks().values().forEach(Check::readSampleAgain);
                return true;
            });
            samplesAreOld = true;
        }
        return samplesAreOld;
    }

    private void requireRoom(Round now) throws IOException {
        EntryEdits all = Objects.requireNonNull(edits);
        all.spillIfFull();
        StoreState store = now.machine().calls().store();
        if (store == null
                && all.addedBytes() > 0
                && now.machine().heap().heapBytes() + all.addedBytes() > target.stateLimit()) {
            throw new UnfitData(
                    "the entries of its new indexes do not fit into the " + target.stateLimit() + " bytes of its state",
                    "Delete data, or raise limits.state-bytes.");
        }
        if (store != null && all.addedBytes() > checkedBytes) {
            checkedBytes = all.addedBytes() + (16 << 20);
            if (store.spareBytes() < all.addedBytes()) {
                throw new UnfitData(
                        "the volume of its store has no room for the entries of its new indexes",
                        "Enlarge that volume, or free space on it.");
            }
        }
    }

    /** For each piece of work, the number of rows; -1 for more than a store can count quickly. */
    Map<String, Long> describe() {
        Map<String, Long> rows = new LinkedHashMap<>();
        Round now = round;
        if (now != null) {
            long most = now.data().stored() == null ? Long.MAX_VALUE : MOST_COUNTED + 1;
            now.checks()
                    .values()
                    .forEach(check -> rows.computeIfAbsent(check.work(), same -> {
                        long count = now.reading(
                                () -> check.entries().count(KeyRange.all().limit(most)));
                        return count == most ? -1 : count;
                    }));
        }
        return rows;
    }

    /** Leaves the prepared entries for the switch. The scans have ended, and the group is held. */
    void offer() {
        Invariant.check(unscanned.isEmpty() && changes.isEmpty(), "entries are offered before all rows are checked");
        if (round != null && edits != null && offer == null) {
            offer = new Offer(
                    round.machine().version(), round.machine().equalEntries(), Map.copyOf(choice().numbers), edits);
            PreparedIndexes unused = target.storage().prepared.getAndSet(offer);
            if (unused != null) {
                unused.close();
            }
        }
    }

    /** A hold has ended without the switch. */
    private void reclaim() throws IOException {
        if (offer != null && !target.storage().prepared.compareAndSet(offer, null)) {
            throw new IOException("another change has overtaken this one");
        }
        offer = null;
    }

    /** @param switches whether the change is decided, so that the group is going to take what was offered */
    void close(boolean switches) {
        closed = true;
        Optional.ofNullable(written.get()).ifPresent(WrittenKeys::close);
        Stream.of(round, before).filter(Objects::nonNull).forEach(each -> each.data()
                .close());
        round = null;
        before = null;
        if (edits != null
                && (offer == null || (!switches && target.storage().prepared.compareAndSet(offer, null)))) {
            edits.clear();
        }
        edits = null;
        offer = null;
    }

    private record Offer(String version, Predicate<FrozenState> checked, Map<String, Integer> numbers, EntryEdits edits)
            implements PreparedIndexes {
        @Override
        public boolean fit(String opening, FrozenState opened) {
            return MachineOnDisk.ownVersion(version).equals(MachineOnDisk.ownVersion(opening)) && checked.test(opened);
        }

        @Override
        public boolean has(String id) {
            return numbers.containsKey(id);
        }

        @Override
        public Map<Bytes, @Nullable Bytes> take(String id) throws IOException {
            return edits.take(Objects.requireNonNull(numbers.get(id)));
        }

        @Override
        public void close() {
            edits.clear();
        }
    }
}
