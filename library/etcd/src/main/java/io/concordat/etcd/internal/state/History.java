package io.concordat.etcd.internal.state;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.answer.Cursor;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads events by revision, from the state, and by key, through an index. As thread-safe as its state. */
public final class History {
    private final View state;
    private final Tree<Versions> index;

    History(View state, Tree<Versions> index) {
        this.state = state;
        this.index = index;
    }

    /** Null after the last part of a revision, and for what was cleared. */
    @Nullable
    StoredEvent event(Place place) {
        Bytes encoded = state.get(place.stateKey());
        return encoded == null ? null : new StoredEvent(place.revision(), encoded);
    }

    /** An event with its place. */
    public record Placed(Place place, StoredEvent event) {}

    /** The events from {@code first} to the end of the revision {@code last}, in order. */
    public Cursor<Placed> replay(Place first, long last) {
        Place[] next = {first};
        return () -> {
            for (Place place = next[0]; place.revision() <= last; place = Place.after(place.revision())) {
                StoredEvent event = event(place);
                if (event != null) {
                    next[0] = place.following();
                    return new Placed(place, event);
                }
            }
            return null;
        };
    }

    public StoredEvent existing(Place place) {
        return Objects.requireNonNull(event(place), "the index names an event that is not stored");
    }

    /** The put that is in force just before {@code limit}. */
    public @Nullable StoredEvent get(Bytes key, Place limit) {
        Versions versions = index.get(key);
        Place place = versions == null ? null : versions.before(limit);
        return place == null ? null : existing(place);
    }

    /** Visits the puts that are in force just before {@code limit}, by key. Returns false when the visitor does. */
    public boolean scan(KeyRange range, Place limit, Predicate<StoredEvent> visitor) {
        return scanPlaces(range, limit, place -> visitor.test(existing(place)));
    }

    /** Where the puts are that are in force just before {@code limit}, by key. */
    public Cursor<Place> places(KeyRange range, Place limit) {
        return index.cursor(range, (key, versions) -> versions.before(limit));
    }

    /** How many keys a scan of the range passes, including deleted ones that are not cleared yet. */
    long indexed(KeyRange range) {
        return index.cursor(range, (key, versions) -> versions).count();
    }

    boolean scanPlaces(KeyRange range, Place limit, Predicate<Place> visitor) {
        return index.scan(range, (key, versions) -> {
            Place place = versions.before(limit);
            return place == null || visitor.test(place);
        });
    }
}
