package io.concordat.etcd.internal.state;

import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.Cursor;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RangeResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers range requests. */
final class Ranges {
    /** The heap that a key takes while it is sorted. */
    private static final int BYTES_PER_SORTED = 40;

    private Ranges() {}

    static void checkRevision(long asked, long compacted, long current) {
        if (asked > current) {
            throw EtcdError.FUTURE_REVISION.exception();
        } else if (asked > 0 && asked < compacted) {
            throw EtcdError.COMPACTED.exception();
        }
    }

    /** {@code present}: where a request without a revision reads. The response has no header. */
    static Answer answer(RangeRequest request, History history, Place present) {
        Place place = request.getRevision() > 0 ? Place.after(request.getRevision()) : present;
        KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
        long count = history.places(range, place).count();
        RangeResponse.Builder head = RangeResponse.newBuilder().setCount(count);
        if (request.getCountOnly()) {
            return Answer.of(head.build());
        }
        Supplier<Cursor<StoredEvent>> passing = () ->
                history.places(range, place).map(history::existing).map(event -> passes(request, event) ? event : null);
        long limit = request.getLimit() > 0 ? Math.min(request.getLimit(), count) : count;
        // One beyond the limit shows that there are more.
        long found = hasFilter(request) ? passing.get().limit(limit + 1).count() : count;
        int shown = (int) Math.min(limit, found);
        Comparator<StoredEvent> order = order(request);
        return Answer.listing(head.setMore(found > limit).build(), RangeResponse.KVS_FIELD_NUMBER, shown, () -> (order
                                        == null
                                ? passing.get().limit(shown)
                                : first(shown, passing.get(), order))
                        .map(event ->
                                request.getKeysOnly() ? event.withoutValue().build() : event.keyValue()))
                .needing(order == null ? 0 : BYTES_PER_SORTED * Math.min(count, 2L * shown));
    }

    /** Holds twice as many as it returns. Equal ones stay in the order of their keys. */
    private static Cursor<StoredEvent> first(int count, Cursor<StoredEvent> all, Comparator<StoredEvent> order) {
        List<StoredEvent> best = new ArrayList<>();
        all.forEach(event -> {
            best.add(event);
            if (best.size() > 2 * count) {
                best.sort(order);
                best.subList(count, best.size()).clear();
            }
        });
        best.sort(order);
        return Cursor.<StoredEvent>of(best).limit(count);
    }

    private static boolean hasFilter(RangeRequest request) {
        return (request.getMinModRevision()
                        | request.getMaxModRevision()
                        | request.getMinCreateRevision()
                        | request.getMaxCreateRevision())
                != 0;
    }

    private static boolean passes(RangeRequest request, StoredEvent event) {
        return within(event.revision(), request.getMinModRevision(), request.getMaxModRevision())
                && within(event.createRevision(), request.getMinCreateRevision(), request.getMaxCreateRevision());
    }

    private static boolean within(long revision, long least, long most) {
        return revision >= least && (most == 0 || revision <= most);
    }

    /** Null for the order of the index. */
    private static @Nullable Comparator<StoredEvent> order(RangeRequest request) {
        Comparator<StoredEvent> ascending =
                switch (request.getSortTarget()) {
                    case KEY, UNRECOGNIZED -> Comparator.comparing(StoredEvent::key);
                    case VERSION -> Comparator.comparingLong(StoredEvent::version);
                    case CREATE -> Comparator.comparingLong(StoredEvent::createRevision);
                    case MOD -> Comparator.comparingLong(StoredEvent::revision);
                    case VALUE -> Comparator.comparing(StoredEvent::value);
                };
        if (request.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
            return ascending.reversed();
        }
        return request.getSortTarget() == RangeRequest.SortTarget.KEY ? null : ascending;
    }
}
